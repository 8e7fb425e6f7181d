/**
 * Loads a dump into PostgreSQL. To replace a database, the dump is loaded into a new one and the names are swapped in a
 * single transaction. pg_cron can only be installed under the final name, so for its dump the swap comes before the load,
 * and is undone if that fails.
 */
import { quoteTemplate, sqlName } from '../../../contract/quoting.ts';
import type { StepAction } from '../../../contract/step.ts';
import {
  createdRoles,
  HAS_ALL_ROWS,
  ifOccupied,
  incompleteDatabase,
  incompleteServer,
  keptName,
  type LoadTarget,
  type ReplacedData,
  undoneName,
  onFailure,
  readingDump,
  stagedFile,
} from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import { PG_RESTORE, PSQL } from './clients.ts';
import { POSTGRES_CATALOG } from './catalog.ts';
import { ENCODING_OPTIONS, PROVIDER_OPTIONS, WANTED_LOCALE } from './create-databases.ts';
import { timescaleActions } from './timescale.ts';

const inOneLine = (sql: string): string => sql.replace(/\n\s*/gu, ' ');
const text = (template: string): string => `'${quoteTemplate(template, '|sql')}'`;

/**
 * A DO block takes no arguments, and an interpolated name could break out of it, so names are passed as session
 * settings.
 */
const [LIVE, NEW, KEPT] = ['live', 'new', 'kept'].map((name) => `current_setting('restore.${name}')`);

/** Copies privileges and `ALTER DATABASE … SET` settings, which would otherwise stay with the renamed old database. */
const COPY_SETTINGS = inOneLine(`DO $$ DECLARE r record; old pg_database; BEGIN
  SELECT * INTO old FROM pg_database WHERE datname = ${LIVE};
  IF old.datacl IS NOT NULL THEN EXECUTE format('REVOKE ALL ON DATABASE %I FROM PUBLIC', ${NEW}); END IF;
  FOR r IN SELECT * FROM aclexplode(old.datacl) LOOP
    EXECUTE format('GRANT %s ON DATABASE %I TO %s', r.privilege_type, ${NEW}, CASE r.grantee WHEN 0 THEN 'PUBLIC' ELSE r.grantee::regrole::text END);
  END LOOP;
  FOR r IN SELECT setrole, split_part(s, '=', 1) AS name, substr(s, strpos(s, '=') + 1) AS value
    FROM pg_db_role_setting, unnest(setconfig) s WHERE s !~ '^(restore[.]|timescaledb[.]restoring=)' AND setdatabase = (SELECT oid FROM pg_database WHERE datname = ${LIVE}) LOOP
    EXECUTE format('ALTER %s DATABASE %I SET %s TO %s', CASE WHEN r.setrole <> 0 THEN 'ROLE ' || r.setrole::regrole || ' IN' END, ${NEW}, r.name,
      CASE WHEN r.name ~ '^search_path$|_tablespaces$|_libraries$' AND r.value <> '""' THEN r.value ELSE quote_literal(r.value) END);
  END LOOP; END $$`);

/**
 * Skips objects that belong to an extension or another object. They keep their owner or follow their parent. Each commit
 * releases the object's locks.
 */
const GIVE_TO_OWNER = inOneLine(`DO $$ DECLARE r record; BEGIN
  FOR r IN SELECT (pg_identify_object(class, o.oid, 0)).* FROM (
    SELECT tableoid AS class, oid FROM pg_namespace WHERE nspname !~ '^pg_' UNION ALL SELECT tableoid, oid FROM pg_proc
    UNION ALL SELECT tableoid, oid FROM pg_type UNION ALL SELECT tableoid, oid FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
    UNION ALL SELECT 'pg_largeobject'::regclass, oid FROM pg_largeobject_metadata) o
    WHERE o.oid >= 16384 AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = class AND objid = o.oid AND objsubid = 0
      AND (deptype IN ('e', 'i') OR deptype = 'a' AND refobjsubid > 0)) LOOP
    EXECUTE format('ALTER %s %s OWNER TO %s', r.type, r.identity, (SELECT datdba::regrole FROM pg_database WHERE datname = current_database()));
    IF current_setting('server_version_num')::int >= 110000 THEN COMMIT; END IF;
  END LOOP; END $$`);

