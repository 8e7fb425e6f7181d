/** Parses the output of `read.sh`. */
import { z } from 'zod';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { sqlName } from '../../../contract/quoting.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { databaseItem, type DatabaseReading } from '../core/database-reading.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { databaseExists, literal } from './sql.ts';
import { describeStandby, StandbySettings } from './standby.ts';
import { ServerFiles, type StoredSettings } from './stored-settings.ts';
import { isKeptCopy } from '../core/kept-copies.ts';

/** An aggregate over no rows is null, and its order is not defined. */
const rows = <T extends z.ZodType>(item: T) =>
  z
    .array(item)
    .nullable()
    .transform((all) => (all ?? []).sort((a, b) => compareCodeUnits(JSON.stringify(a), JSON.stringify(b))));

const Role = z.object({
  rolname: z.string(),
  rolsuper: z.boolean(),
  rolinherit: z.boolean(),
  rolcreaterole: z.boolean(),
  rolcreatedb: z.boolean(),
  rolcanlogin: z.boolean(),
  rolreplication: z.boolean(),
  rolbypassrls: z.boolean(),
  rolconnlimit: z.int(),
  rolpassword: z.string().nullable(),
  rolvaliduntil: z.string().nullable(),
});
const Server = z.object({
  version: z.string(),
  user: z.string(),
  port: z.int().min(0),
  archiving: z.boolean().optional(),
  /** Missing if the script is from an earlier release. Null if the account is no superuser. */
  files: ServerFiles.nullish(),
  standby: StandbySettings.nullish(),
  runs_jobs: z.boolean().nullish(),
  available: rows(z.string()),
  roles: rows(Role),
  members: rows(z.object({ role: z.string(), member: z.string(), admin: z.boolean() })),
  settings: rows(z.object({ role: z.string().nullable(), database: z.string().nullable(), values: rows(z.string()) })),
  databases: rows(
    z.object({
      name: z.string(),
      owner: z.string(),
      encoding: z.string(),
      collation: z.string(),
      ctype: z.string().optional(),
      provider: z.enum(['c', 'i', 'b']).nullish(),
      locale: z.string().nullish(),
      rules: z.string().nullish(),
      size: z.int().min(0).nullable(),
      grants: rows(z.object({ to: z.string().nullable(), privilege: z.enum(['CREATE', 'CONNECT', 'TEMPORARY']) })),
    }),
  ),
});
type Server = z.infer<typeof Server>;
const Database = z.object({
  database: z.string(),
  tables: z.int(),
  is_empty: z.boolean().optional(),
  extensions: rows(z.object({ name: z.string(), version: z.string(), schema: z.string().default('public') })),
});
type Database = z.infer<typeof Database>;
const Jobs = z.object({ jobs_of: z.string(), jobs: rows(z.unknown()) });
type Jobs = z.infer<typeof Jobs>;

const PROVIDERS = { c: 'libc', i: 'icu', b: 'builtin' } as const;

/** Returns null if the output is not valid. */
export function parsePostgres(id: string, output: string): DatabaseReading | null {
  const lines = attempt(() => nonEmptyLines(output).map((line): unknown => JSON.parse(line)));
  const parsed = z.tuple([Server], z.union([Database, Jobs])).safeParse(lines).data;
  if (parsed === undefined) return null;
  const [listed, ...others] = parsed;
  const server = {
    ...listed,
    databases: listed.databases.filter(({ name }) => !isKeptCopy(name)),
    settings: listed.settings.filter(({ database }) => !isKeptCopy(database ?? '')),
  };
  const contents = others.filter((line) => 'database' in line).filter(({ database }) => !isKeptCopy(database));
  const cron = others.find((line) => 'jobs' in line);
  const contentOf = (name: string) => contents.find(({ database }) => database === name);
  // Every server has a database named postgres. It holds data only if the application uses it.
  const used = server.databases.filter(({ name }) => name !== 'postgres' || contentOf(name)?.tables !== 0);
  return {
    server: {
      id,
      engine: 'postgres',
      version: server.version.split(' ')[0] ?? '',
      administrator: server.user,
      port: server.port,
      available_extensions: server.available,
      databases: used.map((database) => describeDatabase(database, contentOf(database.name))),
      accounts: server.roles.map(({ rolname }) => rolname),
      ...(server.archiving === undefined ? {} : { is_archiving: server.archiving }),
      has_jobs: cron !== undefined && server.runs_jobs === true ? true : undefined,
    },
    accounts: accountsOf(server, listTableless(contents, cron)),
    data: used.map(({ name, size }) => databaseItem(id, name, size)),
    ...(server.standby != null && { standby: describeStandby(server.standby) }),
  };
}

