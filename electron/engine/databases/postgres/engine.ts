/** PostgreSQL, and the distributions that add extensions to it. */
import { type DatabaseTarget, ADDRESSING } from '../../../contract/databases.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { ServerEngine } from '../server-engine.ts';
import { ROLES_BY_HAND, COUNTS_BY_HAND } from '../core/load-target.ts';
import { STANDARD_QUOTES } from '../core/connect.ts';
import { POSTGRES_CATALOG } from './catalog.ts';
import { POSTGRES_LOGINS } from './logins.ts';
import { parsePostgres } from './parse.ts';
import { MAINTENANCE_CLIENT } from './clients.ts';
import { POSTGRES_CONFIGURATION } from './configure.ts';
import { PACKAGED_POSTGRES } from './packaged.ts';
import { postgresStateQuery, preparePostgres } from './prepare.ts';
import { describePutBack, intoPostgres } from './load.ts';
import { connectPostgres, READ_SESSION } from './connect.ts';
import { POSTGRES_MEASURING } from './measuring.ts';

const server: ServerEngine<DatabaseTarget<'postgres'>> = {
  detect: {
    images: /^(?:postgres(?:ql)?|postgis|timescaledb(?:-ha)?|pgvector|pgvecto-rs|pgautoupgrade|spilo-\d+)$/u,
    dataPaths: /^\/(?:var\/lib|bitnami)\/postgresql(?:\/data(?:\/pgdata)?|\/\d+\/\w+)?\/?$/u,
    dataVariable: 'PGDATA',
    serverPrograms: /^(?:postgres|postmaster|pg_ctl|patroni)$/u,
    clientPrograms: /^(?:pg_dump(?:all)?|pg_restore|pg_isready|psql)$/u,
    units: /^postgresql(?:-\d+)?$/u,
    relatedUnits: /^postgresql/u,
    clientSettings: /postgres|pgsql|\bPG(?:HOST|DATABASE)|\b5432\b/iu,
    variablePrefixes: ['POSTGRES', 'POSTGRESQL'],
  },
  administrator: 'postgres',
  hasOwners: true,
  productOf: () => 'postgres',
  expect({ environment }) {
    const user = environment.get('POSTGRES_USER');
    // Bitnami's image creates POSTGRES_USER as an ordinary account.
    const administrator = environment.has('BITNAMI_DEBUG') ? undefined : user;
    return { administrator, databases: [environment.get('POSTGRES_DB') ?? user ?? 'postgres'] };
  },
  readScript: [READ_SESSION, scriptFile(new URL('./read.sh', import.meta.url))].join('\n'),
  parse: parsePostgres,
  targetFor({ databases, port }, { name }, login) {
    const owner = databases.find((database) => database.name === name)?.owner || undefined;
    return { postgres: name, ...login, owner, port: [0, ADDRESSING.postgres.port].includes(port) ? undefined : port };
  },
  stateCommand: (_, isInContainer) => [...MAINTENANCE_CLIENT, `--command=${postgresStateQuery(isInContainer)}`],
  prepareCommand: () => [...MAINTENANCE_CLIENT, '--file=-'],
  prepare: preparePostgres,
  configuration: POSTGRES_CONFIGURATION,
  versions: {
    variables: ['PG_MAJOR', 'PG_VERSION'],
    taggedImages: /^postgres(?:ql)?$/u,
    packages: /^postgresql(?:-\d+|\d*-server)$/u,
    seriesLength: (major) => (major >= 10 ? 1 : 2),
    rejectsNewerDumps: true,
  },
  copy: {
    checkScript: [READ_SESSION, scriptFile(new URL('./check.sh', import.meta.url))].join('\n'),
    mainFiles: 'control file',
    rate: (_, files) => (files.some((name) => name.endsWith('global/pg_control')) ? 'worse' : null),
  },
  logins: POSTGRES_LOGINS,
  packaged: PACKAGED_POSTGRES,
  remote: {
    images: /(?:postgres|postgis|pgvector|timescaledb)[\w-]*(?:[:@]|$)/u,
    exampleImage: 'postgres:VERSION',
    passwordVariables: ['POSTGRES_PASSWORD'],
    inPod: (live) => ({ postgres: live.postgres, user: 'postgres', owner: live.owner, password_from_env: true }),
    listenAdvice: 'Set listen_addresses, allow the pods in pg_hba.conf, and restart it.',
    systemDatabase: 'postgres',
  },
  archiving: { program: 'postgres', off: ['-c', 'archive_mode=off'] },
};

export const postgres = {
  id: 'postgres',
  family: 'PostgreSQL',
  formats: ['postgres-custom', 'postgres-plain', 'postgres-dumpall', 'postgres-files', 'pgbackrest', 'barman'],
  words: /^(?:postgres|pg)/u,
  connect: connectPostgres,
  load: intoPostgres,
  describePutBack,
  measuring: POSTGRES_MEASURING,
  loading: {
    outline: 'postgres',
    passwordFile: '.pgpass',
    describeInput: (isAll) => ({
      data: isAll ? 'the whole dump' : 'the dump',
      others: [ROLES_BY_HAND, COUNTS_BY_HAND],
    }),
  },
  sql: { quotes: STANDARD_QUOTES, catalog: POSTGRES_CATALOG },
  server,
} satisfies DatabaseEngine<DatabaseTarget<'postgres'>>;
