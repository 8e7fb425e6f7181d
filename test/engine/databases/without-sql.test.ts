// @needs redis, conda
/** Runs the actions of Redis and MongoDB without staging, so that nothing but they protect the existing data. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { applies, directTarget, fillArgs } from '../../../electron/engine/backups/commands/load-commands.ts';
import { mongodb } from '../../../electron/engine/databases/mongodb/engine.ts';
import { planLoad } from '../../../electron/engine/databases/plan-load.ts';
import { redis } from '../../../electron/engine/databases/redis/engine.ts';
import { databaseOf } from '../../../electron/engine/databases/registry.ts';
import { installPrograms, programFolder } from '../../support/conda-programs.ts';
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
  const target = { ...directTarget({ into, mode: 'replace', name }), isNewHost: true, client, withLogin: client };
  for (const action of planLoad(target)) {
    if (!applies(action, values)) continue;
    let passed = action.stdin === undefined ? Buffer.alloc(0) : dump;
    for (const argv of action.pipe ?? [action.run ?? []])
      passed = execute(fillArgs(argv, values), database.env, passed);
    for (const capture of Object.keys(action.capture ?? {})) values[capture] = passed.toString().trim();
  }
}

describe('Redis', { timeout: 600_000 }, () => {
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
  it('leaves no log of the shell behind', () => {
    const standInShell = '#!/bin/sh\ntouch "$HOME/log" && echo "=$HOME/log"';
    writeFileSync(join(folder, 'mongosh'), standInShell, { mode: 0o755 });
    const env = { HOME: folder, PATH: `${folder}:${process.env['PATH']}` };
    const log = execute(['sh', '-c', mongodb.server.readScript], env).toString().trim();
    expect(log).toMatch(/\/log$/u);
    expect(existsSync(log)).toBe(false);
  });

  it('initiates a replica set, and replaces all databases and adds the users of a dump', async () => {
    const [old, fresh] = await Promise.all([startMongoDb(folder), startMongoDb(folder, false)]);
    const { server } = mongodb;
    old.ask(
      'db.createRole({role: "clerk", privileges: [], roles: ["read"]}); db.createUser({user: "early", pwd: "one", roles: ["clerk"]})',
    );
    const reading = server.parse('localhost', execute(['sh', '-c', server.readScript], old.env).toString());
    if (reading === null) throw new Error('The server was not read.');
    old.ask('db.createUser({user: "late", pwd: "two", roles: []}); db.items.insertOne({})');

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
