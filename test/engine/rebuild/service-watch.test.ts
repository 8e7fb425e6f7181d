import { expect, it } from 'vitest';
import { SnapshotManifest } from '../../../electron/contract/snapshot.ts';
import { missingService } from '../../../electron/engine/comparison/services/judge-state.ts';
import type { MeasuredService } from '../../../electron/engine/comparison/services/measured.ts';
import { judgeStart, judgeStopped } from '../../../electron/engine/rebuild/failed-services.ts';
import { watchHealthCommand } from '../../../electron/engine/rebuild/service-watch.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { sampleImage, sampleReading, sampleWorkload } from '../../support/snapshots.ts';
import { steppedClock } from '../../support/stepped-clock.ts';
import { startRemaining } from '../../../electron/engine/platforms/compose/rebuild/start-services.ts';
import type { RebuildContext } from '../../../electron/engine/rebuild/context.ts';
import { requestPage } from '../../../electron/engine/rebuild/request-page.ts';
import { waitForServer } from '../../../electron/engine/rebuild/database-servers.ts';
import { sampleRebuildContext, standInHost, problemOf } from '../../support/rebuild-context.ts';

const image = await sampleImage('desk:1');
const reading = await sampleReading({
  values: { workloads: { proxy: { command: ['--to', 'web:80'], environment: {} } } },
});
const manifest = SnapshotManifest.parse({
  ...reading.deployment,
  workloads: [
    sampleWorkload('proxy', image, {
      role: 'proxy',
      ports: [{ address: '', port: 80, inner_port: 80, protocol: 'tcp' }],
    }),
    sampleWorkload('db', image, { role: 'database' }),
    sampleWorkload('web', image),
    sampleWorkload('metrics', image),
  ],
  database_servers: [
    {
      id: 'db',
      engine: 'postgres',
      version: '15',
      administrator: 'desk',
      port: 5432,
      available_extensions: [],
      databases: [],
      accounts: [],
    },
  ],
  format: 1,
  system: 'desk',
  taken_at: '2026-01-01T00:00:00Z',
  files: [],
  secrets: [],
  commands: [],
  private_digest: image.id,
  settings_digest: image.id,
  sealed: { recipient: '', files: image.id, values: image.id },
  stored_images: [],
});

/** Stands in for a host on which one service has exited, and every check fails. */
function failingHost(exited: string, isLive = false, waiting: string[] = []) {
  const clock = steppedClock(0);
  const printed: string[] = [];
  const snapshot = { ...manifest, id: 'latest' };
  const services = manifest.workloads.map(({ name }): MeasuredService => ({
    ...missingService(name),
    state: name === exited ? 'exited' : waiting.includes(name) ? 'stopped' : 'running',
  }));
  const context = sampleRebuildContext({
    host: standInHost(() => ({ ok: false, error: 'No answer.' })),
    isLive,
    system: {
      system: 'desk',
      places: { server: 'laptop', db: { container: 'db', on: 'server' }, data: { postgres: 'desk', on: 'db' } },
    },
    settings: { compose: 'desk', on: 'server' },
    store: new SnapshotStore('/nonexistent'),
    snapshot: () => snapshot,
    open: async () => ({ ...reading, snapshot }),
    services: { list: async () => services, readLog: async (name) => [`Log of ${name}`] },
    print: (line) => void printed.push(line),
    clock: { ...clock, sleep: async (ms) => clock.suspend(ms) },
  });
  return { context, printed, seconds: () => clock.now() / 1000 };
}

const PAGE = { url: 'http://desk.test/', status: 200, contains: '', within: '5m' };
const waitForPage = (context: RebuildContext) => requestPage(context, PAGE, { address: '127.0.0.1:80', url: PAGE.url });
const waitForDatabase = (context: RebuildContext) => waitForServer(context, context.targets.place('data'));

it.each([
  ['proxy', waitForPage],
  ['web', waitForPage],
  ['db', waitForDatabase],
])('stops waiting when %s has exited, and shows its log', async (name, wait) => {
  const { context, printed, seconds } = failingHost(name);
  expect(await problemOf(wait(context))).toContain(`Service ${name}: Exited. Its log ends with: Log of ${name}`);
  expect(printed).toContain(`  Log of ${name}`);
  expect(seconds()).toBeLessThan(6);
});

it('gives up on a command that requests the port of an exited service', async () => {
  const { context } = failingHost('proxy');
  const watch = watchHealthCommand(context, { run: ['curl', 'http://localhost/'] });
  await context.clock.sleep(2_000);
  expect(await watch.isHopeless()).toBe(false);
  await context.clock.sleep(2_000);
  expect(await watch.isHopeless()).toBe(true);
});

it('gives a slow application its time although a side service has exited', async () => {
  const { context, printed, seconds } = failingHost('metrics');
  await problemOf(waitForPage(context));
  expect(seconds()).toBeGreaterThanOrEqual(300);
  expect(printed).toContain('  Log of web');
});

it('starts what waits for a failed side service, but not for a failed database', async () => {
  const names = ['proxy', 'db', 'web', 'metrics'];
  const { context } = failingHost('metrics', true, ['proxy', 'web']);
  const failure = await context.host.try(['false']);
  await judgeStart(context, failure, names);
  const commands: string[] = [];
  const host = standInHost((_input, argv) => String(commands.push(argv.join(' '))));
  await startRemaining({ ...context, host }, names);
  expect(commands).toEqual([expect.stringContaining('--pull=never proxy db web sh ')]);
  expect(await problemOf(judgeStart(failingHost('db', true, ['web']).context, failure, names))).toContain('Log of db');
});

it('lets a stopped side service fail a rehearsal without a baseline, but not a live recovery', async () => {
  expect(await problemOf(judgeStopped(failingHost('metrics').context, ['metrics']))).toContain('Log of metrics');
  expect(await problemOf(judgeStopped(failingHost('metrics', true).context, ['metrics']))).toBeUndefined();
});
