/**
 * Loads a dump into MariaDB or MySQL. Neither can rename a database, so a replacement is first loaded into a staging
 * database as a test, and then loaded again from the same bytes.
 * A copy of the staging database would round FLOAT values.
 */
import { quoteTemplate, shellWord } from '../../../contract/quoting.ts';
import type { StepAction } from '../../../contract/step.ts';
import {
  createdRoles,
  HAS_ALL_ROWS,
  ifOccupied,
  incompleteDatabase,
  incompleteServer,
  keptName,
  type LoadCommand,
  type LoadTarget,
  readingDump,
  type ReplacedData,
  onFailure,
  stagedFile,
} from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import { savedDumpOf } from '../core/saved-dump.ts';
import { MYSQL_CATALOG } from './catalog.ts';

const text = (template: string): string => `'${quoteTemplate(template, '|mysql')}'`;
const name = (template: string): string => `\`${quoteTemplate(template, '|mysqlname')}\``;
const ofDatabase = (database: string): string =>
  `FROM information_schema.schemata WHERE schema_name = ${text(database)}`;
const UTF8 = '--default-character-set=utf8mb4';
/**
 * A server must accept the tables that production has. MySQL 8.4 keeps a foreign key to a non-unique column through an
 * upgrade, but rejects it in a dump. MariaDB rejects a wide table in strict mode. Each skips the other's comment.
 */
export const ALLOW_OLD_TABLES =
  '--init-command=/*!80400 SET restrict_fk_on_non_standard_key = OFF */ /*M! SET innodb_strict_mode = OFF */';
const LOAD_OPTIONS = [
  '--skip-force',
  '--binary-mode',
  '--loose-skip-print-query-on-error',
  '--max-allowed-packet=1G',
  ALLOW_OLD_TABLES,
];
/** Every user can connect to this database. */
const NO_DATABASE = 'information_schema';

function commandsOf(target: LoadTarget) {
  const client = target.program ?? 'mariadb';
  const rows = [client, UTF8, '--batch', '--raw', '--skip-column-names'];
  const reading = (argv: string[], database: string): string[] =>
    target.client([...argv, `--database=${database}`], true);
  const loader = (database: string): string[] => [client, UTF8, ...LOAD_OPTIONS, `--database=${database}`];
  const loading = (database: string): string[] => target.client(loader(database), true);
  const loadOnce = (argv: string[]): LoadCommand => readingDump(target, argv);
  const execute = (...statements: string[]): string[] => [
    ...rows,
    `--database=${NO_DATABASE}`,
    `--execute=${statements.join('; ')}`,
  ];
  return {
    loading,
    execute,
    ask: (...statements: string[]): string[] => target.client(execute(...statements)),
    // Scheduled events are excluded, because they would keep modifying the copy.
    copy: (from: string, to: string): string[][] => [
      target.client([
        ...(client === 'mysql' ? ['mysqldump', '--loose-set-gtid-purged=OFF'] : ['mariadb-dump']),
        UTF8,
        '--max-allowed-packet=1G',
        '--hex-blob',
        '--no-tablespaces',
        '--routines',
        '--',
        from,
      ]),
      loading(to),
    ],
    load: (database: string, what: string, commandOf = loadOnce): StepAction => ({
      title: `Load the dump into ${what}`,
      ...commandOf(loader(database)),
      hides_rows: 'mysql',
    }),
    count: (database: string, what: string): StepAction => ({
      title: `Count the rows in ${what}`,
      run: reading(rows, database),
      stdin: stagedFile(target, 'counts'),
      verify: HAS_ALL_ROWS,
    }),
  };
}

const drop = (database: string): string => `DROP DATABASE IF EXISTS ${name(database)}`;

export function intoMysql(target: LoadTarget): StepAction[] {
  const { name: database, mode } = target;
  const { ask, load, count } = commandsOf(target);
  const fill = (failure: StepAction['on_failure']): StepAction[] => [
    { ...load(database, 'the database'), on_failure: failure },
    count(database, 'the database'),
  ];
  switch (mode) {
    case 'replace':
      return loadAndReplace(target);
    case 'new':
      return [
        requireEmpty('The database does not exist yet', ask(`SELECT count(*) ${ofDatabase(database)}`)),
        ...loadAndReplace(target),
      ];
    case 'create':
      return [
        { title: 'Create the database', run: ask(`CREATE DATABASE ${name(database)} CHARACTER SET utf8mb4`) },
        ...fill(incompleteDatabase(database, ask(drop(database)))),
      ];
    case 'add':
      return fill({
        left: `The database ${database} may now contain partially restored tables, such as {{${target.named('tables')}}}. Drop them before you restore again.`,
      });
    case 'all-databases':
      return loadAllDatabases(target);
  }
}

function loadAllDatabases(target: LoadTarget): StepAction[] {
  const { ask, loading, load, count } = commandsOf(target);
  return [
    requireEmpty('The server has no data', ask(MYSQL_CATALOG.countOnServer)),
    {
      title: 'Create missing definer accounts (locked)',
      run: loading(NO_DATABASE),
      stdin: stagedFile(target, 'roles'),
    },
    ...onFailure(incompleteServer(target), [load(NO_DATABASE, 'the server'), count(NO_DATABASE, 'all databases')]),
    // This must run last, because it may change the current user's password. It is not permitted on a temporary server.
    ...(target.isTemporary === true ? [] : [{ title: 'Activate the restored accounts', run: ask('FLUSH PRIVILEGES') }]),
  ];
}

