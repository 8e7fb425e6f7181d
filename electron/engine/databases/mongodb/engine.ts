/** MongoDB, alone or as a replica set with one member. */
import { type DatabaseTarget, EVERY_DATABASE } from '../../../contract/databases.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { ServerEngine } from '../server-engine.ts';
import { factsIn } from '../core/database-reading.ts';
import { summarizeRestore, SYSTEM_DATABASES } from './clients.ts';
import { describePutBack, intoMongoDb } from './load.ts';
import { connectMongoDb, READ_SESSION, mongoScript } from './connect.ts';
import { MONGODB_MEASURING } from './measuring.ts';
import { parseMongoDb } from './parse.ts';
import { PRINT_STATE, PREPARE, prepareMongoDb } from './prepare.ts';

const server: ServerEngine<DatabaseTarget<'mongodb'>> = {
  detect: {
    images: /^mongo(?:db(?:-community-server)?)?$/u,
    dataPaths: /^\/(?:data\/db|bitnami\/mongodb)\/?$/u,
    databaseVariable: 'MONGO_INITDB_DATABASE',
    serverPrograms: /^mongod$/u,
    clientPrograms: /^mongo(?:dump|restore|sh)$/u,
    units: /^mongodb?$/u,
    clientSettings: /mongo|\b27017\b/iu,
    variablePrefixes: ['MONGODB'],
  },
  administrator: '',
  systemDatabases: SYSTEM_DATABASES,
  productOf: () => 'mongodb',
  // An image creates no database, because one exists as soon as a client writes to it.
  expect: ({ command }) => ({ databases: [], facts: factsIn(command, 'dbpath') }),
  readScript: [READ_SESSION, scriptFile(new URL('./read.sh', import.meta.url))].join('\n'),
  needsCommand: true,
  parse: parseMongoDb,
  targetFor: ({ port }, { name, is_whole_server }, { password_from_env }) => ({
    mongodb: `mongodb://127.0.0.1:${port}`,
    database: is_whole_server === true ? EVERY_DATABASE : name,
    password_from_env,
  }),
  stateCommand: (_, isInContainer) => mongoScript(PRINT_STATE, String(isInContainer)),
  prepareCommand: () => mongoScript(PREPARE, '-'),
  prepare: prepareMongoDb,
  versions: {
    variables: ['MONGO_VERSION', 'APP_VERSION'],
    taggedImages: /^mongo(?:db(?:-community-server)?)?$/u,
    packages: /^mongodb(?:-org)?-server$/u,
    seriesLength: () => 2,
    rejectsNewerDumps: false,
  },
  directory: {
    paths: /^\/(?:data\/db|bitnami(?:\/mongodb)?|var\/lib\/mongo(?:db)?)\/?$/u,
  },
  copy: {
    checkScript: [READ_SESSION, scriptFile(new URL('./check.sh', import.meta.url))].join('\n'),
    mainFiles: 'WiredTiger files',
    // A copy is only consistent if the server was stopped or locked.
    rate: (_, files) => (files.some((name) => name.endsWith('WiredTiger.wt')) ? 'worse' : null),
  },
};

export const mongodb = {
  id: 'mongodb',
  family: 'MongoDB',
  formats: ['mongodump'],
  words: /^mongo/u,
  connect: connectMongoDb,
  load: intoMongoDb,
  describePutBack,
  measuring: MONGODB_MEASURING,
  loading: {
    loadsTwice: true,
    onlyAdds: ({ database }) => database === undefined,
    describeInput: () => ({
      data: "the archive, or a tar archive of the dump folder's contents,",
      others: [
        'In the file "collections", write one DATABASE COLLECTION line per collection.',
        'Use the oplog of the dump as "oplog.bson", or an empty file if it has none.',
      ],
    }),
    summarize: summarizeRestore,
  },
  splitTableName(counted) {
    const [database = '', ...rest] = counted.split('.');
    return { database, table: rest.join('.') };
  },
  server,
} satisfies DatabaseEngine<DatabaseTarget<'mongodb'>>;
