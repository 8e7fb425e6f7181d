import { expect, it } from 'vitest';
import { SnapshotManifest } from '../../../electron/contract/snapshot.ts';
import { missingService } from '../../../electron/engine/comparison/services/judge-state.ts';
import type { MeasuredService } from '../../../electron/engine/comparison/services/measured.ts';
import { startRemaining } from '../../../electron/engine/platforms/compose/rebuild/tasks.ts';
import { waitForDatabase } from '../../../electron/engine/rebuild/database-tasks.ts';
import { judgeStart, judgeStopped } from '../../../electron/engine/rebuild/failed-services.ts';
import { requestPage } from '../../../electron/engine/rebuild/health-tasks.ts';
import { watchHealthCommand } from '../../../electron/engine/rebuild/service-watch.ts';
import { nulSeparated, type TaskContext } from '../../../electron/engine/rebuild/task.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { sampleImage, sampleReading, sampleWorkload } from '../../support/snapshots.ts';
import { steppedClock } from '../../support/stepped-clock.ts';
import type { TaskArgs } from '../../../electron/engine/runbooks/system-file/rebuild/declared-tasks.ts';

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
function standInHost(exited: string, isLive = false, waiting: string[] = []) {
  const clock = steppedClock(0);
  const printed: string[] = [];
  const snapshot = { ...manifest, id: 'latest' };
  const services = manifest.workloads.map(({ name }): MeasuredService => ({
    ...missingService(name),
    state: name === exited ? 'exited' : waiting.includes(name) ? 'stopped' : 'running',
  }));
  const context: TaskContext<TaskArgs['health-request'] & TaskArgs['database-up']> = {
    args: { status: '200', contains: '', within: '5m', place: 'data' },
    values: { health_endpoint: '127.0.0.1:80' },
    defaults: {},
    isLive,
    system: { system: 'desk', places: { db: { container: 'db', on: 'server' }, data: { postgres: 'desk', on: 'db' } } },
    settings: { compose: 'desk', on: 'server' },
    hosts: null,
    records: null,
    store: new SnapshotStore('/nonexistent'),
    snapshot: () => snapshot,
    open: async () => ({ ...reading, snapshot }),
    run: async () => ({ ok: false, isStarted: true, hostKey: undefined, stdout: '', stderr: '', error: 'No answer.' }),
    findRestorePoint: async () => null,
    services: { list: async () => services, readLog: async (name) => [`Log of ${name}`] },
    print: (line) => void printed.push(line),
    env: {},
    runDir: '',
    clock: { ...clock, sleep: async (ms) => clock.suspend(ms) },
    signal: new AbortController().signal,
  };
  return { context, printed, seconds: () => clock.now() / 1000 };
}

it.each([
  ['proxy', requestPage],
  ['web', requestPage],
  ['db', waitForDatabase],
])('stops waiting when %s has exited, and shows its log', async (name, task) => {
  const { context, printed, seconds } = standInHost(name);
  expect((await task(context)).problem).toContain(`Service ${name}: Exited. Its log ends with: Log of ${name}`);
  expect(printed).toContain(`  Log of ${name}`);
  expect(seconds()).toBeLessThan(6);
});

it('gives up on a command that requests the port of an exited service', async () => {
  const { context } = standInHost('proxy');
  const watch = watchHealthCommand(context, { run: ['curl', 'http://localhost/'] });
  await context.clock.sleep(2_000);
  expect(await watch.isHopeless()).toBe(false);
  await context.clock.sleep(2_000);
  expect(await watch.isHopeless()).toBe(true);
});

it('gives a slow application its time although a side service has exited', async () => {
  const { context, printed, seconds } = standInHost('metrics');
  await requestPage(context);
  expect(seconds()).toBeGreaterThanOrEqual(300);
  expect(printed).toContain('  Log of web');
});

it('starts what waits for a failed side service, but not for a failed database', async () => {
  const names = ['proxy', 'db', 'web', 'metrics'];
  const { context } = standInHost('metrics', true, ['proxy', 'web']);
  const failure = await context.run();
  expect(await judgeStart(context, failure, names)).toEqual({});
  const inputs: unknown[] = [];
  const run: TaskContext['run'] = async (input) => {
    inputs.push(input);
    return { ...failure, ok: true };
  };
  await startRemaining({ ...context, run, values: { compose_started: names.join(' '), compose_all_started: 'true' } });
  expect(inputs).toEqual([]);
  await startRemaining({ ...context, run, values: { compose_started: names.join(' ') } });
  expect(inputs).toEqual([nulSeparated(['proxy', 'db', 'web'])]);
  expect((await judgeStart(standInHost('db', true, ['web']).context, failure, names)).problem).toContain('Log of db');
});

it('lets a stopped side service fail a rehearsal without a baseline, but not a live recovery', async () => {
  expect((await judgeStopped(standInHost('metrics').context, ['metrics'])).problem).toContain('Log of metrics');
  expect(await judgeStopped(standInHost('metrics', true).context, ['metrics'])).toEqual({});
});
