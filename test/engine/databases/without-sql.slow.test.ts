// @needs redis, conda
/** Runs the actions of Redis and MongoDB without staging, so that nothing but they protect the existing data. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { RestoredTarget } from '../../../electron/contract/check.ts';
import { stagedFile } from '../../../electron/engine/databases/core/load-target.ts';
import { applies, directTarget, fillArgs } from '../../../electron/engine/databases/load-commands.ts';
import { mongodb } from '../../../electron/engine/databases/mongodb/engine.ts';
import { planLoad } from '../../../electron/engine/databases/plan-load.ts';
import { redis } from '../../../electron/engine/databases/redis/engine.ts';
import { databaseOf } from '../../../electron/engine/databases/registry.ts';
import { readLocalProject } from '../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { BackupSamples } from '../../../electron/engine/snapshots/checks/data/backup-samples.ts';
import { judgeServerRestores } from '../../../electron/engine/snapshots/checks/judge-server-restores.ts';
import { compareMeasured, measureLocalDatabase } from '../../support/measure-databases.ts';
import { mongoArchive } from '../../support/mongo-dump.ts';
import { installMongoDb } from '../../support/mongodb.ts';
import { makeBench } from '../../support/probe.ts';
import { installPrograms, programFolder } from '../../support/conda-programs.ts';
import { isLongRun } from '../../support/property-seed.ts';
import { backUp, contentAges } from '../comparison/databases/dumps.ts';
import { execute, PASSWORD, type RunningDatabase, startMongoDb, startRedis } from './fixtures.ts';

type Reachable = Pick<RunningDatabase, 'target' | 'env'>;

let folder = '';
beforeEach(({ onTestFinished }) => {
  const own = mkdtempSync(join(tmpdir(), 'engine-'));
  folder = own;
  onTestFinished(() => rmSync(own, { recursive: true }));
});

function wrap({ target }: Reachable, argv: string[]): string[] {
  const behaviour = databaseOf(target).engine.connect(target, { parent: undefined, resolvePath: String });
  return [...behaviour.enter({ argv, env: {} }).argv];
}

function load(database: Reachable, dump: Buffer, { name = '*', form = 'archive' } = {}): void {
  const client = (argv: string[]): string[] => wrap(database, argv);
  const values: Record<string, string> = {
    form,
    target_occupied: 'false',
    new: 'new_1',
    kept: 'before_20260101_000000_1',
  };
  const into = databaseOf(database.target).engine.id;
  const target = {
    ...directTarget({ into, mode: 'replace', name }),
    isNewHost: true,
    hasOwnHost: true,
    client,
    withLogin: client,
  };
  for (const action of planLoad(target)) {
    if (!applies(action, values)) continue;
    // These dumps have no oplog.
    const readsDump = action.stdin !== undefined && !isDeepStrictEqual(action.stdin, stagedFile(target, 'oplog'));
    let passed = readsDump ? dump : Buffer.alloc(0);
    for (const argv of action.pipe ?? [action.run ?? []])
      passed = execute(fillArgs(argv, values), { ...database.env, TMPDIR: folder }, passed);
    for (const capture of Object.keys(action.capture ?? {})) values[capture] = passed.toString().trim();
  }
  expect(existsSync(join(folder, 'blackstart-dump-new_1'))).toBe(false);
}

/** Tests a backup in the test's folder, and returns what Backups says about its restore. */
async function judgeBackup(services: object, into: RestoredTarget, name: string, only?: string): Promise<string> {
  const file = join(folder, 'compose.yaml');
  writeFileSync(file, JSON.stringify({ services, volumes: { store: {} } }));
  const reading = await readLocalProject(
    { file, folder: '/srv/shop' },
    { compose: 'shop', on: 'host' },
    async () => [],
  );
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  const backup = { kind: 'backup', at: join(folder, name), only, level: 'restored' } as const;
  const restore = { system: 'shop', into, check: 'all', backup };
  const list = () => new BackupSamples().list(restore, undefined, bench.context());
  const findings = await judgeServerRestores(reading.deployment, { restores: [restore] }, list);
  return findings.map(({ outcome }) => outcome).join() || 'pass';
}