function loadAndReplace(target: LoadTarget): StepAction[] {
  const { name: live, named, fact } = target;
  const { ask, copy, execute, load, count } = commandsOf(target);
  const saved = savedDumpOf(target, (argv) => readingDump(target, argv));
  const fresh = fact('new');
  const kept = fact('kept');
  const create = (database: string): string => `CREATE DATABASE ${name(database)} {{${named('options')}}}`;
  const renew = (database: string): string[] => ask(drop(database), create(database));
  const isThere = { name: named('present'), is: '1' };
  const options = "concat(max(default_character_set_name), ' COLLATE ', max(default_collation_name))";
  const halfReplaced = saved.leftWith(
    `The database ${live} may be incomplete. The restored data is in ${fresh}, and any previous data is in ${kept}.`,
  );
  // On a host that was empty there is nothing to protect, so the dump is only loaded once.
  const ifProtected = target.isNewHost === true ? { only_if: ifOccupied(true) } : {};
  const present = target.isNewHost === true ? 'count(*) AND {{target_occupied}}' : 'count(*)';
  const loadDirectly: StepAction = {
    ...load(live, 'the database (if the host was empty)'),
    only_if: ifOccupied(false),
    on_failure: { run: renew(live), left: `The database ${live} may be incomplete. Retry the step to replace it.` },
  };
  return [
    {
      title: 'Check whether the database exists, and read its character set',
      run: ask(`SELECT ${present}, concat('CHARACTER SET ', coalesce(${options}, 'utf8mb4')) ${ofDatabase(live)}`),
      capture: {
        [named('present')]: { regex: String.raw`^\d+`, type: 'int' },
        [named('options')]: { regex: String.raw`CHARACTER SET [\w ]+$`, type: 'string' },
      },
    },
    ...onFailure(incompleteDatabase(fresh, saved.removeWith(execute(drop(fresh)))), [
      { title: 'Create an empty staging database, replacing any earlier attempt', run: renew(fresh), ...ifProtected },
      { ...load(fresh, 'the staging database', saved.loadAndSave), ...ifProtected },
      { ...count(fresh, 'the staging database'), ...ifProtected },
      ...grantToOwner(target, ask),
    ]),
    ...onFailure(incompleteDatabase(`${kept} or ${fresh}`, saved.removeWith(execute(drop(kept), drop(fresh)))), [
      { title: 'Create a database for the previous data (if any)', only_if: isThere, run: ask(create(kept)) },
      { title: 'Copy the previous data (if any)', only_if: isThere, pipe: copy(live, kept), hides_rows: 'mysql' },
      ...saved.checks.map((action) => ({ ...action, ...ifProtected })),
    ]),
    ...onFailure(halfReplaced, [
      { title: 'Recreate the database', run: renew(live) },
      { ...load(live, 'the database', saved.loadSaved), ...ifProtected },
    ]),
    ...(target.isNewHost === true ? [loadDirectly] : []),
    { ...count(live, 'the database'), on_failure: halfReplaced },
    ...saved.removal.map((action) => ({ ...action, ...ifProtected })),
    {
      title: 'Drop the staging database',
      ...ifProtected,
      run: ask(
        `DROP DATABASE ${name(fresh)}`,
        `SELECT concat('Kept: ', coalesce(max(schema_name), 'nothing')) ${ofDatabase(kept)}`,
      ),
      capture: keptName(target),
    },
  ];
}

/** `owner` is USER or USER@HOST. A missing account is created locked, because it has no password. */
function grantToOwner(target: LoadTarget, ask: (...statements: string[]) => string[]): StepAction[] {
  const { owner, isTemporary, name: database, named } = target;
  // A temporary server has no accounts.
  if (owner === undefined || isTemporary === true) return [];
  const isGiven = { name: named('owners'), is: 'place' };
  const given = text(owner);
  const accounts = `{{${named('accounts')}}}`;
  const missing = `concat(quote(substring_index(${given}, '@', 1)), '@', quote(if(instr(${given}, '@'), substring_index(${given}, '@', -1), 'localhost')))`;
  const ofOwner = `FROM mysql.user WHERE ${given} IN (user, concat(user, '@', host))`;
  const present = "group_concat(concat(quote(user), '@', quote(host)))";
  return [
    {
      title: "Look up the owner's accounts",
      only_if: isGiven,
      run: ask(`SELECT coalesce(${present}, ${missing}) ${ofOwner}`),
      capture: { [named('accounts')]: { regex: "^'.+'$", type: 'string' } },
    },
    {
      title: 'Grant the owner all privileges on the database',
      only_if: isGiven,
      run: ask(
        `SELECT concat('Created:', if(count(*) = 0, concat(' locked=', hex(${missing})), '')) ${ofOwner}`,
        `CREATE USER IF NOT EXISTS ${accounts} ACCOUNT LOCK`,
        `GRANT ALL ON ${name(database)}.* TO ${accounts}`,
      ),
      capture: createdRoles(target),
    },
  ];
}

export function describePutBack({ name: live, kept }: ReplacedData): string {
  const copy = `mysqldump --routines --hex-blob ${shellWord(kept)} | mysql ${shellWord(live)}`;
  return `drop the tables that ${kept} lacks from ${live}, and run with your login (for MariaDB, use mariadb-dump and mariadb): ${copy}`;
}
