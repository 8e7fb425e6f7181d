/** A real database of each engine. Each has a table, a collection or keys for items. */
import { startVault } from '../../support/vault-server.ts';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import type { DatabaseId, DatabaseTarget } from '../../../electron/contract/databases.ts';
import { withFile } from '../../../electron/engine/base/files/file-access.ts';
import { startMariaDbSource } from '../../support/mariadb.ts';
import { installMongoDb, installMongosh } from '../../support/mongodb.ts';
import { startSource } from '../../support/postgres.ts';
import { makeBench } from '../../support/probe.ts';
import { freePort } from '../../support/ssh-host.ts';

export interface RunningDatabase {
  target: DatabaseTarget;
  /** The variables that its container would have. */
  env: Record<string, string>;
  add(item: string): unknown;
  count(): string | Promise<string>;
  dump(): Buffer;
}

interface Fixture {
  image?: string;
  unit?: string;
  /** The name of its data item on a server named db, and of the only table there. */
  item: string;
  /** Null if nothing can be counted without a login that only a person has. */
  table: string | null;
  start(folder: string): Promise<RunningDatabase>;
}

export const PASSWORD = "made-up 'pass' $word";
const PATH = process.env['PATH'] ?? '';
const TABLE = 'CREATE TABLE items(name text)';
const COUNT = 'SELECT count(*) FROM items';
const insert = (item: string): string => `INSERT INTO items VALUES ('${item}')`;

export function execute(
  [program = '', ...args]: readonly string[],
  env: object = {},
  input: Buffer | string = '',
): Buffer {
  return execFileSync(program, args, { env: { PATH, ...env }, input, stdio: 'pipe' });
}

/** Returns a function that kills the server. */
async function serve(
  folder: string,
  [program = '', ...args]: readonly string[],
  ready: RegExp,
): Promise<() => Promise<unknown>> {
  // A pipe would fill up while the test waits for a client.
  const log = join(folder, `${crypto.randomUUID()}.log`);
  const server = withFile(openSync(log, 'w'), (file) => spawn(program, args, { stdio: ['ignore', file, 'ignore'] }));
  const exited = once(server, 'exit');
  const kill = async (): Promise<void> => {
    server.kill('SIGKILL');
    await exited;
  };
  onTestFinished(kill);
  await vi.waitUntil(() => ready.test(readFileSync(log, 'utf8')), 60_000);
  return kill;
}

export async function startRedis(folder: string, program = 'redis-server', options: readonly string[] = []) {
  const port = String(await freePort());
  const command = [
    program,
    '--bind',
    '127.0.0.1',
    '--port',
    port,
    '--dir',
    folder,
    '--appendonly',
    'yes',
    '--requirepass',
    PASSWORD,
    ...options,
  ];
  const start = () => serve(folder, command, /ready to accept/iu);
  const kill = await start();
  const ask = (...args: string[]): string =>
    execute(['redis-cli', '-p', port, ...args], { REDISCLI_AUTH: PASSWORD }).toString();
  return {
    target: { redis: port },
    env: { BLACKSTART_PORT: port, REDIS_PASSWORD: PASSWORD },
    ask,
    restart: () => kill().then(start),
    add: (item: string) => ask('set', item, '1'),
    count: () => ask('dbsize'),
    dump() {
      ask('save');
      return readFileSync(join(folder, 'dump.rdb'));
    },
  };
}

export async function startMongoDb(folder: string, hasAuthentication = true, shell = 'mongo') {
  const { server: legacy, tools, path } = await installMongoDb();
  const server = shell === 'mongosh' ? tools : legacy;
  // The scripts under test prefer mongosh. The fixture keeps the old shell, which starts much faster.
  const shells = shell === 'mongosh' ? [await installMongosh()] : [];
  const port = String(await freePort());
  const data = join(folder, `mongodb-${port}`);
  mkdirSync(data);
  await serve(
    folder,
    [join(server, 'mongod'), '--port', port, '--dbpath', data, ...(hasAuthentication ? ['--auth'] : ['--replSet=rs0'])],
    /waiting for connections/iu,
  );
  const env = {
    PATH: [...shells, PATH, path].join(delimiter),
    HOME: folder,
    BLACKSTART_PORT: port,
    MONGODB_ROOT_PASSWORD: hasAuthentication ? PASSWORD : '',
  };
  const login = [
    '--port',
    port,
    ...(hasAuthentication ? ['-u', 'root', '-p', PASSWORD, '--authenticationDatabase=admin'] : []),
  ];
  if (hasAuthentication)
    execute(
      [
        'mongo',
        '--port',
        port,
        'admin',
        '--eval',
        `db.createUser({user: "root", pwd: "${PASSWORD}", roles: ["root"]})`,
      ],
      env,
    );
  const ask = (code: string): string =>
    execute(['mongo', '--quiet', ...login, 'shop', '--eval', code], env)
      .toString()
      .trim();
  return {
    target: { mongodb: `mongodb://127.0.0.1:${port}`, database: 'shop', password_from_env: true },
    env,
    ask,
    add: (item: string) => ask(`db.items.insertOne({name: "${item}"})`),
    count: () => ask('db.items.countDocuments({})'),
    dump: (options = ['--archive']) => execute(['mongodump', ...login, ...options], env),
  };
}