/** A client that reconnects immediately makes the rename fail, so it is attempted up to five times. */
const swapIf = (condition: string): string =>
  inOneLine(`DO $$ BEGIN IF NOT (${condition}) THEN RETURN; END IF; FOR try IN 1..5 LOOP BEGIN
  PERFORM pg_stat_clear_snapshot();
  PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN (${LIVE}, ${NEW}) AND usename IS NOT NULL;
  IF EXISTS (SELECT FROM pg_database WHERE datname = ${LIVE}) THEN EXECUTE format('ALTER DATABASE %I RENAME TO %I', ${LIVE}, ${KEPT}); END IF;
  EXECUTE format('ALTER DATABASE %I RENAME TO %I', ${NEW}, ${LIVE});
  RETURN; EXCEPTION WHEN object_in_use THEN IF try = 5 THEN RAISE; END IF; END; END LOOP; END $$`);

/** Uses the options of the existing database. If it was lost, only the encoding is available from the dump. */
function askOptions({ name, owner = '', fact }: LoadTarget): string {
  const live = text(name);
  const encoding = `nullif(${text(fact('encoding'))}, '')`;
  return inOneLine(`SELECT format('OWNER %I ', coalesce(nullif(${text(owner)}, ''), CASE WHEN datname = ${live} THEN pg_get_userbyid(datdba) END,
      nullif(${text(fact('main_owner'))}, ''), current_user))
    || coalesce((SELECT substring(s FROM '=(.*)') FROM pg_db_role_setting, unnest(setconfig) s WHERE setdatabase = d.oid AND setrole = 0 AND s LIKE '${WANTED_LOCALE}=%'),
      CASE WHEN datname <> ${live} AND pg_char_to_encoding(${encoding}) <> encoding THEN format('ENCODING %L LC_COLLATE %2$L LC_CTYPE %2$L', ${encoding}, 'C')
      ELSE ${ENCODING_OPTIONS} END || ${PROVIDER_OPTIONS})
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
  // One transaction locks every table, and a default server has locks for about two thousand. A new database is dropped
  // after a failure, so it needs none.
  const isAtomic = mode === 'add';
  const commits = isAtomic ? '--single-transaction' : '--command=SET synchronous_commit = off';
  const restoreArchive = (database: string) => {
    const inOrder = [...PG_RESTORE, '--no-tablespaces', ...(isAtomic ? [commits] : []), `--dbname=${database}`];
    // Several jobs need a file that they can seek in.
    const inParallel = [...inOrder, '--jobs=4', '/dev/stdin'];
    return readingDump(target, inOrder, target.isInContainer === true ? inOrder : inParallel);
  };
  // A user who only adds tables may not have access to other databases.
  const server = mode === 'add' ? name : name === 'postgres' && mode !== 'all-databases' ? 'template1' : 'postgres';
  const identifier = (database: string): string => `"${quoteTemplate(database, '|sqlname')}"`;
  const timescale = timescaleActions(target, psql);
  return {
    psql,
    timescale,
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
        ...restoreArchive(database),
      },
      {
        title: 'Load the dump (if it is plain SQL)',
        only_if: { name: named('form'), is: 'sql' },
        hides_rows: 'postgres',
        ...readingDump(target, [...PSQL, commits, `--dbname=${database}`, '--file=-']),
      },
    ],
    count: (database: string): StepAction => ({
      title: 'Count the rows',
      ...reading('counts', ...PSQL, '-At', `--dbname=${database}`, '--command=SET statement_timeout = 0', '--file=-'),
      verify: HAS_ALL_ROWS,
    }),
  };
}

export function intoPostgres(target: LoadTarget): StepAction[] {
  const { name, mode } = target;
  const { psql, timescale, server, roles, readOptions, create, drop, load, count } = commandsOf(target);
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
        ...onFailure(incompleteDatabase(name, psql(server, ...drop(name))), [
          timescale.begin(name),
          ...load(name),
          timescale.end(name),
        ]),
        count(name),
        timescale.startWorkers(name),
      ];
    case 'add':
      // The load runs in a single transaction, so a failure needs no cleanup.
      return [roles, ...load(name), count(name)];
    case 'all-databases': {
      const data = readingDump(target, [...PSQL, `--dbname=${server}`, '--file=-']);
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

/** Captures the name that the dump is loaded under, the name of the existing data meanwhile, and a database that exists. */
function chooseNames(target: LoadTarget, isEarly: string): StepAction {
  const { name, named, fact } = target;
  const { psql, server } = commandsOf(target);
  const queries = {
    loaded: `CASE WHEN ${isEarly} THEN ${text(name)} ELSE '${fact('new')}' END`,
    replaced: `CASE WHEN ${isEarly} THEN '${fact('kept')}' ELSE ${text(name)} END`,
    existing: `coalesce((SELECT datname FROM pg_database WHERE datname = ${text(name)}), current_database())`,
  };
  return {
    title: 'Choose the name to load under, which is the final one for pg_cron',
    run: psql(server, ...Object.entries(queries).map(([word, query]) => `SELECT '${word}: ' || ${query}`)),
    capture: Object.fromEntries(
      Object.keys(queries).map((word) => [named(word), { regex: `^${word}: (.+)$`, type: 'string' }]),
    ),
  };
}

function loadAndSwap(target: LoadTarget): StepAction[] {
  const { name, named, fact } = target;
  const { psql, timescale, server, roles, readOptions, create, drop, load, count } = commandsOf(target);
  const fresh = fact('new');
  const kept = fact('kept');
  const loaded = `{{${named('loaded')}}}`;
  const replaced = `{{${named('replaced')}}}`;
  const isEarly = `'${fact('cron')}' = 'true'`;
  const setNames = (live: string, incoming: string, outgoing: string): string =>
    `SET restore.live = ${text(live)}; SET restore.new = '${incoming}'; SET restore.kept = '${outgoing}'`;
  const names = setNames(name, fresh, kept);
  const swapBack = [setNames(loaded, kept, fresh), swapIf(`EXISTS (SELECT FROM pg_database WHERE datname = ${NEW})`)];
  const undo = {
    run: psql(server, ...swapBack, ...drop(fresh)),
    left: `The incomplete database ${fresh} may still be on the server. Drop it. If ${kept} exists, it has the previous data of ${name}.`,
  };
  const dropInitial: StepAction = {
    title: 'Drop the initial database (if the host was empty)',
    only_if: ifOccupied(false),
    run: psql(server, ...drop(replaced)),
  };
  return [
    roles,
    readOptions,
    chooseNames(target, isEarly),
    timescale.readVersion(`{{${named('existing')}}}`),
    ...onFailure(undo, [
      {
        title: 'Create an empty staging database, replacing any earlier attempt',
        run: psql(server, ...drop(fresh), create(fresh)),
      },
      timescale.begin(fresh),
      timescale.pinVersion(fresh),
      {
        title: 'Rename the existing database and give its name to the staging database (if the dump uses pg_cron)',
        only_if: { name: named('cron'), is: 'true' },
        // After a crash, a retry takes the staging database for the existing one, so it needs the settings now.
        run: psql(server, names, COPY_SETTINGS, swapIf('true')),
      },
      ...load(loaded),
      {
        title: 'Assign all objects to the database owner (if the dump assigns it none)',
        only_if: { name: named('owners'), is: 'place' },
        run: psql(loaded, 'SET synchronous_commit = off', GIVE_TO_OWNER),
      },
      timescale.end(loaded),
      count(loaded),
      {
        title: 'Copy the database privileges and settings',
        run: psql(server, `SET restore.live = ${text(replaced)}; SET restore.new = ${text(loaded)}`, COPY_SETTINGS),
      },
    ]),
    ...(target.isNewHost === true ? [dropInitial] : []),
    {
      title: 'Terminate all sessions, rename the existing database and swap in the restored one',
      run: psql(
        server,
        names,
        swapIf(`NOT ${isEarly}`),
        `SELECT 'Kept: ' || coalesce((SELECT datname::text FROM pg_database WHERE datname = ${KEPT}), 'nothing')`,
      ),
      capture: keptName(target),
      on_failure: { left: `If the names were not swapped, the restored data is in the database ${loaded}.` },
    },
    timescale.startWorkers(name),
  ];
}

export function describePutBack({ name, kept }: ReplacedData): string {
  const rename = (from: string, to: string): string => `ALTER DATABASE ${sqlName(from)} RENAME TO ${sqlName(to)};`;
  return `connect to template1 and run: BEGIN; ${rename(name, undoneName(kept))} ${rename(kept, name)} COMMIT;`;
}
