// @needs hosts
/** Tests a release's read-only SSH keys, snapshots, answers files and interrupted rebuild on real hosts. */
import { hash } from 'node:crypto';
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { BaselineStore } from '../../electron/engine/comparison/store.ts';
import { takeLock } from '../../scripts/lock.mjs';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host, HostOptions } from '../support/hosts/host.ts';
import { isLongRun } from '../support/property-seed.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import {
  allowOnlyReadOnlyKeys,
  deployBoard,
  installJob,
  installLedger,
  installPantry,
  jobSettingsOf,
  NOTICE,
  routeRecordedAddresses,
  sessionSecretOf,
  startRecordedHost,
} from './production-hosts.ts';
import { readSnapshotContents } from './snapshot-contents.ts';
import {
  readAccess,
  RELEASES_WITH_CURRENT_KEYS,
  inSystems,
  JOBS,
  RecordedSystems,
  SYSTEMS_HOME,
  SYSTEMS_LOCK,
  systemsLaptop,
} from './systems-home.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';

const DOCKER = { engine: 'docker' } as const;
/** The version of `board` in the latest recorded snapshot, and one that no snapshot has. */
const RECORDED_VERSION = 2;
const NEW_VERSION = 3;
const Run = z.object({ run: z.object({ steps: z.array(z.object({ id: z.string(), state: z.string() })) }) });

let lab: HostLab;
const good = (...argv: string[]): Promise<string> => systemsLaptop(lab.env).good(...argv);
const read = (name: string): string => readFileSync(inSystems(name), 'utf8');

async function startHost(name: 'board' | 'ledger' | 'pantry' | 'spare', options: HostOptions): Promise<Host> {
  const host = await startRecordedHost(lab, name, options);
  onTestFinished(() => host.destroy());
  return host;
}

/** Returns the state of each step. The recorded backup and snapshot are old by now, so starting needs a reason. */
async function rebuildOn({ url }: Host, answers: string, system = 'board'): Promise<Record<string, string>> {
  const start = ['--incident-start', 'now', '--operator', 'kim-lee', '--proceed-not-ready', 'No newer backup exists'];
  const printed = await good('recover', system, '--to', url, ...start, '--answers', answers, '--json');
  return Object.fromEntries(Run.parse(JSON.parse(printed)).run.steps.map(({ id, state }) => [id, state]));
}

async function expectRebuilt(host: Host): Promise<void> {
  expect(await host.run('curl --fail --silent http://127.0.0.1:8080/')).toBe(`${NOTICE}\n`);
  const variables = await host.run('docker exec board-web-1 env');
  expect(variables).toContain(`SESSION_SECRET=${sessionSecretOf(RECORDED_VERSION)}\n`);
  expect(variables).toContain(`VERSION=${RECORDED_VERSION}\n`);
  expect(await host.run('stat -c %a /srv/board/.env')).toBe('600\n');
  expect(await host.run('docker ps --format {{.Names}}')).toBe('board-web-1\n'); // The worker stays paused.
  await good('audit-log', 'verify');
}

beforeAll(() => takeLock(SYSTEMS_LOCK), 0);
beforeAll(async () => {
  lab = await startHostLab();
  await routeRecordedAddresses(lab);
});
afterAll(() => lab.close());

