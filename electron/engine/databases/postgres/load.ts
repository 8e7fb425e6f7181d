/**
 * Loads a dump into PostgreSQL. To replace a database, the dump is loaded into a new one and the names are swapped in a
 * single transaction.
 */
import { quoteTemplate } from '../../../contract/quoting.ts';
import type { StepAction } from '../../../contract/step.ts';
import {
  createdRoles,
  HAS_ALL_ROWS,
  ifOccupied,
  incompleteDatabase,
  incompleteServer,
  keptName,
  type LoadTarget,
  onFailure,
  stagedFile,
} from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import { PG_RESTORE, PSQL } from './clients.ts';
import { POSTGRES_CATALOG } from './catalog.ts';

const inOneLine = (sql: string): string => sql.replace(/\n\s*/gu, ' ');
const text = (template: string): string => `'${quoteTemplate(template, '|sql')}'`;

/**
 * A DO block takes no arguments, and an interpolated name could break out of it, so names are passed as session
 * settings.
 */
const [LIVE, NEW, KEPT] = ['live', 'new', 'kept'].map((name) => `current_setting('restore.${name}')`);

/** Copies privileges and `ALTER DATABASE … SET` settings, which would otherwise stay with the renamed old database. */
export const COPY_SETTINGS = inOneLine(`DO $$ DECLARE r record; old pg_database; BEGIN
  SELECT * INTO old FROM pg_database WHERE datname = ${LIVE};
  IF old.datacl IS NOT NULL THEN EXECUTE format('REVOKE ALL ON DATABASE %I FROM PUBLIC', ${NEW}); END IF;
  FOR r IN SELECT * FROM aclexplode(old.datacl) LOOP
    EXECUTE format('GRANT %s ON DATABASE %I TO %s', r.privilege_type, ${NEW}, CASE r.grantee WHEN 0 THEN 'PUBLIC' ELSE r.grantee::regrole::text END);
  END LOOP;
  FOR r IN SELECT setrole, split_part(s, '=', 1) AS name, substr(s, strpos(s, '=') + 1) AS value
    FROM pg_db_role_setting, unnest(setconfig) s WHERE setdatabase = (SELECT oid FROM pg_database WHERE datname = ${LIVE}) LOOP
    EXECUTE format('ALTER %s DATABASE %I SET %s TO %s', CASE WHEN r.setrole <> 0 THEN 'ROLE ' || r.setrole::regrole || ' IN' END, ${NEW}, r.name,
      CASE WHEN r.name ~ '^search_path$|_tablespaces$|_libraries$' AND r.value <> '""' THEN r.value ELSE quote_literal(r.value) END);
  END LOOP; END $$`);

/** Skips objects that belong to an extension or another object. They keep their owner or follow their parent. */
export const GIVE_TO_OWNER = inOneLine(`DO $$ DECLARE r record; BEGIN
  FOR r IN SELECT (pg_identify_object(class, o.oid, 0)).* FROM (
    SELECT tableoid AS class, oid FROM pg_namespace WHERE nspname !~ '^pg_' UNION ALL SELECT tableoid, oid FROM pg_proc
    UNION ALL SELECT tableoid, oid FROM pg_type UNION ALL SELECT tableoid, oid FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
    UNION ALL SELECT 'pg_largeobject'::regclass, oid FROM pg_largeobject_metadata) o
    WHERE o.oid >= 16384 AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = class AND objid = o.oid AND objsubid = 0
      AND (deptype IN ('e', 'i') OR deptype = 'a' AND refobjsubid > 0)) LOOP
    EXECUTE format('ALTER %s %s OWNER TO %s', r.type, r.identity, (SELECT datdba::regrole FROM pg_database WHERE datname = current_database()));
  END LOOP; END $$`);

/** A client that reconnects immediately makes the rename fail, so it is attempted up to five times. */
export const SWAP = inOneLine(`DO $$ BEGIN FOR try IN 1..5 LOOP BEGIN
  PERFORM pg_stat_clear_snapshot();
  PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN (${LIVE}, ${NEW}) AND usename IS NOT NULL;
  IF EXISTS (SELECT FROM pg_database WHERE datname = ${LIVE}) THEN EXECUTE format('ALTER DATABASE %I RENAME TO %I', ${LIVE}, ${KEPT}); END IF;
  EXECUTE format('ALTER DATABASE %I RENAME TO %I', ${NEW}, ${LIVE});
  RETURN; EXCEPTION WHEN object_in_use THEN IF try = 5 THEN RAISE; END IF; END; END LOOP; END $$`);

/** Uses the options of the existing database. If it was lost, only the encoding is available from the dump. */
export function askOptions({ name, owner = '', fact }: LoadTarget): string {
  const live = text(name);
  const encoding = `nullif(${text(fact('encoding'))}, '')`;
  return inOneLine(`SELECT format('OWNER %I ', coalesce(nullif(${text(owner)}, ''), CASE WHEN datname = ${live} THEN pg_get_userbyid(datdba) END,
      nullif(${text(fact('main_owner'))}, ''), current_user))
    || CASE WHEN datname <> ${live} AND pg_char_to_encoding(${encoding}) <> encoding THEN format('ENCODING %L LC_COLLATE %2$L LC_CTYPE %2$L', ${encoding}, 'C')
      ELSE format('ENCODING %L LC_COLLATE %L LC_CTYPE %L', pg_encoding_to_char(encoding), datcollate, datctype) END
    || CASE WHEN j ->> 'datlocprovider' = 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(j ->> 'datlocale', j ->> 'daticulocale')) ELSE '' END
    FROM pg_database d, to_jsonb(d) j WHERE datname IN (${live}, 'template0') ORDER BY datname = 'template0' LIMIT 1`);
}

