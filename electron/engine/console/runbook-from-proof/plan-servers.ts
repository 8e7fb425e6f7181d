/** Restores into a database server. Each begins with a step that fails where data would be overwritten. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Param } from '../../../contract/front-matter.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { firstBytes } from '../../proof/backup/layers/detect-encryption.ts';
import { folderOptions, restoreByMongorestore } from '../../proof/backup/contents/mongodb/restore-mongodump.ts';
import { type BackupInput, countStep, type PlannedStep, type RestoreFacts, type RestorePlan } from './restore-plan.ts';
import { createMariaDbDatabase, mariaDb, restoreMysqlSql } from '../../proof/backup/contents/mariadb/mariadb-client.ts';
import { createDatabase, POSTGRES_ROLES } from '../../proof/backup/contents/postgres/postgres-client.ts';
import {
  restoreArchive,
  restoreServerSql,
  restoreSql,
} from '../../proof/backup/formats/postgres-dump/postgres-dump-commands.ts';

const CREATE = {
  title: 'Create the database',
  id: 'create',
  prose: 'This fails if the database exists, so nothing is overwritten. Do not skip it: start again with another name.',
};
const REQUIRE_EMPTY = {
  title: 'Check that the server is empty',
  id: 'empty',
  prose: 'The dump names its own databases and would overwrite them. If this fails, do not skip it: use a new server.',
  verify: [{ title: 'The server holds no data', number: { equals: 0 } }],
};
const RESTORE = { title: 'Restore the dump', id: 'restore' };
const hasTables = (run: string[]) => [{ title: 'Tables came back', run, expect: { number: { min: 1 } } }];

/** The pattern keeps out what SQL or a connection string would read as more than a name. */
function databaseParam({ system, layout }: RestoreFacts): Record<string, Param> {
  if (layout.database !== null) return {};
  return {
    database: {
      type: 'string',
      default: system.replaceAll('-', '_'),
      rehearsal: 'rehearsal',
      pattern: '^[\\w-]+$',
      confirm: true,
      prompt: 'Name of the new database',
    },
  };
}

function databaseOf({ layout }: RestoreFacts): string {
  return layout.database === null ? '{{database}}' : escapeTemplate(layout.database);
}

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
  const steps: PlannedStep[] = [
    layout.database === null
      ? { ...CREATE, run: createDatabase('{{database}}') }
      : { ...REQUIRE_EMPTY, run: ['psql', '-XAt', '--dbname=postgres', '-c', inUse] },
    ...(layout.accounts.length === 0 || proof.backup.engine === 'postgres-dumpall' ? [] : [roles]),
    { ...restorePostgres(facts, input), verify: hasTables([...ask, 'SELECT count(*) FROM pg_stat_user_tables']) },
    countStep(facts, ask),
  ];
  return {
    params: {
      host: {
        type: 'host',
        default: 'localhost',
        rehearsal: '{{scratch.pg.host}}',
        confirm: true,
        prompt: 'Server to restore onto',
      },
      port: { type: 'int', default: 5432, rehearsal: '{{scratch.pg.port}}', prompt: 'Its port' },
      user: {
        type: 'string',
        default: 'postgres',
        rehearsal: '{{scratch.pg.user}}',
        pattern: '^[\\w.@-]+$',
        prompt: 'Its superuser (password from ~/.pgpass)',
      },
      ...databaseParam(facts),
    },
    scratch: { pg: { kind: 'postgres', database: 'postgres', offline: true } },
    steps: steps.map((step) => ({ ...step, env: { PGHOST: '{{host}}', PGPORT: '{{port}}', PGUSER: '{{user}}' } })),
  };
}

function restorePostgres({ proof, layout }: RestoreFacts, input: BackupInput): PlannedStep {
  if (proof.backup.engine === 'postgres-custom') {
    const prose = 'Everything then belongs to the user who restores. Give your application its rights afterwards.';
    const { at = '' } = proof.copy;
    // pg_restore refuses several jobs for its tar format
    const isParallel =
      input.stages.length === 0 &&
      input.file === '{{backup}}' &&
      (isFolder(at) || firstBytes(at).toString('latin1', 0, 5) === 'PGDMP');
    return { ...RESTORE, prose, ...restoreArchive(input, '{{database}}', isParallel ? ['--jobs=4'] : []) };
  }
  if (layout.database === null) {
    const dropsFirst = proof.evidence['drops_first'] === true;
    const prose = 'sed leaves out what the dump removes first, because a new database does not have it.';
    return { ...RESTORE, ...(dropsFirst ? { prose } : {}), ...restoreSql(input, '{{database}}', dropsFirst) };
  }
  return {
    ...RESTORE,
    prose: 'sed leaves out what fails on a new server. Roles in the dump get their old passwords back.',
    ...restoreServerSql(input, '{{user}}'),
  };
}

export function planMariaDb(facts: RestoreFacts, input: BackupInput): RestorePlan {
  const { database, accounts } = facts.layout;
  const login = ['--defaults-file={{login}}'];
  const client = mariaDb(login);
  const inside = [...client, `--database=${databaseOf(facts)}`];
  const tables = 'SELECT count(*) FROM information_schema.tables WHERE table_schema';
  const provide = (account: string): string =>
    `CREATE USER IF NOT EXISTS ${account} ACCOUNT LOCK; GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE, TRIGGER ON \`${databaseOf(facts).replaceAll('`', '``')}\`.* TO ${account};`;
  const definers = {
    title: 'Create the accounts that views and triggers run as',
    id: 'accounts',
    prose: 'New accounts are locked. Set a password before you unlock one.',
    run: [...client, '-e', accounts.map(escapeTemplate).map(provide).join(' ')],
  };
  return {
    params: {
      login: {
        type: 'file',
        default: escapeTemplate(join(homedir(), '.my.cnf')),
        rehearsal: '{{scratch.db.options}}',
        confirm: true,
        prompt: 'Option file with host, user and password under [client]',
      },
      ...databaseParam(facts),
    },
    scratch: { db: { kind: 'mariadb' } },
    steps: [
      database === null
        ? { ...CREATE, run: createMariaDbDatabase(login, '{{database}}') }
        : {
            ...REQUIRE_EMPTY,
            run: [...client, '-Ne', `${tables} NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`],
          },
      ...(accounts.length === 0 ? [] : [definers]),
      {
        ...RESTORE,
        ...restoreMysqlSql(input, login, database === null ? '{{database}}' : null),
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