function describeDatabase(
  database: Server['databases'][number],
  content?: Database,
): DatabaseServer['databases'][number] {
  const { name, owner, encoding, collation, ctype, provider } = database;
  const extensions = (content?.extensions ?? []).map(({ schema: _, ...extension }) => extension);
  const described = { name, owner, encoding, collation, extensions };
  if (ctype === undefined) return described;
  const locale = {
    ctype,
    provider: provider == null ? undefined : PROVIDERS[provider],
    name: database.locale ?? undefined,
    rules: database.rules ?? undefined,
  };
  return { ...described, locale, is_empty: content?.is_empty === true };
}

function listTableless(contents: readonly Database[], cron: Jobs | undefined): StoredSettings['tableless'] {
  return contents
    .filter(({ tables }) => tables === 0)
    .map(({ database, extensions }) => ({
      database,
      extensions: extensions.filter(({ name }) => name !== 'plpgsql').map(({ name, schema }) => ({ name, schema })),
      jobs: cron?.jobs_of === database ? cron.jobs : [],
    }))
    .filter(({ extensions }) => extensions.length > 0)
    .toSorted((a, b) => compareCodeUnits(a.database, b.database));
}

function accountsOf(server: Server, tableless: StoredSettings['tableless']): DatabaseReading['accounts'] {
  const { roles, files } = server;
  // An ordinary account cannot read passwords, and could not create accounts on the new server either.
  if (files === null) return { sql: '', hashes: {} };
  return {
    sql: `${[...roles.flatMap(createRole), ...grants(server), ...settings(server)].join(';\n')};\n`,
    hashes: Object.fromEntries(
      roles.flatMap(({ rolname, rolpassword }) => (rolpassword === null ? [] : [[rolname, rolpassword]])),
    ),
    settings: files && JSON.stringify({ ...files, tableless }),
  };
}

function onlyIf(condition: string, statements: readonly string[]): string {
  const body = `BEGIN IF ${condition} THEN ${statements.join('; ')}; END IF; END`;
  let tag = '$do$';
  while (body.includes(tag)) tag = `${tag.slice(0, -1)}_$`;
  return `DO ${tag} ${body} ${tag}`;
}

/** The statements run before the restore creates the database, and can run again afterwards. */
const exists = (database: string | null): string => (database === null ? 'true' : databaseExists(database));

export const createRoleIfMissing = (name: string): string =>
  onlyIf(`NOT EXISTS (SELECT FROM pg_roles WHERE rolname = ${literal(name)})`, [`CREATE ROLE ${sqlName(name)}`]);

function createRole(role: z.infer<typeof Role>): string[] {
  const name = sqlName(role.rolname);
  const flags = Object.entries({
    SUPERUSER: role.rolsuper,
    INHERIT: role.rolinherit,
    CREATEROLE: role.rolcreaterole,
    CREATEDB: role.rolcreatedb,
    LOGIN: role.rolcanlogin,
    REPLICATION: role.rolreplication,
    BYPASSRLS: role.rolbypassrls,
  }).map(([flag, isSet]) => (isSet ? flag : `NO${flag}`));
  const password = role.rolpassword === null ? '' : ` PASSWORD ${literal(role.rolpassword)}`;
  const until = role.rolvaliduntil === null ? '' : ` VALID UNTIL ${literal(role.rolvaliduntil)}`;
  return [
    createRoleIfMissing(role.rolname),
    `ALTER ROLE ${name} WITH ${flags.join(' ')} CONNECTION LIMIT ${role.rolconnlimit}${password}${until}`,
  ];
}

function grants({ members, databases }: Server): string[] {
  return [
    ...members
      .filter(({ member }) => !member.startsWith('pg_'))
      .map(
        ({ role, member, admin }) => `GRANT ${sqlName(role)} TO ${sqlName(member)}${admin ? ' WITH ADMIN OPTION' : ''}`,
      ),
    ...databases
      .filter((database) => database.grants.length > 0)
      .map(({ name, grants: own }) =>
        onlyIf(exists(name), [
          `REVOKE ALL ON DATABASE ${sqlName(name)} FROM PUBLIC`,
          ...own.map(
            ({ to, privilege }) =>
              `GRANT ${privilege} ON DATABASE ${sqlName(name)} TO ${to === null ? 'PUBLIC' : sqlName(to)}`,
          ),
        ]),
      ),
  ];
}

/** `FROM CURRENT` keeps a list such as `search_path` as it is, where a quoted value would become one element. */
function settings(server: Server): string[] {
  return server.settings.flatMap(({ role, database, values }) =>
    values.map((setting) => {
      const [name = '', ...rest] = setting.split('=');
      const value = literal(rest.join('='));
      const subject = `ROLE ${role === null ? 'ALL' : sqlName(role)}${database === null ? '' : ` IN DATABASE ${sqlName(database)}`}`;
      return onlyIf(
        exists(database),
        /^(?:search_path|temp_tablespaces|\w+_preload_libraries)$/u.test(name)
          ? [`PERFORM set_config(${literal(name)}, ${value}, true)`, `ALTER ${subject} SET ${name} FROM CURRENT`]
          : [`ALTER ${subject} SET ${sqlName(name)} TO ${value}`],
      );
    }),
  );
}
