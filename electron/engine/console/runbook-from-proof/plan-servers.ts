/** Restores of a whole server. Each begins with a step that fails where data would be overwritten. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { mysqlName } from '../../../contract/quoting.ts';
import type { Param } from '../../../contract/front-matter.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { folderOptions, restoreByMongorestore } from '../../backup/formats/mongodump/restore-mongodump.ts';
import { type BackupInput, type CommandStep, countStep, type RestoreFacts, type RestorePlan } from './restore-plan.ts';
import { mariaDb, restoreMysqlSql } from '../../backup/contents/mariadb/mariadb-client.ts';
import { POSTGRES_ROLES } from '../../backup/contents/postgres/postgres-client.ts';
import { pgBackRestRestore } from '../../backup/formats/pgbackrest/pgbackrest-commands.ts';
import { restoreServerSql } from '../../backup/formats/postgres-dump/postgres-dump-commands.ts';
import { isS3Address } from '../../backup/sources/s3/s3-address.ts';
import { TEMPORARY_FOLDER } from './plan-input.ts';

const REQUIRE_EMPTY = {
  title: 'Check that the server is empty',
  id: 'empty',
  prose: 'The dump names its own databases and would overwrite them. If this fails, do not skip it: use a new server.',
  verify: [{ title: 'The server holds no data', number: { equals: 0 } }],
};
const RESTORE = { title: 'Restore the dump', id: 'restore' };
const hasTables = (run: string[]) => [{ title: 'Tables came back', run, expect: { number: { min: 1 } } }];

export const POSTGRES_SERVER = {
  host: { type: 'host', default: 'localhost', confirm: true, prompt: 'Server to restore onto' },
  port: { type: 'int', default: 5432, prompt: 'Its port' },
  user: {
    type: 'string',
    default: 'postgres',
    pattern: '^[\\w.@-]+$',
    prompt: 'Its superuser (password from ~/.pgpass)',
  },
} as const;

export const MYSQL_LOGIN = { confirm: true, prompt: 'Option file with host, user and password under [client]' };

export const newFolderParam = (path: string): Param => ({
  type: 'string',
  default: escapeTemplate(path),
  pattern: '^(/|[A-Za-z]:)',
  confirm: true,
  prompt: 'Full path of a new folder to restore into',
});

const databaseOf = ({ layout }: RestoreFacts): string => escapeTemplate(layout.database ?? '');

export function planPostgres(facts: RestoreFacts, input: BackupInput): RestorePlan {
  const { layout, proof } = facts;
  const ask = ['psql', '-XAt', `--dbname=${databaseOf(facts)}`, '-c'];
  const inUse =
    "SELECT count(*) + (SELECT count(*) FROM pg_stat_user_tables) FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'";
  const roles = {
    title: 'Create the roles that the dump names',
    id: 'roles',
    prose: 'Roles that exist stay as they are. New ones cannot log in until you allow it with ALTER ROLE.',
    run: POSTGRES_ROLES.create(layout.accounts.map(escapeTemplate)),
  };
  const steps: CommandStep[] = [
    { ...REQUIRE_EMPTY, run: ['psql', '-XAt', '--dbname=postgres', '-c', inUse] },
    ...(layout.accounts.length === 0 || proof.backup.engine === 'postgres-dumpall' ? [] : [roles]),
    {
      ...RESTORE,
      prose: 'sed leaves out what fails on a new server. Roles in the dump get their old passwords back.',
      ...restoreServerSql(input, '{{user}}'),
      verify: hasTables([...ask, 'SELECT count(*) FROM pg_stat_user_tables']),
    },
    countStep(facts, ask),
  ];
  const { host, port, user } = POSTGRES_SERVER;
  return {
    params: {
      host: { ...host, rehearsal: '{{scratch.pg.host}}' },
      port: { ...port, rehearsal: '{{scratch.pg.port}}' },
      user: { ...user, rehearsal: '{{scratch.pg.user}}' },
    },
    scratch: { pg: { kind: 'postgres', database: 'postgres', offline: true } },
    steps: steps.map((step) => ({ ...step, env: { PGHOST: '{{host}}', PGPORT: '{{port}}', PGUSER: '{{user}}' } })),
  };
}

export function planMariaDb(facts: RestoreFacts, input: BackupInput): RestorePlan {
  const { accounts } = facts.layout;
  const login = ['--defaults-file={{login}}'];
  const client = mariaDb(login);
  const inside = [...client, `--database=${databaseOf(facts)}`];
  const tables = 'SELECT count(*) FROM information_schema.tables WHERE table_schema';
  const provide = (account: string): string =>
    `CREATE USER IF NOT EXISTS ${account} ACCOUNT LOCK; GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE, TRIGGER ON ${mysqlName(databaseOf(facts))}.* TO ${account};`;
  const definers = {
    title: 'Create the accounts that views and triggers run as',
    id: 'accounts',
    prose: 'New accounts are locked. Set a password before you unlock one.',
    run: [...client, '-e', accounts.map(escapeTemplate).map(provide).join(' ')],
  };
  const file = escapeTemplate(join(homedir(), '.my.cnf'));
  return {
    params: { login: { type: 'file', default: file, rehearsal: '{{scratch.db.options}}', ...MYSQL_LOGIN } },
    scratch: { db: { kind: 'mariadb' } },
    steps: [
      {
        ...REQUIRE_EMPTY,
        run: [...client, '-Ne', `${tables} NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`],
      },
      ...(accounts.length === 0 ? [] : [definers]),
      {
        ...RESTORE,
        ...restoreMysqlSql(input, login, null),
        verify: hasTables([...inside, '-Ne', `${tables} = database()`]),
      },
      countStep(facts, [...inside, '-Ne']),
    ],
  };
}

export function planMongoDb({ proof }: RestoreFacts, input: BackupInput): RestorePlan {
  const { at = '' } = proof.copy;
  const count = [
    'mongosh',
    '--quiet',
    '{{server}}',
    '--eval',
    "db.getMongo().getDBNames().filter(name => !['admin', 'config', 'local'].includes(name)).length",
  ];
  const ofFolder =
    input.params?.['backup']?.type === 'directory' ? folderOptions(at).slice(1).map(escapeTemplate) : null;
  const program = restoreByMongorestore(input, '{{server}}', ofFolder);
  const modes = { rehearsal: 'simulate' } as const;
  return {
    params: {
      server: { type: 'url', default: 'mongodb://localhost:27017', confirm: true, prompt: 'Server to restore onto' },
    },
    steps: [
      { ...REQUIRE_EMPTY, run: count, modes },
      { ...RESTORE, ...program, verify: hasTables(count), modes },
    ],
    cannotRehearse: 'A rehearsal has no scratch MongoDB. Try the runbook live on a test server.',
  };
}

export function planPgBackRest({ proof: { backup, evidence }, folder, secret }: RestoreFacts): RestorePlan {
  const stanza = typeof evidence['stanza'] === 'string' ? evidence['stanza'] : '';
  const isRemote = isS3Address(backup.pattern);
  const repository = isRemote ? null : escapeTemplate(backup.pattern);
  const env = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: { secret } };
  const steps: CommandStep[] = [
    {
      title: 'Create the folder',
      id: 'create',
      prose:
        'This fails if the folder exists, so nothing is overwritten. Do not skip it: start again with another folder.',
      run: ['mkdir', '-m', '700', '{{folder}}'],
    },
    {
      title: 'Create the folders of the server',
      id: 'folders',
      run: ['mkdir', '-m', '700', '{{folder}}/data', '{{folder}}/tablespaces'],
    },
    {
      title: 'Restore the newest backup',
      id: 'restore',
      run: pgBackRestRestore(repository, escapeTemplate(stanza), '{{folder}}'),
      ...(backup.cipher === undefined ? {} : { env }),
      verify: [{ file: '{{folder}}/data/global/pg_control', exists: true }],
    },
    {
      title: 'Start PostgreSQL',
      id: 'start',
      prose:
        'Give the folder to the account of PostgreSQL. The server reads its log from the repository, so it needs the same access and passphrase. Archiving is off until you switch it on.',
      confirm: 'I started PostgreSQL on {{folder}}/data, and its recovery has ended.',
      modes: { rehearsal: 'simulate' },
    },
  ];
  return {
    params: { folder: { ...newFolderParam(folder), rehearsal: '{{scratch.dir.path}}/restored' } },
    scratch: TEMPORARY_FOLDER,
    steps,
    ...(isRemote ? { cannotRehearse: 'pgBackRest needs the object store and its keys in pgbackrest.conf.' } : {}),
  };
}
