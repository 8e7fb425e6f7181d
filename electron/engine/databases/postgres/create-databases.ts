/** Creates production's databases with their locales, which a dump of one database does not contain. */
import { sqlName } from '../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { WARNING } from '../core/warning.ts';
import { databaseExists, literal, NEEDS_RESTART, runIf, SESSION, warnIf } from './sql.ts';
import type { StoredSettings } from './stored-settings.ts';

type Database = DatabaseServer['databases'][number];

/**
 * A load has no snapshot, so it finds production's locale and TimescaleDB version in these settings of the database that
 * it replaces. That database is left in place, because it may have data. Only a superuser can set them.
 */
export const WANTED_LOCALE = 'restore.locale';
export const WANTED_TIMESCALE = 'restore.timescaledb';

/** The provider's options for the row `j` of pg_database, which is read as JSON because its columns vary by version. */
export const PROVIDER_OPTIONS = `CASE j ->> 'datlocprovider' WHEN 'c' THEN ' LOCALE_PROVIDER libc'
  WHEN 'b' THEN format(' LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', j ->> 'datlocale')
  WHEN 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(j ->> 'datlocale', j ->> 'daticulocale'))
    || coalesce(' ICU_RULES ' || quote_literal(translate(j ->> 'daticurules', chr(10), ' ')), '') ELSE '' END`;
export const ENCODING_OPTIONS =
  "format('ENCODING %L LC_COLLATE %L LC_CTYPE %L', pg_encoding_to_char(encoding), datcollate, datctype)";

const TRIAL = 'restore_locale_trial';

/** Has the same form as the two expressions above. */
function optionsOf({ encoding, collation, locale }: Database): string {
  const { ctype = collation, provider, name = '', rules } = locale ?? {};
  const options = [`ENCODING ${literal(encoding)} LC_COLLATE ${literal(collation)} LC_CTYPE ${literal(ctype)}`];
  if (provider !== undefined) options.push(`LOCALE_PROVIDER ${provider}`);
  if (provider === 'icu' || provider === 'builtin') options.push(`${provider.toUpperCase()}_LOCALE ${literal(name)}`);
  if (rules !== undefined) options.push(`ICU_RULES ${literal(rules.replaceAll('\n', ' '))}`);
  return options.join(' ');
}

const create = (database: Database): string =>
  `CREATE DATABASE ${sqlName(database.name)} TEMPLATE template0 OWNER ${sqlName(database.owner)} ${optionsOf(database)}`;

/** Percent-encoding keeps the name from ending the command or selecting another server. */
const connect = (name: string): string =>
  `\\connect -reuse-previous=on postgresql:///${Buffer.from(name).toString('hex').replace(/../gu, '%$&')}\n${SESSION}`;

/** A missing locale must not stop the rebuild, because the restore can still create the database. */
export function createDatabases({ databases }: DatabaseServer): string[] {
  return databases.flatMap((database) => {
    const { name, owner, collation, is_empty: isEmpty } = database;
    const isMissing = `NOT ${databaseExists(name)}`;
    const statements = collation === '' ? [] : [runIf(isMissing, create(database))];
    const role = owner === '' ? 'DEFAULT' : sqlName(owner);
    if (isEmpty === true) statements.push(runIf(isMissing, `CREATE DATABASE ${sqlName(name)} OWNER ${role}`));
    return statements;
  });
}

/** An image may have created the database with its own locale. */
export function correctLocale(database: Database): string[] {
  const { name } = database;
  const options = literal(optionsOf(database));
  const differs = `NOT EXISTS (SELECT FROM pg_database d, to_jsonb(d) j WHERE datname = ${literal(name)} AND ${ENCODING_OPTIONS} || ${PROVIDER_OPTIONS} = ${options})`;
  const isPossible = databaseExists(TRIAL);
  const dropTrial = runIf(isPossible, `DROP DATABASE ${TRIAL}`);
  return [
    dropTrial,
    runIf(differs, create({ ...database, name: TRIAL })),
    warnIf(
      `${differs} AND NOT ${isPossible}`,
      `This server lacks the locale of the database ${name}, so sorting and searching may differ. Install it, then retry this step.`,
    ),
    runIf(isPossible, `ALTER DATABASE ${sqlName(name)} SET ${WANTED_LOCALE} = ${options}`),
    ...(database.is_empty === true ? replaceEmpty(name, isPossible) : []),
    dropTrial,
  ];
}

/** No load replaces this database. The existing one is renamed, because it may have gained data on an occupied host. */
function replaceEmpty(name: string, condition: string): string[] {
  const kept = `left(datname, 20) || '_before_' || oid`;
  return [
    `SELECT format('ALTER DATABASE %I RENAME TO %I; ALTER DATABASE ${TRIAL} RENAME TO %1$I', datname, ${kept}),
      format('SELECT %L', format(${literal(`${WARNING}The database %s had another locale, and is kept as %s.`)}, datname, ${kept}))
      FROM pg_database WHERE datname = ${literal(name)} AND ${condition} \\gexec`,
  ];
}

export function noteTimescaleVersion({ name, extensions, is_empty: isEmpty }: Database): string[] {
  const version = extensions.find((extension) => extension.name === 'timescaledb')?.version;
  if (version === undefined || isEmpty === true) return [];
  return [runIf(databaseExists(name), `ALTER DATABASE ${sqlName(name)} SET ${WANTED_TIMESCALE} = ${literal(version)}`)];
}

/** An extension may need its library, and jobs must be paused first, so this waits for the pass after the restart. */
export function fillTableless({ database, extensions, jobs }: StoredSettings['tableless'][number]): string[] {
  const isReady = `NOT ${NEEDS_RESTART}`;
  const statements = extensions.flatMap(({ name, schema }) => {
    const isMissing = `${isReady} AND NOT EXISTS (SELECT FROM pg_extension WHERE extname = ${literal(name)})`;
    return [
      runIf(
        `${isMissing} AND to_regnamespace(${literal(sqlName(schema))}) IS NULL`,
        `CREATE SCHEMA ${sqlName(schema)}`,
      ),
      runIf(isMissing, `CREATE EXTENSION ${sqlName(name)} SCHEMA ${sqlName(schema)} CASCADE`),
      warnIf(isMissing, `The extension ${name} could not be created in the database ${database}. Create it manually.`),
    ];
  });
  if (jobs.length > 0) {
    const rows = `SELECT * FROM json_populate_recordset(NULL::cron.job, ${literal(JSON.stringify(jobs))})`;
    const insert = `INSERT INTO cron.job ${rows} ON CONFLICT DO NOTHING; SELECT setval('cron.jobid_seq', max(jobid)) FROM cron.job`;
    statements.push(runIf(`${isReady} AND to_regclass('cron.job') IS NOT NULL`, insert));
  }
  return [connect(database), ...statements];
}
