/** The SQL and sed scripts around the load of a dump. They are files in the kit, so that nobody retypes them. */
import { mysqlName, quoteValue, sqlName, sqlText } from '../../../contract/quoting.ts';
import { directTarget, fillArgs } from '../../backups/commands/load-commands.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { askOptions, COPY_SETTINGS, GIVE_TO_OWNER, SWAP } from '../../databases/postgres/load.ts';

/** A PostgreSQL dump is loaded into this database, which then takes the name of the target. */
export const NEW_DATABASE = 'blackstart_new';

export const STOP_ON_ERROR = String.raw`\set ON_ERROR_STOP 1`;

export const maintenanceDatabase = (name: string): string => (name === 'postgres' ? 'template1' : 'postgres');

const asFile = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

export function createScript(name: string, owner: string): string {
  const target = { ...directTarget({ into: 'postgres', mode: 'replace', name }), owner: escapeTemplate(owner) };
  const [options = ''] = fillArgs([askOptions(target)], { encoding: '', main_owner: '' });
  return asFile([
    STOP_ON_ERROR,
    'SET client_min_messages = warning;',
    `DROP DATABASE IF EXISTS ${NEW_DATABASE};`,
    String.raw`SELECT 'CREATE DATABASE ${NEW_DATABASE} TEMPLATE template0 ' || (${options}) \gexec`,
  ]);
}

/** It is run on the new database. */
export function swapScript(name: string): string {
  return asFile([
    STOP_ON_ERROR,
    `DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_stat_user_tables) THEN RAISE 'No tables were restored.'; END IF; END $$;`,
    '-- A dump without owners leaves all tables with the administrator.',
    String.raw`SELECT bool_and(tableowner = current_user) AND NOT EXISTS (SELECT FROM pg_database WHERE datname = current_database() AND pg_get_userbyid(datdba) = current_user) AS has_no_owners FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema') \gset`,
    String.raw`\if :has_no_owners`,
    `${GIVE_TO_OWNER};`,
    String.raw`\endif`,
    String.raw`\connect ${maintenanceDatabase(name)}`,
    `SET restore.live = ${sqlText(name)}; SET restore.new = '${NEW_DATABASE}';`,
    String.raw`SELECT set_config('restore.kept', left(${sqlText(name)}, 30) || to_char(now(), '"_before_"YYYYMMDD_HH24MISS'), false) AS kept \gset`,
    `${COPY_SETTINGS};`,
    `${SWAP};`,
    String.raw`\echo The database is restored. If it existed, its previous data is in :kept`,
  ]);
}

/** Matches the text in a script for `sed -E`. A line break cannot be escaped there, and matches nothing. */
const sedText = (text: string): string => text.replace(/[\\/.*+?^$()[\]{}|]/gu, '\\$&').replace(/\n/gu, '.');

/**
 * Removes the statements that select, create or drop a database, so that the dump loads under any name.
 * @param only The database to take from a dump of the whole server.
 */
export function postgresFilter(only: string | null): string {
  const names = only === null ? [] : [only, sqlName(only), `-reuse-previous=on "dbname='${only}'"`];
  return asFile([
    String.raw`/^COPY .* FROM stdin;$/,/^\\\.$/bselect`,
    // The new database has none of the objects that a dump drops first.
    '1,/^CREATE /{/^(DROP|ALTER .* DROP) /d;}',
    String.raw`/^\\connect /{h;d;}`,
    '/^((CREATE|DROP|ALTER|COMMENT ON)|(GRANT|REVOKE) [A-Z, ]+ ON) DATABASE .*;$/d',
    ':select',
    ...(only === null
      ? []
      : [String.raw`/^\\(un)?restrict /d`, 'x', `/^.connect (${names.map(sedText).join('|')})$/!{x;d;}`, 'x']),
  ]);
}

/** The same for MariaDB and MySQL. A dump of one database may not name it at all. */
export function mysqlFilter(only: string | null): string {
  return asFile([
    '/^USE `/{h;d;}',
    String.raw`/^(CREATE DATABASE|DROP DATABASE|\/\*![0-9]+ DROP DATABASE) /d`,
    ...(only === null ? [] : ['x', `/^(USE ${sedText(mysqlName(only))};)?$/!{x;d;}`, 'x']),
  ]);
}

/** Replaces the database with an empty one of the same character set. */
export function emptyMysqlScript(name: string): string {
  const text = (value: string): string => `'${quoteValue(value, '|mysql')}'`;
  const options = "concat(max(default_character_set_name), ' COLLATE ', max(default_collation_name))";
  return asFile([
    `SELECT concat(${text(`CREATE DATABASE ${mysqlName(name)} CHARACTER SET `)}, coalesce(${options}, 'utf8mb4')) INTO @create FROM information_schema.schemata WHERE schema_name = ${text(name)};`,
    `DROP DATABASE IF EXISTS ${mysqlName(name)};`,
    'PREPARE create_database FROM @create;',
    'EXECUTE create_database;',
  ]);
}