describe('Redis', { timeout: 600_000 }, () => {
  it('fails Backups if only dump.rdb is restored into the volume of a server with appendonly', async () => {
    const server = await startRedis(folder);
    server.add('lantern');
    server.dump();
    const pack = 'tar -cf part.tar dump.rdb; tar -cf all.tar dump.rdb appendonly*; tar -cf both.tar part.tar all.tar';
    execute(['sh', '-ec', `cd "$0"; ${pack}`, folder]);
    const db = { image: 'redis:7', command: 'redis-server --appendonly yes', volumes: ['store:/data'] };
    const judge = (name: string, only?: string) => judgeBackup({ db }, { kind: 'volume', name: 'store' }, name, only);
    expect(await judge('dump.rdb')).toBe('fail');
    expect(await judge('both.tar', 'part.tar/.')).toBe('fail');
    expect(await judge('both.tar', 'all.tar/.')).toBe('pass');
    expect(await judge('all.tar', '.')).toBe('pass');
  });

  it.each(['redis', 'valkey'])('%s with appendonly has the keys of a snapshot after a restart', async (product) => {
    const isValkey = product === 'valkey';
    const path = isValkey ? { PATH: await installPrograms('valkey-server=9.1') } : {};
    const server = await startRedis(
      folder,
      isValkey ? join(programFolder('valkey-server=9.1'), 'valkey-server') : undefined,
    );
    const database = { ...server, env: { ...server.env, ...path } };
    server.add('lantern');
    server.ask('set', 'session', '1', 'px', '300');
    const dump = server.dump();
    await expect.poll(() => server.ask('exists', 'session')).toBe('0\n');
    server.add('compass');
    expect(() => load(database, dump.subarray(0, -12))).toThrow('did not load the snapshot');
    expect(server.count()).toBe('2\n');
    load(database, dump);
    expect(server.ask('role')).toMatch(/^master/u);
    await server.restart();
    expect(server.ask('keys', '*')).toBe('lantern\n');
  });

  it.each(['config', 'slaveof'])('takes no snapshot as the backup of a server without %s', async (command) => {
    const { env } = await startRedis(folder, undefined, ['--rename-command', command, 'hidden']);
    const output = execute(['sh', '-c', redis.server.readScript], env).toString();
    expect(redis.server.parse('db', output)?.data).toEqual([]);
  });

  it('finds the password in the arguments, a shell line, a file or the configuration', async () => {
    const { env } = await startRedis(folder);
    writeFileSync(join(folder, 'secret'), PASSWORD);
    writeFileSync(join(folder, 'own.conf'), `# requirepass other\nrequirepass "${PASSWORD}"`);
    const read = (command: string) => {
      const own = { BLACKSTART_PORT: env.BLACKSTART_PORT, BLACKSTART_COMMAND: command, OWN: PASSWORD };
      return redis.server.parse('db', execute(['sh', '-c', redis.server.readScript], own).toString())?.server;
    };
    const commands = [
      `--requirepass\n${PASSWORD}`,
      '-c\nredis-server --requirepass "${OWN}"',
      `-c\nredis-server --requirepass "$(cat ${folder}/secret)"`,
      `${folder}/own.conf`,
    ];
    for (const command of commands) expect(read(command), command).toMatchObject({ persistence: 'log' });
    expect(() => read('--requirepass\nwrong')).toThrow('did not accept a login');
  });
});

