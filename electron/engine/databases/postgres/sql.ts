/** Pieces of the psql scripts that prepare a new server. */
import { WARNING } from '../core/warning.ts';

/** The result means the same whatever `standard_conforming_strings` is. */
export const literal = (text: string): string =>
  `${text.includes('\\') ? 'E' : ''}'${text.replace(/['\\]/gu, '$&$&')}'`;

export const warnIf = (condition: string, message: string): string =>
  `SELECT ${literal(WARNING + message)} WHERE ${condition};`;

/** Unlike a DO block, this can run a statement that refuses a transaction. */
export const runIf = (condition: string, statement: string): string =>
  `SELECT ${literal(statement)} WHERE ${condition} \\gexec`;

export const databaseExists = (name: string): string =>
  `EXISTS (SELECT FROM pg_database WHERE datname = ${literal(name)})`;

/** Follows FROM. These tables write no WAL, so neither a standby nor a physical backup has their rows. */
export const UNLOGGED_TABLES = "pg_class WHERE relpersistence = 'u' AND relkind = 'r'";

/** A commit must not wait for one of production's standbys. */
export const SESSION = "SET client_encoding = 'UTF8'; SET synchronous_commit = local; SET statement_timeout = 0;";

/** The server reloads in the background. */
export const RELOAD = 'SELECT pg_reload_conf(), pg_sleep(0.3)';

export const NEEDS_RESTART = "EXISTS (SELECT FROM pg_settings WHERE pending_restart AND source <> 'command line')";

/**
 * Defines `pg_temp.pipe(BYTES, COMMAND)`. The server runs the command itself, so it has the right account and folder in
 * every image. The bytes can be secret, so they are its input.
 */
export const DEFINE_PIPE = `CREATE FUNCTION pg_temp.pipe(bytes bytea, command text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  EXECUTE format('COPY (SELECT %L::text) TO PROGRAM %L', translate(encode(bytes, 'base64'), chr(10), ''), 'base64 -d | ' || command);
  EXCEPTION WHEN OTHERS THEN RAISE EXCEPTION 'the server could not change its configuration (SQLSTATE %)', SQLSTATE;
END $$;`;
