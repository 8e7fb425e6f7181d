/** What counts as a backup of a database whose files are in a volume. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RestoredTarget } from '../../../electron/contract/check.ts';
import { planRebuild } from '../../../electron/engine/features/system-plan/plan-rebuild.ts';
import { readLocalProject } from '../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { restoredTargetOf } from '../../../electron/engine/runbooks/system-file/rebuild/data-of-target.ts';
import { judgeContents } from '../../../electron/engine/snapshots/checks/judge-contents.ts';
import { findUncovered } from '../../../electron/engine/snapshots/checks/judge-coverage.ts';
import type { BackupListing } from '../../../electron/engine/snapshots/checks/data/backup-samples.ts';
import { judgeServerRestores } from '../../../electron/engine/snapshots/checks/judge-server-restores.ts';
import type { Reading } from '../../../electron/engine/snapshots/store/source.ts';
import { liveDeployment, readWith } from '../platforms/kubernetes/read/captured-namespace.ts';

const VOLUME: RestoredTarget = { kind: 'volume', name: 'store' };
const SQLITE = { image: 'notes', environment: { DB: 'sqlite:////data/notes.db' }, volumes: ['store:/data'] };
const REDIS = { image: 'redis:7', volumes: ['store:/data'] };

function read(app: object, others: object = {}): Promise<Reading> {
  const folder = mkdtempSync(join(tmpdir(), 'coverage-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'compose.yaml');
  writeFileSync(file, JSON.stringify({ services: { app, ...others }, volumes: { store: {} } }));
  return readLocalProject({ file, folder: '/srv/shop' }, { compose: 'shop', on: 'server' }, async () => []);
}

const uncovered = ({ deployment }: Reading, targets: RestoredTarget[] = [], excluded: string[] = []): string[] =>
  findUncovered(deployment, targets, excluded).map(({ id }) => id);

describe.each([
  { service: SQLITE, items: ['volume:store', 'database:store/notes.db'] },
  { service: REDIS, items: ['database:app/app'] },
  { service: { image: 'mongo:8', volumes: ['store:/data/db'] }, items: ['database:app/app'] },
])('$service.image', ({ service, items }) => {
  it('needs a backup, and the planned restores cover it, with a folder before its database', async () => {
    const reading = await read(service);
    expect(uncovered(reading)).toEqual(items);
    const restores = items.toReversed().map((item) => ({ item, backup: 'any' }));
    const plan = planRebuild({ deployment: reading.deployment, host: 'server', restores, hasHealthCheck: false });
    expect(Object.keys(plan.placeOfItem)).toEqual(items);
    const targets = Object.values(plan.placeOfItem).flatMap((name) => restoredTargetOf(plan, name) ?? []);
    expect(uncovered(reading, targets)).toEqual([]);
  });

  it('keeps the verdict of a system that restores or excludes its volume', async () => {
    const reading = await read(service);
    expect(uncovered(reading, [VOLUME])).toEqual([]);
    expect(uncovered(reading, [], ['volume:store'])).toEqual([]);
  });
});

it.each([{ volumes: [] }, { volumes: ['/data'] }, { command: ['redis-server', '--save', ''] }])(
  'needs no backup of Redis with %j',
  async (settings) => {
    expect(uncovered(await read({ ...REDIS, ...settings }))).toEqual([]);
  },
);

it('finds MongoDB in a cluster', async () => {
  const { reading } = await readWith(liveDeployment('chat', { image: 'mongo:8' }));
  expect(uncovered(reading)).toContain('database:deployment/chat/chat');
});

it.each([
  [['logo.png', 'notes.db'], []],
  [['logo.png'], ['fail']],
  [['logo.png', 'old/notes.db'], ['fail']],
])('judges a backup of the volume around a SQLite file that has %j', async (paths, outcomes) => {
  const { deployment } = await read(SQLITE);
  const restores = [
    { into: VOLUME, check: 'files', backup: { kind: 'backup', at: 'x', only: '.', level: 'restored' } } as const,
  ];
  const findings = await judgeContents(deployment, { restores }, async () => ({
    databases: [],
    trees: [{ top: '', paths }],
  }));
  expect(findings.map(({ outcome }) => outcome)).toEqual(outcomes);
});

async function judge(
  { deployment }: Reading,
  into: RestoredTarget,
  listing: Partial<BackupListing> = {},
  { only = '.', excluded = [] }: { only?: string; excluded?: string[] } = {},
): Promise<string> {
  const restores = [{ into, check: 'all', backup: { kind: 'backup', at: 'x', only, level: 'restored' } } as const];
  const list = async (): Promise<BackupListing> => ({ databases: [], trees: [], ...listing });
  const findings = await judgeServerRestores(deployment, { restores, excluded }, list);
  return findings.map(({ outcome }) => outcome).join() || 'pass';
}

describe('Redis', () => {
  const SERVER: RestoredTarget = { kind: 'redis', name: 'app', server: 'app', all_databases: true };
  const readRedis = (options: string, volumes = REDIS.volumes, others = {}): Promise<Reading> =>
    read({ ...REDIS, volumes, command: ['redis-server', ...options.split(' ')] }, others);

  it.each([
    ['--appendonly yes', ['store/dump.rdb', 'other/appendonly.aof'], 'fail'],
    ['--appendonly yes', ['store/appendonlydir/appendonly.aof.1.incr.aof'], 'pass'],
    ['--appendonly yes', [], 'unknown'],
    ['/etc/redis.conf', ['store/dump.rdb'], 'unknown'],
    ['/etc/redis.conf --appendonly no', ['store/dump.rdb'], 'pass'],
  ])('with %s, restored from the files %j: %s', async (options, paths, outcome) => {
    for (const others of [{}, { web: { image: 'web', volumes: ['store:/shared'] } }]) {
      const reading = await readRedis(options, REDIS.volumes, others);
      expect(await judge(reading, VOLUME, { trees: [{ top: '', paths }] }, { only: 'store' })).toBe(outcome);
    }
  });

  it.each(['', ' --rename-command CONFIG hidden'])(
    'needs a backup with --appendonly yes%s and no volume',
    async (more) => {
      const reading = await readRedis(`--appendonly yes${more}`, []);
      expect(uncovered(reading)).toEqual(['database:app/app']);
      expect(uncovered(reading, [], ['database:app/app'])).toEqual([]);
    },
  );

  it.each([
    ['--port 0 --tls-port 6379', 'volume:store', 'fail'],
    ['--rename-command CONFIG hidden --rename-command KEYS other', 'volume:store', 'fail'],
    ['--cluster-enabled yes', 'volume:store', 'fail'],
    ['--tls-port 6380 --rename-command FLUSHALL hidden --requirepass made-up', 'database:app/app', 'pass'],
  ])('with %s needs a backup of %s', async (options, item, outcomeOfDump) => {
    const reading = await readRedis(options);
    expect(uncovered(reading)).toEqual([item]);
    expect(await judge(reading, SERVER)).toBe(outcomeOfDump);
  });

  it("needs a target with the password that is only in a pod's arguments", async () => {
    const { reading } = await readWith(liveDeployment('kv', { image: 'redis:7', args: ['--requirepass', 'made-up'] }));
    const judgeTarget = (login: object): Promise<string> =>
      judge(reading, restoredTargetOf({ places: { kv: { redis: 6379, ...login } } }, 'kv') ?? VOLUME);
    expect(await judgeTarget({})).toBe('fail');
    expect(await judgeTarget({ password: 'kv-password' })).toBe('pass');
  });
});

describe('a MongoDB server that was not queried', () => {
  const SERVER: RestoredTarget = { kind: 'mongodb', name: 'app', server: 'app', all_databases: true };
  const CLIENT = { URL: 'mongodb://app/chat', OPLOG: 'mongodb://app/local', MONGO_HOST: 'app', MONGO_DBNAME: 'stats' };

  it.each([
    [CLIENT, ['chat', 'stats'], [], 'pass'],
    [CLIENT, ['stats'], [], 'fail'],
    [CLIENT, ['chat'], [], 'fail'],
    [CLIENT, ['chat'], ['database:app/stats'], 'pass'],
    [{}, ['admin', 'config'], [], 'fail'],
    [{}, ['admin', 'chat'], [], 'pass'],
  ])(
    'with the client %j, a dump of %j and the exclusions %j: %s',
    async (environment, databases, excluded, outcome) => {
      const reading = await read(
        { image: 'mongo:8', volumes: ['store:/data/db'] },
        { web: { image: 'web', environment } },
      );
      expect(await judge(reading, SERVER, { dumps: [{ part: '', databases }] }, { excluded })).toBe(outcome);
    },
  );
});