describe('MongoDB', { timeout: 600_000 }, () => {
  it("finds a client's database in the dump of a server that was not queried", async () => {
    process.env['PATH'] = [(await installMongoDb()).tools, process.env['PATH']].join(':');
    writeFileSync(join(folder, 'all.archive'), mongoArchive({ 'shop.items': [{ name: 'lantern' }] }));
    const services = { db: { image: 'mongo:8' }, web: { image: 'web', environment: { URL: 'mongodb://db/shop' } } };
    expect(await judgeBackup(services, { kind: 'mongodb', name: 'db', all_databases: true }, 'all.archive')).toBe(
      'pass',
    );
  });

  it('leaves no log of the shell behind', () => {
    const standInShell = '#!/bin/sh\ntouch "$HOME/log" && echo "=$HOME/log"';
    writeFileSync(join(folder, 'mongosh'), standInShell, { mode: 0o755 });
    const env = { HOME: folder, PATH: `${folder}:${process.env['PATH']}` };
    const log = execute(['sh', '-c', mongodb.server.readScript], env).toString().trim();
    expect(log).toMatch(/\/log$/u);
    expect(existsSync(log)).toBe(false);
  });

  it('dates a dump by its documents', async () => {
    const server = await startMongoDb(folder);
    const local = { engine: 'mongodb', name: 'shop', env: server.env } as const;
    const insert = (length: number, oldestHours: number) =>
      server.ask(`db.visits.insertMany(Array.from({length: ${length}},
        (_, n) => ({createdAt: new Date(Date.now() - (${oldestHours} - n) * 36e5)})))`);
    insert(2500, 2572);
    const backup = await backUp(local, mongodb.formats[0], () => server.dump());
    insert(72, 72);
    expect(contentAges(compareMeasured(await measureLocalDatabase(local), backup))).toEqual([3]);
  });

  const shells = isLongRun ? ['mongo', 'mongosh'] : ['mongo'];

  it.each(shells)('%s initiates a replica set, replaces all databases and adds the users of a dump', async (shell) => {
    const [old, fresh] = await Promise.all([startMongoDb(folder, true, shell), startMongoDb(folder, false, shell)]);
    const { server } = mongodb;
    old.ask(
      'db.createRole({role: "clerk", privileges: [], roles: ["read"]}); db.createUser({user: "early", pwd: "one", roles: ["clerk"]})',
    );
    const reading = server.parse('localhost', execute(['sh', '-c', server.readScript], old.env).toString());
    if (reading === null) throw new Error('The server was not read.');
    old.ask('db.createUser({user: "late", pwd: "two", roles: []}); db.items.insertOne({})');
    expect(reading.server.version).toMatch(shell === 'mongosh' ? /^8\./u : /^4\./u);
    old.ask('db.visits.insertMany(Array.from({length: 3000}, () => ({})))');
    const [measured] = await measureLocalDatabase({ engine: 'mongodb', name: 'shop', env: old.env });
    const tables = measured?.kind === 'database' ? measured.tables : [];
    expect(Object.fromEntries(tables.map(({ name, rows }) => [name, rows?.estimate]))).toEqual({
      items: 1,
      visits: 3000,
    });
    expect(tables.map(({ existed }) => existed?.at(-1)?.share)).toEqual(expect.arrayContaining([1, 0.95]));
    old.ask('db.visits.drop()');

    expect(execute(wrap(fresh, server.stateCommand(fresh.target, true)), fresh.env).toString()).toBe('t\n');
    const statements = server.prepare(
      { ...reading.server, port: Number(fresh.env.BLACKSTART_PORT) },
      reading.accounts.sql,
    );
    // The old server requires a login, and already has the accounts.
    for (const database of [fresh, old])
      execute(wrap(database, server.prepareCommand(database.target)), database.env, statements);
    expect(fresh.ask('db.auth("early", "one") + db.getRole("clerk").role')).toBe('1clerk');

    fresh.ask('db.items.insertMany([{}, {}]); db.later.insertOne({}); db.getSiblingDB("other").items.insertOne({})');
    const truncated = old.dump().subarray(0, -30);
    for (const name of ['*', 'shop']) expect(() => load(fresh, truncated, { name })).toThrow(/archive/u);
    expect(fresh.count()).toBe('2');

    old.dump(['--gzip', `--out=${folder}/dump`]);
    load(fresh, execute(['tar', '-cC', `${folder}/dump`, '.']), { form: 'folder' });
    const counts = ['shop', 'other', 'before_20260101_000000_1_shop'].map(
      (name) => `db.getSiblingDB("${name}").items.count()`,
    );
    expect(fresh.ask(`[${counts.join()}, db.later.count(), db.auth("late", "two")].join()`)).toBe('1,1,2,0,1');
  });
});