function commandsOf(target: LoadTarget) {
  const { name, mode, named } = target;
  const psql = (database: string, ...statements: string[]): string[] =>
    target.client([...PSQL, '-At', `--dbname=${database}`, ...statements.map((sql) => `--command=${sql}`)]);
  const reading = (file: Parameters<typeof stagedFile>[1], ...argv: string[]): Pick<StepAction, 'run' | 'stdin'> => ({
    run: target.client(argv, true),
    stdin: stagedFile(target, file),
  });
  // A user who only adds tables may not have access to other databases.
  const server = mode === 'add' ? name : name === 'postgres' && mode !== 'all-databases' ? 'template1' : 'postgres';
  const identifier = (database: string): string => `"${quoteTemplate(database, '|sqlname')}"`;
  return {
    psql,
    reading,
    server,
    roles: {
      title: 'Create missing roles',
      ...reading('roles', ...PSQL, '-At', `--dbname=${server}`, '--file=-'),
      capture: createdRoles(target),
    } satisfies StepAction,
    readOptions: {
      title: 'Read the database owner and encoding',
      run: psql(server, askOptions(target)),
      capture: { [named('options')]: { regex: '^OWNER .+$', type: 'string' } },
    } satisfies StepAction,
    create: (database: string): string =>
      `CREATE DATABASE ${identifier(database)} TEMPLATE template0 {{${named('options')}}}`,
    drop: (database: string): string[] => [
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = ${text(database)} AND usename IS NOT NULL`,
      `DROP DATABASE IF EXISTS ${identifier(database)}`,
    ],
    load: (database: string): StepAction[] => [
      {
        title: 'Load the dump (if it is an archive)',
        only_if: { name: named('form'), is: 'archive' },
        hides_rows: 'postgres',
        ...reading('data', ...PG_RESTORE, '--no-tablespaces', '--single-transaction', `--dbname=${database}`),
      },
      {
        title: 'Load the dump (if it is plain SQL)',
        only_if: { name: named('form'), is: 'sql' },
        hides_rows: 'postgres',
        ...reading('data', ...PSQL, '--single-transaction', `--dbname=${database}`, '--file=-'),
      },
    ],
    count: (database: string): StepAction => ({
      title: 'Count the rows',
      ...reading('counts', ...PSQL, '-At', `--dbname=${database}`, '--file=-'),
      verify: HAS_ALL_ROWS,
    }),
  };
}

export function intoPostgres(target: LoadTarget): StepAction[] {
  const { name, mode } = target;
  const { psql, reading, server, roles, readOptions, create, drop, load, count } = commandsOf(target);
  switch (mode) {
    case 'replace':
      return loadAndSwap(target);
    case 'new': {
      const present = psql('postgres', `SELECT count(*) FROM pg_database WHERE datname = ${text(name)}`);
      return [requireEmpty('The database does not exist yet', present), ...loadAndSwap(target)];
    }
    case 'create':
      return [
        roles,
        readOptions,
        { title: 'Create the database', run: psql(server, create(name)) },
        ...onFailure(incompleteDatabase(name, psql(server, ...drop(name))), load(name)),
        count(name),
      ];
    case 'add':
      // The load runs in a single transaction, so a failure needs no cleanup.
      return [roles, ...load(name), count(name)];
    case 'all-databases': {
      const data = reading('data', ...PSQL, `--dbname=${server}`, '--file=-');
      return [
        requireEmpty('The server has no data', psql(server, POSTGRES_CATALOG.countOnServer)),
        roles,
        ...onFailure(incompleteServer(target), [
          { title: 'Load all databases', hides_rows: 'postgres', ...data },
          count(server),
        ]),
      ];
    }
  }
}

function loadAndSwap(target: LoadTarget): StepAction[] {
  const { name, named, fact } = target;
  const { psql, server, roles, readOptions, create, drop, load, count } = commandsOf(target);
  const fresh = fact('new');
  const names = `SET restore.live = ${text(name)}; SET restore.new = '${fresh}'; SET restore.kept = '${fact('kept')}'`;
  return [
    roles,
    readOptions,
    ...onFailure(incompleteDatabase(fresh, psql(server, ...drop(fresh))), [
      {
        title: 'Create an empty staging database, replacing any earlier attempt',
        run: psql(server, ...drop(fresh), create(fresh)),
      },
      ...load(fresh),
      {
        title: 'Assign all objects to the database owner (if the dump assigns it none)',
        only_if: { name: named('owners'), is: 'place' },
        run: psql(fresh, GIVE_TO_OWNER),
      },
      count(fresh),
      { title: 'Copy the database privileges and settings', run: psql(server, names, COPY_SETTINGS) },
    ]),
    ...(target.isNewHost === true
      ? [
          {
            title: 'Drop the initial database (if the host was empty)',
            only_if: ifOccupied(false),
            run: psql(server, ...drop(name)),
          },
        ]
      : []),
    {
      title: 'Terminate all sessions, rename the existing database and swap in the restored one',
      run: psql(
        server,
        names,
        SWAP,
        `SELECT 'Kept: ' || coalesce((SELECT datname::text FROM pg_database WHERE datname = ${KEPT}), 'nothing')`,
      ),
      capture: keptName(target),
      on_failure: { left: `If the names were not swapped, the restored data is in the database ${fresh}.` },
    },
  ];
}
