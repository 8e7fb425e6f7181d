/** Client commands for PostgreSQL (psql and related tools). */
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { PSQL } from '../clients.ts';
import { findErrorLine } from '../../../backups/core/run-program.ts';
import { postgresMessageWithoutValues } from '../../../backups/core/without-values.ts';
import { postgresAdvice } from '../../../backups/servers/install-advice.ts';
import type { ServerClient } from '../../../backups/contents/server-client.ts';
import { findPostgres } from './find-postgres.ts';

/** pg_restore prints no SQLSTATE, so the errors that quote no row are known by their form. */
const NAMES_ONLY = [
  /^(?:permission denied|must be |unrecognized configuration)/u,
  /^(?:\w+ ){1,3}\S+ (?:does not exist|already exists|is not available)/u,
  // Each quoted text follows the kind of object that it names, and nothing else is quoted or numeric.
  /^(?:[a-z_ ,-]|\b(?:(?:hyper)?table|relation|column|constraint|index|schema|extension|version|library|database) "[\w.$-]+")+$/u,
];

const NULL_MARK = 'blackstart_null';

export const POSTGRES_CLIENT: ServerClient = {
  kind: 'postgres',
  title: 'PostgreSQL',
  settings: ['host', 'sslmode', 'sslrootcert'],
  ownVariables: /^PG[A-Z_]+$/u,
  passwordVariable: 'PGPASSWORD',
  passwordFile: '~/.pgpass',
  passwordRefused: /no password supplied|password authentication failed/u,
  connect({ user, host, port, settings }) {
    const given = Object.entries({ host, port, user, ...settings });
    const variables = given.flatMap(([name, value]) =>
      value === null ? [] : [[`PG${name.toUpperCase()}`, value] as const],
    );
    return { options: [], variables: Object.fromEntries(variables) };
  },
  // An older pg_restore cannot read a newer dump.
  find: (program, env) =>
    findProgramPath(program, { PATH: findPostgres(env)?.folder ?? '' }) ?? findProgramPath(program, env),
  installAdvice: () => postgresAdvice(),
  ask: (_, database) => [...PSQL, '-At', '--no-password', `--dbname=${database ?? 'postgres'}`, '--file=-'],
  beforeCounting: "SET client_encoding = 'UTF8'; SET search_path = public; SET row_security = off;",
  beforeQuerying: String.raw`\pset fieldsep_zero
\pset null ${NULL_MARK}
SET client_encoding = 'UTF8'; SET search_path = public; SET timezone = 'UTC'; SET datestyle = ISO;
SET statement_timeout = 0; SET default_transaction_read_only = on;`,
  readAnswer: (printed) => printed.replaceAll('\0', '\t').replaceAll(NULL_MARK, String.raw`\N`),
  countDatabases: (name) => `SELECT count(*) FROM pg_database WHERE datname = '${name}'`,
  names: `SELECT n.nspname || '.' || c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND n.nspname !~ '^(pg_|information_schema$)'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') ORDER BY 1`,
  // This form prevents the name from selecting another host or user.
  useDatabase: (name) =>
    `\\connect -reuse-previous=on "dbname='${name
      .replace(/['\\]/gu, '\\$&')
      .replaceAll('"', '""')
      .replace(/\p{Cc}/gu, ' ')}'"`,
  dump: (database, table, { keepsOwners } = { keepsOwners: false }) => [
    'pg_dump',
    ...(keepsOwners ? [] : ['--no-owner', '--no-privileges']),
    '--no-tablespaces',
    '--no-subscriptions',
    ...(table === null ? [] : [`--table=${table.replace(/[^.]*[^a-z\d_.][^.]*/gu, '"$&"')}`]),
    database,
  ],
  complaint(printed) {
    const error = /\bERROR: +(.*)/u.exec(printed)?.[1];
    if (error === undefined) return findErrorLine(printed) ?? 'no error message';
    return NAMES_ONLY.some((pattern) => pattern.test(error)) ? error : postgresMessageWithoutValues({ message: error });
  },
};
