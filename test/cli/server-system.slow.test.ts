// @needs age
/** Tests the status, settings, key consent and kit of a stored server. Nothing connects to a host. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import type { Snapshot } from '../../electron/contract/snapshot.ts';
import { StorageView } from '../../electron/contract/storage-view.ts';
import { listWithoutAccess } from '../../electron/engine/features/nightly/view-nightly.ts';
import { listStoredLayers } from '../../electron/engine/snapshots/store/layer-images.ts';
import { removeSnapshots } from '../../electron/engine/snapshots/store/retention.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { addSampleProject, addSampleServer, sampleServer, SERVER_FILES, SHADOW } from '../support/sample-server.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_KEY, storeSnapshot } from '../support/snapshots.ts';
import { openFolder } from '../support/till.ts';
import { Finding } from '../../electron/contract/findings.ts';
import { judgeServer } from '../../electron/engine/platforms/server/rebuild/inspect-server.ts';
import { HostFacts } from '../../electron/engine/rebuild/host-facts.ts';
import { KIT_PATHS } from '../../electron/engine/runbooks/kit/kit-layout.ts';

useCheapScryptStandIn();

const IDENTITY = SERVER_FILES['/var/lib/vpn/identity'];
const first = bareLaptop();
const kit = join(first.folder, 'kit');
const keyFile = first.write('key', SAMPLE_KEY);
const TRUST = ['--trust', join(kit, 'signer.vkey')];
let snapshot: Snapshot;

const layersIn = (folder: string) => listStoredLayers(new SnapshotStore(folder).images, snapshot);

beforeAll(async () => {
  snapshot = await addSampleServer(first);
  await first.run('credentials', 'set', 'blackstart/snapshot-key', '--value-file', keyFile);
  await pack(first, kit);
}, 120_000);
afterAll(() => first.remove());

it('prints where everything comes back from, and does not call an untested backup good', async () => {
  const checked = await first.run(
    'ready',
    'office-rebuild',
    '--only',
    'snapshot-backups',
    '--only',
    'snapshot-images',
    '--json',
  );
  expect(checked.stdout).toContain('2 packages and the settings verified');
  const { stdout } = await first.run('status', 'office');
  expect(stdout).toMatch(/lose 2.1 GB of the 61.2 GB on this server.\n +In no backup +2.1 GB +\/srv\/scans\n/u);
  expect(stdout).toContain('A new server: Debian 12 on amd64');
  const { storage } = z.object({ storage: StorageView }).parse((await first.run('status', 'office', '--json')).json());
  expect(storage.rows[1]).toMatchObject({ group: 'unverified', bytes: 38.2e9, detail: '/home and database wiki' });
  expect(storage.findings).toHaveLength(2);
});

it('takes /home as a data folder, but not /etc', async () => {
  const set = (paths: string) => first.run('system', 'set', 'office', '--data', paths);
  expect(await set('/home,/var/www')).toMatchObject({ status: 0 });
  expect((await set('/etc')).stderr).toContain('cannot be a data folder');
});

it.each([
  ['debian 12 amd64', false, undefined],
  ['debian 13 amd64', true, 'warn'],
  ['debian 13 amd64', false, 'fail'],
])('judges a target with %s (containers come back: %s)', (release, hasTenants, outcome) => {
  const facts = new HostFacts(`uid 0\nsystemd 240\nrelease ${release}\n`);
  const store = new SnapshotStore(first.data);
  const settings = { server: 'all', on: 'server' } as const;
  const { findings } = judgeServer({ snapshot, settings, store, facts, hasTenants, isLive: true });
  expect(findings.find(({ is_jobs_only }) => is_jobs_only)?.outcome).toBe(outcome);
});

it.each([KIT_PATHS.readme, KIT_PATHS.plan])('names the server to order in %s', (path) => {
  expect(readFileSync(join(kit, path), 'utf8')).toMatch(/replaces \S+ needs Debian 12 on amd64, at least 1.1 kB/u);
});

it('installs no key that reads every file without consent', async () => {
  const { status, stdout, stderr } = await first.run('system', 'access', '--all', '--install');
  expect(status).toBe(1);
  expect(stderr).toContain('can read every file');
  expect(stdout).toContain('system access office --install --yes');
  expect(listWithoutAccess(openFolder(first))).toMatchObject({ without_key: [], without_server_key: ['office'] });
});

it('carries every layer to a second laptop, whose retention keeps the shared ones', async () => {
  expect([IDENTITY, SHADOW.trim()].flatMap((secret) => filesWith(kit, secret))).toEqual([]);
  const second = freshLaptop();
  expect(await second.run('kit', 'setup', kit, ...TRUST)).toMatchObject({ status: 0 });
  expect(await second.run('kit', 'open', '--secret-file', keyFile)).toMatchObject({ status: 0 });
  const store = new SnapshotStore(second.data);
  expect(await store.images.verify(snapshot)).toEqual([]);
  const layers = layersIn(second.data);
  const { decrypt = expect.fail() } = await store.open(snapshot, SAMPLE_KEY);
  expect(await text(await decrypt([readFileSync(layers.at(-1)?.path ?? '')]))).toContain(IDENTITY);

  const updated = sampleServer({ ...SERVER_FILES, '/usr/sbin/nginx': 'a newer web server' });
  const later = await storeSnapshot(second.data, updated, { system: 'office', now: Date.now() + 60_000 });
  removeSnapshots(store, 'office', [snapshot.id]);
  expect(await store.images.verify(later)).toEqual([]);
  expect(layers.filter(({ path }) => !existsSync(path)).map(({ name }) => name)).toEqual(['nginx']);
});

it('reports a layer that the kit or the laptop has lost', async () => {
  expect(await first.run('kit', 'verify', kit, ...TRUST)).toMatchObject({ status: 0 });
  for (const folder of [kit, first.data]) rmSync(layersIn(folder).at(-1)?.path ?? '');
  expect(await first.run('kit', 'verify', kit, ...TRUST)).toMatchObject({ status: 1 });
  expect(JSON.stringify(await pack(first, kit))).toContain("The copy of the server's settings has a missing layer");
});

it('notes once for each server without a server system that its rebuild needs the internet', async () => {
  await addSampleProject(first, 'board', 'office.invalid');
  for (const system of ['blog', 'shop']) await addSampleProject(first, system, 'web.invalid');
  const { findings } = z.object({ findings: z.array(Finding) }).parse((await first.run('status', '--json')).json());
  expect(findings.filter(({ code }) => code === 'server-not-stored')).toMatchObject([
    { level: 'note', subject: 'web.invalid', systems: ['blog', 'shop'] },
  ]);
  const countNotes = async (...system: string[]) =>
    (await first.run('status', ...system)).stdout.split('itself is not stored').length - 1;
  expect([await countNotes(), await countNotes('shop'), await countNotes('board')]).toEqual([1, 1, 0]);
});

it.each([
  ['--to', 'host-jobs=ssh://a.invalid', 'nginx=ssh://b.invalid', 'exactly one new address for office.invalid'],
  ['--to', 'host-jobs=ssh://a.invalid', 'dovecot=ssh://a.invalid', 'No selected system is on dovecot'],
  ['--param', 'host-jobs:snapshot=a', 'nginx:snapshot=b', 'gives office two values for snapshot'],
  ['--param', 'host_keys=old', 'office:host_keys=', 'gives office two values for host_keys'],
  ['--param', 'host-jobs:snapshot=a', 'dovecot:snapshot=a', 'dovecot:snapshot does not name a selected system'],
])('resolves the names of its parts in %s %s and %s', async (flag, one, other, refusal) => {
  expect((await first.run('recover', '--all', flag, one, flag, other)).stderr).toContain(refusal);
});