describe.each(releasesWith('systems.json'))('release %s', { timeout: FIRST_START_MS }, (release) => {
  const { snapshots, baselines } = RecordedSystems.parse(readRecorded(release, 'systems.json'));
  /** The releases have the same two answers files, so each rebuilds with only one of them, except in the long run. */
  const isOldest = release === '56d4f55';
  const hasCurrentKeys = RELEASES_WITH_CURRENT_KEYS.includes(release);

  beforeEach(() => unpackHome(release, 'systems', SYSTEMS_HOME));
  afterAll(() => rmSync(SYSTEMS_HOME, { recursive: true, force: true }));

  /** Refreshes a system of the new version through its released key and script, without a gap. */
  async function refresh(host: Host, system: string): Promise<{ refreshed: unknown; snapshot: unknown }> {
    await allowOnlyReadOnlyKeys(host, [readAccess(system)]);
    const refreshed: unknown = JSON.parse(await good('system', 'refresh', system, '--skip-checks', '--json'));
    expect(refreshed).toMatchObject({ systems: [{ outcome: 'stored' }] });
    expect(refreshed).not.toHaveProperty('systems.0.baseline_error');
    const snapshot = (await readSnapshotContents(inSystems('data'), system, read('key.txt'))).at(-1);
    expect(snapshot).toMatchObject({ problems: [], manifest: { gaps: [] } });
    return { refreshed, snapshot };
  }

  it.runIf(!hasCurrentKeys)(
    'its key is too old, and a refresh, the nightly run and the status say what to run',
    async () => {
      const host = await startHost('board', DOCKER);
      await deployBoard(host, NEW_VERSION);
      const ownKeys = await host.run('cat /root/.ssh/authorized_keys');
      await allowOnlyReadOnlyKeys(host, [readAccess('board')]);
      const { call } = systemsLaptop(lab.env);
      const before = new SnapshotCatalog(inSystems('data')).ids('board');
      for (const argv of [
        ['system', 'refresh', 'board', '--skip-checks'],
        ['prove', '--all'],
        ['status', 'board'],
      ]) {
        const { status, stdout } = await call(...argv, '--json');
        expect(stdout, argv.join(' ')).toMatch(/is too old[^"]*blackstart system access board --install/u);
        if (argv[0] !== 'status') expect(status).toBe(1);
      }
      expect(new SnapshotCatalog(inSystems('data')).ids('board')).toEqual(before);
      await host.run('cat >>/root/.ssh/authorized_keys', { input: ownKeys });
      await good('system', 'access', 'board', '--install', '--by', 'Kim Lee');
      expect(JSON.parse(await good('system', 'refresh', 'board', '--skip-checks', '--json'))).toMatchObject({
        systems: [{ outcome: 'stored' }],
      });
    },
  );

  it.runIf(hasCurrentKeys).each([
    { system: 'board', options: DOCKER, install: deployBoard, databases: [] },
    {
      system: 'ledger',
      options: { systemd: true },
      install: installLedger,
      databases: [{ databases: [{ name: 'ledger' }] }],
    },
  ] as const)(
    '$system is refreshed through the script that it installed',
    async ({ system, options, install, databases }) => {
      const host = await startHost(system, options);
      await install(host, NEW_VERSION);
      const { refreshed, snapshot } = await refresh(host, system);
      const changes = expect.arrayContaining([expect.objectContaining({ what: 'image' })]);
      expect(refreshed).toMatchObject({ systems: [{ changes }] });
      expect(snapshot).toMatchObject({
        manifest: { database_servers: databases },
        values: { secrets: { SESSION_SECRET: { value: sessionSecretOf(NEW_VERSION) } } },
      });
      const baseline = new BaselineStore(inSystems('data')).latest(system);
      expect(snapshot).toHaveProperty('manifest.id', baseline?.snapshot);
      expect(JSON.stringify(baseline?.measurement)).not.toContain('"unmeasured"');
      expect(baseline?.measurement.services[0]).toMatchObject({ state: 'running' });
    },
  );

  it.runIf(JOBS in snapshots)('its host jobs are rehearsed', async () => {
    await good('rehearse', JOBS, '--by', 'Kim Lee');
  });

  it.runIf(hasCurrentKeys)('its host jobs are refreshed through the script that it installed', async () => {
    const host = await startHost('board', {});
    await installJob(host, NEW_VERSION);
    const { snapshot } = await refresh(host, JOBS);
    const settings = expect.objectContaining({ sha256: hash('sha256', jobSettingsOf(NEW_VERSION)) });
    expect(snapshot).toHaveProperty('files', expect.arrayContaining([settings]));
  });

  it.runIf(hasCurrentKeys)('its server system is refreshed through the script that it installed', async () => {
    const host = await startHost('pantry', { systemd: 'bare' });
    await installPantry(host, NEW_VERSION);
    const { snapshot } = await refresh(host, 'pantry');
    const settings = expect.objectContaining({ sha256: hash('sha256', jobSettingsOf(NEW_VERSION)) });
    expect(snapshot).toHaveProperty('files', expect.arrayContaining([settings]));
  });

  it.runIf('pantry' in snapshots)('its server system is rebuilt on a bare host', async () => {
    const bare = await startHost('spare', { systemd: 'bare' });
    await rebuildOn(bare, 'answers/confirmed.yaml', 'pantry');
    expect(await bare.run('curl --fail --silent http://127.0.0.1:8080/')).toBe(`${NOTICE}\n`);
    expect(await bare.run('id -u cook; dpkg-query -W recipes; cat /usr/share/made-up/recipes /etc/pantry.env')).toBe(
      `1600\nrecipes\t1\nrecipes 1\nSESSION_SECRET=${sessionSecretOf(1)}\n`,
    );
    expect(await bare.run('cat /etc/cron.d/save-notices')).toMatch(/^#blackstart-paused:/mu);
  });

  it.runIf(isLongRun || !isOldest)('its confirmations rebuild the Compose system on an empty host', async () => {
    const empty = await startHost('spare', DOCKER);
    const steps = await rebuildOn(empty, 'answers/confirmed.yaml');
    expect(steps).toMatchObject({ review: 'succeeded', fence: 'succeeded', cutover: 'succeeded' });
    if ('board' in baselines) {
      const rows = expect.arrayContaining([expect.objectContaining({ part: 'files', result: 'matches' })]);
      const rebuild = { subject: 'live', rows };
      expect(JSON.parse(await good('system', 'comparison', 'board', '--json'))).toMatchObject({
        differences: [],
        comparisons: { rebuild },
      });
    }
    await expectRebuilt(empty);
  });

  it.runIf(isLongRun || isOldest)('its override rebuilds it although the old site still answers', async () => {
    const [old, empty] = await Promise.all([startHost('board', DOCKER), startHost('spare', DOCKER)]);
    await deployBoard(old, RECORDED_VERSION);
    expect(await rebuildOn(empty, 'answers/overridden.yaml')).toMatchObject({ 'check-old-site': 'overridden' });
    await expectRebuilt(empty);
  });

  it('a rebuild that it left waiting for the fence is aborted, and started again on the same host', async () => {
    const empty = await startHost('spare', DOCKER);
    rmSync(inSystems('data'), { recursive: true });
    renameSync(inSystems('data-interrupted'), inSystems('data'));
    await good('abort', 'last', '--reason', 'Blackstart was upgraded', '--by', 'Kim Lee');
    await rebuildOn(empty, 'answers/overridden.yaml');
    await expectRebuilt(empty);
  });
});
