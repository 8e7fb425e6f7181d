/** MySQL, MariaDB and Percona Server. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { ServerEngine } from '../server-engine.ts';
import { ROLES_BY_HAND, COUNTS_BY_HAND } from '../core/load-target.ts';
import { mysqlProgram, MYSQL_CATALOG } from './catalog.ts';
import { MYSQL_LOGINS } from './logins.ts';
import { parseMysql } from './parse.ts';
import { PACKAGED_MYSQL } from './packaged.ts';
import { mysqlStateQuery } from './prepare.ts';
import { configureMysql, NEEDS_RESTART } from './configure.ts';
import { describePutBack, intoMysql } from './load.ts';
import { MYSQL_QUOTES, connectMysql, READ_SESSION } from './connect.ts';
import { MYSQL_MEASURING } from './measuring.ts';

const clientOf = (target: DatabaseTarget<'mysql'>): string[] => [
  mysqlProgram(target),
  '--batch',
  '--skip-column-names',
  '--database=information_schema',
];

const server: ServerEngine<DatabaseTarget<'mysql'>> = {
  detect: {
    images: /^(?:mysql|mariadb|percona)(?:-server|-galera|[-_]xtradb[-_]cluster[\d_]*)?$/u,
    dataPaths: /^\/(?:var\/lib|bitnami)\/(?:mysql|mariadb)\/?$/u,
    // The image of LinuxServer.io sets it to /config/databases.
    dataVariable: 'DATADIR',
    serverPrograms: /^(?:mysqld(?:_safe)?|mariadbd(?:-safe)?)$/u,
    clientPrograms: /^(?:mysqldump|mysqladmin|mariadb-(?:dump|admin))$/u,
    units: /^(?:mariadb|mysqld?)$/u,
    relatedUnits: /^(?:mariadb|mysqld?)\b/u,
    clientSettings: /mysql|mariadb|\b3306\b|define\(\s*'DB_NAME'/iu,
    variablePrefixes: ['MARIADB', 'MYSQL'],
  },
  administrator: 'root',
  productOf: (text) => (/mariadb/iu.test(text) ? 'mariadb' : 'mysql'),
  expect({ environment }) {
    const database = environment.get('MARIADB_DATABASE') ?? environment.get('MYSQL_DATABASE');
    return { databases: database === undefined ? [] : [database] };
  },
  readScript: [READ_SESSION, scriptFile(new URL('./read.sh', import.meta.url))].join('\n'),
  parse: parseMysql,
  targetFor({ engine, version }, { name }, login) {
    // The program named mariadb first appeared in 10.4.
    const isMysql = engine === 'mysql' || /^(?:5|10\.[0-3])\./u.test(version ?? '');
    return { mysql: name, ...login, client: isMysql ? 'mysql' : undefined };
  },
  stateCommand: (target, isInContainer) => [...clientOf(target), `--execute=${mysqlStateQuery(isInContainer)}`],
  prepareCommand: clientOf,
  prepare: (_, accounts) => accounts,
  configuration: {
    command: (target) => [...clientOf(target), '--force', '--binary-mode', '--default-character-set=utf8mb4'],
    configure: configureMysql,
    needsRestartCommand: (target) => [...clientOf(target), `--execute=${NEEDS_RESTART}`],
  },
  versions: {
    variables: ['MARIADB_VERSION', 'MYSQL_VERSION'],
    taggedImages: /^(?:mariadb|mysql)$/u,
    packages: /^(?:mariadb|mysql)-(?:community-)?server/u,
    seriesLength: () => 2,
    rejectsNewerDumps: false,
  },
  copy: {
    checkScript: [READ_SESSION, scriptFile(new URL('./check.sh', import.meta.url))].join('\n'),
    mainFiles: 'InnoDB system files',
    rate: (_, files) => (files.some((name) => name.endsWith('ibdata1')) ? 'worse' : null),
  },
  logins: MYSQL_LOGINS,
  packaged: PACKAGED_MYSQL,
  remote: {
    images: /(?:mariadb|mysql|percona)[\w-]*(?:[:@]|$)/u,
    exampleImage: 'mariadb:VERSION',
    passwordVariables: ['MARIADB_ROOT_PASSWORD', 'MYSQL_ROOT_PASSWORD'],
    inPod(live, image) {
      const client = image.includes('mariadb') ? 'mariadb' : 'mysql';
      return { mysql: live.mysql, user: 'root', client, owner: live.owner, password_from_env: true };
    },
    listenAdvice: 'Set bind-address, and restart it.',
    systemDatabase: 'mysql',
  },
};

export const mysql = {
  id: 'mysql',
  family: 'MySQL',
  formats: ['mysqldump', 'mydumper', 'mariabackup'],
  words: /^(?:mysql|mariadb|mydumper)/u,
  connect: connectMysql,
  load: intoMysql,
  describePutBack,
  measuring: MYSQL_MEASURING,
  loading: {
    loadsTwice: true,
    outline: 'mysql',
    optionFile: '.my.cnf',
    programOf: mysqlProgram,
    describeInput: (isAll) =>
      isAll
        ? { data: 'the whole dump', others: [ROLES_BY_HAND, COUNTS_BY_HAND] }
        : { data: 'the dump, with any USE statements removed,', others: [COUNTS_BY_HAND] },
    withoutOwner: "The application's database account will not be created.",
  },
  sql: { quotes: MYSQL_QUOTES, catalog: MYSQL_CATALOG },
  server,
} satisfies DatabaseEngine<DatabaseTarget<'mysql'>>;