async function startVaultDatabase(folder: string): Promise<RunningDatabase> {
  const server = await startVault(folder);
  onTestFinished(() => server.stop());
  await server.post('sys/mounts/items', { type: 'kv' });
  writeFileSync(join(folder, '.vault-token'), server.env['VAULT_TOKEN'] ?? '');
  const list = (): string => server.ask('list', '-format=json', 'items');
  return {
    target: { vault: server.port },
    env: { PATH: server.env['PATH'] ?? '', HOME: folder, BLACKSTART_PORT: String(server.port) },
    add: (item) => server.post(`items/${item}`, { count: 1 }),
    count: async () => String((await vi.waitFor(list, 30_000)).match(/"\w+"/gu)?.length),
    dump: () => readFileSync(server.saveSnapshot(join(folder, 'vault.snap'))),
  };
}

export const FIXTURES: Record<DatabaseId, Fixture> = {
  postgres: {
    image: 'docker.io/library/postgres:17',
    unit: 'postgresql@17-main.service',
    item: 'ampora',
    table: 'items',
    async start() {
      const bench = makeBench();
      onTestFinished(() => bench.remove());
      const source = await startSource(bench, TABLE);
      const { server } = source;
      onTestFinished(() => server.stop());
      const { host, port, user, database } = server;
      return {
        target: { postgres: database, host, port, user },
        env: { PGHOST: host, BLACKSTART_PORT: String(port), POSTGRES_USER: user },
        add: (item) => server.query(insert(item)),
        count: () => execute(['psql', '-h', host, '-p', String(port), '-U', user, '-Atc', COUNT, database]).toString(),
        dump: () => source.dump(['-Fc']),
      };
    },
  },
  mysql: {
    image: 'mariadb:11',
    unit: 'mariadb.service',
    item: 'shop',
    table: 'items',
    async start(folder) {
      const server = await startMariaDbSource();
      onTestFinished(() => server.stop());
      server.sql(`CREATE DATABASE shop; USE shop; ${TABLE}`);
      const options = join(folder, '.my.cnf');
      writeFileSync(options, `[client]\nuser=root\nsocket=${server.socket}\n`);
      return {
        target: { mysql: 'shop', options },
        env: { HOME: folder },
        add: (item) => server.sql(`USE shop; ${insert(item)}`),
        count: () => server.sql(`USE shop; ${COUNT}`),
        dump: () => server.dump(['shop']),
      };
    },
  },
  sqlite: {
    item: 'shop.db',
    table: 'items',
    async start(folder) {
      const file = join(folder, 'shop.db');
      // The changes stay in the -wal file, as they do while an application runs.
      const ask = (sql: string): string =>
        execute(['sqlite3', file, '.output /dev/null', '.dbconfig no_ckpt_on_close on', '.output', sql]).toString();
      ask(`PRAGMA journal_mode=wal; ${TABLE}`);
      return {
        target: { sqlite: file },
        env: {},
        add: (item) => ask(insert(item)),
        count: () => ask(COUNT),
        dump() {
          ask(`.backup ${file}.copy`);
          return readFileSync(`${file}.copy`);
        },
      };
    },
  },
  redis: { image: 'valkey/valkey:8', unit: 'redis-server.service', item: 'db', table: 'db0', start: startRedis },
  vault: { image: 'hashicorp/vault:2.0', unit: 'vault.service', item: 'db', table: null, start: startVaultDatabase },
  mongodb: { image: 'bitnami/mongodb:7.0', unit: 'mongod.service', item: 'shop', table: 'items', start: startMongoDb },
};
