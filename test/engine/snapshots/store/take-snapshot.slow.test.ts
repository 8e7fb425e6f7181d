import { hash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { forEachPrerequisite } from '../../../../electron/contract/prerequisites.ts';
import { EngineError } from '../../../../electron/contract/errors.ts';
import { describeChange, describeDrift } from '../../../../electron/contract/snapshot-changes.ts';
import { DAY_MS, HOUR_MS, iso } from '../../../../electron/contract/wording.ts';
import type { DataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { acceptSnapshot, pruneSnapshots } from '../../../../electron/engine/features/refresh/keep-snapshots.ts';
import { takeSnapshot, trySnapshot } from '../../../../electron/engine/features/refresh/take-snapshot.ts';
import { generateSnapshotKey, saveSnapshotRecipient } from '../../../../electron/engine/snapshots/store/key.ts';
import { incomingFolder } from '../../../../electron/engine/snapshots/store/paths.ts';
import type { SnapshotSource } from '../../../../electron/engine/snapshots/store/source.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import {
  imageArchive,
  SAMPLE_APP_KEY,
  SAMPLE_KEY,
  SAMPLE_RECIPIENT,
  sampleFile,
  sampleImage,
  sampleReading,
  type SampleReading,
  sampleWorkload,
  standInSource,
  storeSnapshot,
  tarOf,
} from '../../../support/snapshots.ts';
import { type SteppedClock, steppedClock } from '../../../support/stepped-clock.ts';
import { openFolder } from '../../../support/till.ts';
import { describeUpgrade, selectSnapshot } from '../../../../electron/engine/rebuild/select-snapshot.ts';
import { findUpgrade } from '../../../../electron/engine/snapshots/store/upgrades.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { isUnfinished } from '../../../../electron/contract/nightly.ts';
import type { SystemdServices } from '../../../../electron/contract/snapshot.ts';

useCheapScryptStandIn();

const BASE = { 'etc/os-release': 'x'.repeat(50_000) };
const webAt = (version: string, tag = version) => sampleImage(`shop/web:${tag}`, [BASE, { version }]);
const shopAt = async (version: string, tag = version) => sampleReading({ images: { web: await webAt(version, tag) } });

async function wikiWith(version: string, setting: string | null): Promise<SampleReading> {
  const reading = await shopAt('1');
  const runtime: SystemdServices = {
    kind: 'systemd',
    version: '252',
    units: [],
    accounts: [],
    groups: [],
    package_manager: 'dpkg',
    packages: [{ name: 'wiki', version }],
    other_packages: [],
  };
  const files = setting === null ? [] : [sampleFile('/etc/wiki/conf', setting)];
  return { ...reading, files, deployment: { ...reading.deployment, runtime } };
}

let clock: SteppedClock;
let folder: DataFolder;
let store: SnapshotStore;

beforeEach(() => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  clock = steppedClock();
  folder = openFolder(cli, clock);
  store = new SnapshotStore(cli.data);
  saveSnapshotRecipient(cli.data, SAMPLE_RECIPIENT);
});

const take = (from: SampleReading | SnapshotSource, more: { checkOnly?: boolean; system?: string } = {}) =>
  takeSnapshot(folder, {
    system: 'shop',
    by: null,
    signal: new AbortController().signal,
    ...more,
    source: 'read' in from ? from : standInSource(from),
  });
const latest = () => store.get('shop', store.ids('shop').at(-1) ?? '');
const blobCount = (): number => readdirSync(join(store.images.folder, 'blobs/sha256')).length;
const sending = (reading: SampleReading, archive: Buffer): SnapshotSource => ({
  ...standInSource(reading),
  async *fetchImages() {
    yield archive;
  },
});

it('keeps the time of the last match and warns, after an unexpected error or an unchecked prerequisite', async () => {
  const stored = await take(await sampleReading());
  const options = { system: 'shop', by: null, signal: new AbortController().signal };
  const { result } = await trySnapshot(folder, options, () => Promise.reject(new TypeError('Unexpected')));
  expect(result).toMatchObject({ outcome: 'failed', snapshot: stored.snapshot });
  const alarm = (refresh: typeof result, keys: 'ok' | 'not-checked') =>
    isUnfinished({
      system: 'shop',
      verdict: 'data-only',
      because: '',
      refresh,
      rehearsal: null,
      problems: [],
      prerequisites: forEachPrerequisite((one) => ({ state: one === 'keys' ? keys : 'ok', summary: '' })),
    });
  expect([alarm(stored, 'ok'), alarm(result, 'ok'), alarm(stored, 'not-checked')]).toEqual([false, true, true]);
});

describe('a snapshot', () => {
  it('returns its files with their owners and modes, only with its key', async () => {
    const files = [
      sampleFile('/srv/shop/conf', '', { kind: 'folder', mode: 0o750, uid: 1502, gid: 33 }),
      sampleFile(`/srv/shop/conf/${'ü$ (x)'.repeat(30)}`, 'long name', { mode: 0o4755, uid: 231_072 }),
      sampleFile('/srv/shop/live', '../archive/1', { kind: 'link', mode: 0o777 }),
    ];
    const reading = await sampleReading({ files });
    await take(reading);
    const opened = await store.open(latest(), `# created by hand\n${SAMPLE_KEY.toLowerCase()}\n`);
    expect(opened.files).toHaveLength(5);
    expect(opened.files).toEqual(expect.arrayContaining([...reading.files]));
    expect(opened.values).toEqual(reading.values);
    await expect(store.open(latest(), await generateSnapshotKey())).rejects.toMatchObject({ code: 'bad' });
    await expect(store.open(latest(), 'a passphrase')).rejects.toMatchObject({ code: 'bad' });
  });

  it('stores no plaintext secret, and no hint about a short password', async () => {
    await take(await sampleReading({ secrets: { APP_KEY: SAMPLE_APP_KEY, DB_PASSWORD: 'hunter2hunter2' } }));
    for (const secret of [SAMPLE_APP_KEY, 'hunter2hunter2']) expect(filesWith(folder.dataDir, secret)).toEqual([]);
    expect(latest().secrets).toContainEqual(expect.objectContaining({ name: 'DB_PASSWORD', hint: '0000' }));
  });

  it('keeps the id and the registry digest of an image from the containerd store', async () => {
    const image = await webAt('1');
    const blob = (mediaType: string, bytes: Buffer) => ({
      mediaType,
      digest: `sha256:${hash('sha256', bytes)}`,
      size: bytes.length,
    });
    const layers = image.layers.map((layer) => gzipSync(layer));
    const manifest = Buffer.from(
      JSON.stringify(
        {
          schemaVersion: 2,
          config: blob('application/vnd.oci.image.config.v1+json', image.config),
          layers: layers.map((layer) => blob('application/vnd.oci.image.layer.v1.tar+gzip', layer)),
        },
        null,
        3,
      ),
    );
    const absentPlatform = blob('', Buffer.from('arm64'));
    const index = Buffer.from(JSON.stringify({ manifests: [absentPlatform, blob('', manifest)] }));
    const nameOf = (bytes: Buffer): string => `blobs/sha256/${hash('sha256', bytes)}`;
    const archive = await tarOf({
      ...Object.fromEntries([index, manifest, image.config, ...layers].map((bytes) => [nameOf(bytes), bytes])),
      'manifest.json': JSON.stringify([{ Config: nameOf(image.config), Layers: layers.map(nameOf) }]),
    });
    const { digest: id } = blob('', index);
    await take(sending(await sampleReading({ images: { web: { ...image, id } } }), archive));
    expect(latest().stored_images).toEqual([{ id, manifest: blob('', manifest).digest, config: image.id }]);
    expect(await store.images.verify(latest())).toEqual([]);
  });

  it('stores images that arrive in one reused buffer', async () => {
    const reading = await shopAt('1');
    const archive = await imageArchive(reading.images);
    const buffer = Buffer.alloc(333);
    await take({
      ...standInSource(reading),
      async *fetchImages() {
        for (let at = 0; at < archive.length; at += buffer.length)
          yield buffer.subarray(0, archive.copy(buffer, 0, at));
      },
    });
    expect(await store.images.verify(latest())).toEqual([]);
  });

  it('stores a program as one layer', async () => {
    const program = { ...(await sampleImage('/usr/local/bin/billing')), kind: 'program' } as const;
    const archive = await tarOf({ 'usr/local/bin/billing': 'program' });
    await take(sending(await sampleReading({ images: { billing: program } }), archive));
    expect(store.images.layerPaths(latest(), program.id).map((path) => readFileSync(path))).toEqual([archive]);
  });

  it.each([
    ['a path that leaves its folder', [sampleFile('/srv/../etc/passwd', '')]],
    ['a relative path', [sampleFile('srv/x', '')]],
    ['a file below a link', [sampleFile('/srv/l', '/etc', { kind: 'link' }), sampleFile('/srv/l/cron.d/x', '')]],
    ['a path twice', [sampleFile('/srv/shop/.env', '')]],
    ['too many files', Array.from({ length: 10_001 }, (_, n) => sampleFile(`/srv/f${n}`, ''))],
    ['too much configuration', [{ ...sampleFile('/srv/big', ''), content: Buffer.alloc(65 * 1024 ** 2) }]],
  ])('is refused with %s', async (_, files) => {
    await expect(take(await sampleReading({ files }))).rejects.toMatchObject({ code: 'refused' });
    expect(store.ids('shop')).toEqual([]);
  });

  it('is refused before any copying if the images do not fit', async () => {
    const web = { ...(await webAt('1')), size: 201 * 1024 ** 3 };
    await expect(take(sending(await sampleReading({ images: { web } }), Buffer.alloc(0)))).rejects.toMatchObject({
      code: 'refused',
    });
  });
});

describe('a refresh', () => {
  it('stores nothing if only the size of the data has changed', async () => {
    const item = {
      id: 'volume:uploads',
      kind: 'volume',
      name: 'uploads',
      path: null,
      owner: null,
      files_of: null,
    } as const;
    const withSize = (size: number) => sampleReading({ deployment: { data: [{ ...item, workloads: [], size }] } });
    await take(await withSize(1));
    await clock.pass(DAY_MS);
    const result = await take(await withSize(2));
    expect(result).toMatchObject({ outcome: 'unchanged', snapshot: { confirmed_at: '2026-12-11T14:00:00.000Z' } });
    expect(store.ids('shop')).toHaveLength(1);
  });

  it('stores only new layers, and keeps the image that a moved tag used to mean', async () => {
    const first = await take(await shopAt('1', 'latest'));
    const second = await take(await shopAt('2', 'latest'));
    expect(first.stored_bytes).toBeGreaterThan(50_000);
    expect(second.stored_bytes).toBeLessThan(5_000);
    expect(describeDrift(second.changes)).toMatch(
      /^Production runs shop\/web:latest \(\w{12}\); this laptop has shop\/web:latest \(\w{12}\)\.$/u,
    );
    const snapshots = store.list('shop');
    expect(new Set(snapshots.map(({ images }) => images[0]?.id)).size).toBe(2);
    for (const snapshot of snapshots) expect(await store.images.verify(snapshot)).toEqual([]);
  });

  it('reports drift without storing it when asked to check', async () => {
    await take(await shopAt('1.4.1'));
    const { outcome, changes } = await take(await shopAt('1.5.0'), { checkOnly: true });
    expect(outcome).toBe('drifted');
    expect(describeDrift(changes)).toBe(
      'Production runs shop/web:1.5.0; this laptop has shop/web:1.4.1 (and 1 other change).',
    );
    expect(store.ids('shop')).toHaveLength(1);
  });

  it('names a rotated key, a new privilege and a new service, and notices a short password', async () => {
    await take(await sampleReading({ secrets: { APP_KEY: SAMPLE_APP_KEY, PIN: '1234' } }));
    const web = await sampleImage('shop/web:1.4.1');
    const workloads = [sampleWorkload('web', web, { privileges: ['privileged'] }), sampleWorkload('miner', web)];
    const changed = (PIN: string) =>
      sampleReading({ secrets: { APP_KEY: `${SAMPLE_APP_KEY}-2`, PIN }, deployment: { workloads } });
    expect((await take(await changed('1234'))).changes.map(describeChange)).toEqual([
      'Service miner was added (shop/web:1.4.1).',
      'The privileges of web changed from none to privileged.',
      'Secret APP_KEY changed.',
      'File /srv/shop/.env changed.',
    ]);
    const unnamed = await changed('1234');
    unnamed.values.secrets['PIN'] = { value: '4321', found_in: '/srv/shop/.env' };
    expect((await take(unnamed)).changes).toMatchObject([{ prerequisite: 'keys', what: 'settings' }]);
  });

  it.each([
    ['is truncated', async () => (await imageArchive([await webAt('2')])).subarray(0, 30_000)],
    ['has another layer', async () => imageArchive([{ ...(await webAt('2')), layers: (await webAt('3')).layers }])],
    ['has another image', async () => imageArchive([await webAt('3')])],
    ['is not an archive', async () => Buffer.from('Welcome to the server!\n'.repeat(100))],
  ])('leaves the last snapshot intact and reports drift if the archive %s', async (_, archive) => {
    await take(await shopAt('1'));
    const blobs = blobCount();
    await expect(take(sending(await shopAt('2'), await archive()))).rejects.toMatchObject({ code: 'bad' });
    expect([store.ids('shop').length, blobCount(), readdirSync(incomingFolder(folder.dataDir))]).toEqual([
      1,
      blobs,
      [],
    ]);
    expect(store.history('shop').last).toMatchObject({
      outcome: 'drifted',
      error: expect.stringContaining('could not be copied'),
    });
  });

  it('keeps the age of the snapshot and known drift while production cannot be read', async () => {
    const reading = await shopAt('1');
    const down = {
      ...standInSource(reading),
      read: () => Promise.reject(new EngineError('refused', 'The login was refused.', { hint: 'Check the key.' })),
    };
    const { snapshot } = await take(reading);
    await clock.pass(DAY_MS);
    await expect(take(down)).rejects.toMatchObject({ code: 'refused' });
    expect(store.history('shop').last).toMatchObject({ outcome: 'failed', snapshot });
    await take(await shopAt('2'), { checkOnly: true });
    await expect(take(down)).rejects.toMatchObject({ code: 'refused' });
    expect(store.history('shop').last).toMatchObject({ outcome: 'drifted', snapshot });
  });

  it.each([
    ['missing', (path: string) => rmSync(path)],
    ['corrupt', (path: string) => writeFileSync(path, readFileSync(path).fill(1, 600, 700))],
  ])('repairs a %s layer, also for earlier snapshots', async (state, damage) => {
    const reading = await shopAt('1');
    await take(reading);
    const damaged = latest();
    damage(store.images.layerPaths(damaged, reading.images[0]?.id ?? '')[0] ?? '');
    expect(await store.images.verify(damaged)).toMatchObject([
      { text: expect.stringContaining(`has a ${state} layer`) },
    ]);
    expect(await take(reading)).toMatchObject({ outcome: 'stored' });
    expect(await store.images.verify(damaged)).toEqual([]);
  });

  it('detects an edited or corrupt snapshot', async () => {
    await take(await shopAt('1'));
    const older = latest();
    await take(await shopAt('2'));
    const path = join(store.folderOf(latest()), 'snapshot.json');
    writeFileSync(path, readFileSync(path, 'utf8').replace('web:2', 'web:9'));
    expect(latest).toThrow(expect.objectContaining({ code: 'refused' }));
    writeFileSync(join(store.folderOf(older), 'files.tar.age'), 'x');
    expect(store.verifySealed(older)).toHaveLength(2);
    await expect(store.open(older, SAMPLE_KEY)).rejects.toMatchObject({ code: 'bad' });
  });
});

describe('snapshots and backups', () => {
  /** Refreshes on consecutive days, and returns the time of each. */
  async function refreshDaily(versions: readonly string[]): Promise<number[]> {
    const times: number[] = [];
    for (const version of versions) {
      times.push(clock.now());
      await take(await shopAt(version));
      await clock.pass(DAY_MS);
    }
    return times;
  }
  const versionsFor = (madeAt: number) =>
    store.forBackup('shop', madeAt).map(({ images }) => images[0]?.names[0]?.at(-1));

  it.each([
    ['ahead', 365 * DAY_MS, ['1', '2', '3']],
    ['ahead, and found no change', 365 * DAY_MS, ['1', '1', '3']],
    ['behind', -365 * DAY_MS, ['1', '2', '3']],
  ])('pairs them by the real time after a refresh whose clock was %s', async (_, offset, versions) => {
    const [first = 0] = await refreshDaily(versions.slice(0, 1));
    clock.jump(offset);
    await refreshDaily(versions.slice(1, 2));
    clock.jump(-offset);
    const [last = 0] = await refreshDaily(versions.slice(2));
    expect(latest().taken_at).toBe(iso(last));
    expect([versionsFor(first)[0], versionsFor(last + HOUR_MS)]).toEqual(['1', ['3']]);
    expect(store.dated('shop').filter(({ confirmed_at }) => Date.parse(confirmed_at) > last)).toEqual([]);
  });

  it('pairs a backup with the snapshot of its time, and offers both around a change', async () => {
    const [first = 0, second = 0, third = 0] = await refreshDaily(['1', '1', '2']);
    expect(versionsFor(first - DAY_MS)).toEqual(['1']);
    expect(versionsFor(second - HOUR_MS)).toEqual(['1']);
    expect(versionsFor(second + HOUR_MS)).toEqual(['1', '2']);
    expect(versionsFor(third - HOUR_MS)).toEqual(['1', '2']);
    expect(versionsFor(third + HOUR_MS)).toEqual(['2']);
    store.recordFit('shop', third - HOUR_MS, latest().id);
    expect(versionsFor(third - HOUR_MS)).toEqual(['2', '1']);
  });

  it.each([3, 21])('pairs by the time of an upgrade after %i hours, and not by a later restart', async (hours) => {
    const [first = 0] = await refreshDaily(['1']);
    const upgraded = first + hours * HOUR_MS;
    await take({ ...(await shopAt('2')), started: { web: upgraded } });
    await clock.pass(DAY_MS);
    expect((await take({ ...(await shopAt('2')), started: { web: clock.now() } })).outcome).toBe('unchanged');
    expect(versionsFor(upgraded - HOUR_MS)).toEqual(['1', '2']);
    expect(versionsFor(upgraded + HOUR_MS)).toEqual(['2', '1']);
  });

  it('does not trust the guess that an earlier version stored, and learns the time from the next refresh', async () => {
    const [, second = 0] = await refreshDaily(['1', '2']);
    const madeAt = second - HOUR_MS;
    writeFileSync(
      join(store.folderOf(latest()), '../fits.json'),
      JSON.stringify([{ made_at: madeAt, id: latest().id }]),
    );
    expect(versionsFor(madeAt)).toEqual(['1', '2']);
    expect(describeUpgrade(store, selectSnapshot(store, 'shop', '', madeAt), madeAt)).toContain(latest().id);
    await take({ ...(await shopAt('2')), started: { web: madeAt - HOUR_MS } });
    expect(versionsFor(madeAt)).toEqual(['2', '1']);
  });

  it.each<[string, version: string, setting: string | null, hours: Record<string, number>, expected: number]>([
    ['a setting', '1', 'new and longer', { '/etc/wiki/conf': 3, '/etc/wiki': 1 }, 3],
    ['a short setting of the same size', '1', 'new', { '/etc/wiki/conf': 21 }, 21],
    ['a deletion', '1', null, { '/etc': 3 }, 3],
    ['a package', '2', 'old', { '/var/lib/dpkg/info/wiki.list': 3 }, 3],
    ['a package after a setting', '2', 'new', { '/etc/wiki/conf': 3, '/var/lib/dpkg/info/wiki.list': 21 }, 21],
    ['a file that kept an old time', '1', 'new', { '/etc/wiki/conf': -50 }, 12],
  ])('dates %s, also for a snapshot that was stored without times', async (_, version, setting, hours, expected) => {
    const first = clock.now();
    await take(await wikiWith('1', 'old'));
    await clock.pass(DAY_MS);
    const changed = await wikiWith(version, setting);
    await take(changed);
    const fileTimes = new Map(Object.entries(hours).map(([path, hour]) => [path, first + hour * HOUR_MS]));
    await take({ ...changed, fileTimes });
    const idAt = (hour: number, isAttack = false): string =>
      selectSnapshot(store, 'shop', '', first + hour * HOUR_MS, { isAttack }).id;
    const [earlier, later] = store.ids('shop');
    expect([idAt(expected - 1), idAt(expected + 1), idAt(expected + 1, true)]).toEqual([earlier, later, earlier]);
  });

  it('treats new packages as an upgrade of the services restarted since', () => {
    const workloads = ['web', 'idle'].map((name) => ({ name, role: 'application' as const, image: null }));
    const withPackage = (version: string) => ({ workloads, runtime: { packages: [{ name: 'wiki', version }] } });
    expect(findUpgrade(withPackage('1'), withPackage('1'), { web: 9000 }, 5000)).toBeUndefined();
    expect(findUpgrade(withPackage('1'), withPackage('2'), { web: 9000, idle: 1 }, 5000)).toEqual({ at: iso(9000) });
    expect(findUpgrade(withPackage('1'), withPackage('2'), { idle: 1 }, 5000)).toEqual({ at: null });
  });

  it('keeps the snapshot that a backup fits, although the backup looks newer', async () => {
    const [, second = 0] = await refreshDaily(['1', '2']);
    store.recordFit('shop', second + HOUR_MS, store.ids('shop')[0] ?? '');
    expect(await pruneSnapshots(folder, 'shop', second + HOUR_MS)).toEqual([]);
    expect(await pruneSnapshots(folder, 'shop', second + DAY_MS)).toHaveLength(1);
  });

  it('keeps a snapshot while a backup may need it, and a layer while any system needs it', async () => {
    const [, , third = 0] = await refreshDaily(['1', '2', '3', '4']);
    await take(await shopAt('2'), { system: 'wiki' });
    const [one = '', two, three, four] = store.ids('shop');
    acceptSnapshot(folder, 'shop', one, 'Kim Lee');
    expect(await pruneSnapshots(folder, 'shop', third - HOUR_MS)).toEqual([]);
    const blobs = blobCount();
    expect(await pruneSnapshots(folder, 'shop', third + HOUR_MS)).toEqual([two]);
    expect(blobCount()).toBe(blobs);
    expect(await pruneSnapshots(folder, 'shop', Infinity)).toEqual([three]);
    expect([store.ids('shop'), blobCount()]).toEqual([[one, four], blobs - 3]);
    for (const snapshot of [...store.list('shop'), ...store.list('wiki')])
      expect(await store.images.verify(snapshot)).toEqual([]);
  });
});

describe('a layer that `docker save` omits', async () => {
  const web = await sampleImage('shop/web:2', [{ version: '2' }, BASE]);
  const partial = { ...web, layers: web.layers.slice(0, 1) };
  const plain = await sampleImage('base:1', [BASE]);
  const base = { ...plain, layers: plain.layers.map((layer) => gzipSync(layer)) };

  it.each(['store', 'archive'])('is taken from another image in the %s', async (where) => {
    if (where === 'store') await take(await sampleReading({ images: { base } }), { system: 'other' });
    await take(await sampleReading({ images: { web: partial, base } }));
    expect(latest().gaps).toEqual([]);
    expect(store.images.layerPaths(latest(), web.id)).toHaveLength(2);
    expect(await store.images.verify(latest())).toEqual([]);
  });

  it('is not replaced with a corrupt one', async () => {
    await take(await sampleReading({ images: { base } }));
    writeFileSync(store.images.layerPaths(latest(), base.id)[0] ?? '', 'corrupt');
    await take(await sampleReading({ images: { web: partial } }));
    expect(latest().omitted_images).toEqual([web.id]);
  });

  it('fails only its image, which each refresh tries again', async () => {
    const proxy = await sampleImage('proxy:1');
    const reading = await sampleReading({ images: { web: partial, proxy } });
    await take(reading);
    expect(latest()).toMatchObject({
      workloads: [{ image: null, missing_image: 'shop/web:2' }, { image: { id: proxy.id } }],
      gaps: [{ prerequisite: 'images', severity: 'fail', text: expect.stringMatching(/web:2.*content fetch/u) }],
    });
    expect(await store.images.verify(latest())).toEqual([]);
    expect((await store.open(latest(), SAMPLE_KEY)).values).toEqual(reading.values);
    const backupTime = Date.parse(latest().taken_at) + 1;
    expect(await take(reading)).toMatchObject({ outcome: 'unchanged', changes: [] });
    expect(await take(reading, { checkOnly: true })).toMatchObject({ outcome: 'unchanged' });
    expect(await take(await sampleReading({ images: { web, proxy } }))).toMatchObject({ outcome: 'stored' });
    expect(latest()).toMatchObject({ gaps: [], images: [{ id: web.id }, { id: proxy.id }] });
    expect(store.forBackup(latest().system, backupTime)[0]?.id).toBe(latest().id);
  });
});

describe('a stopped system', () => {
  async function shopWithout(...stopped: string[]): Promise<SampleReading> {
    const web = await webAt('1');
    const workloads = ['web', 'admin', 'db'].map((name) =>
      sampleWorkload(name, web, {
        role: name === 'db' ? 'database' : 'application',
        is_running: !stopped.includes(name),
      }),
    );
    return sampleReading({ images: { web }, deployment: { workloads } });
  }

  it('keeps its last running state, and says since when', async () => {
    const { snapshot } = await take(await shopWithout());
    const first = await take(await shopWithout('web', 'admin', 'db'));
    expect(first).toMatchObject({ outcome: 'stopped', snapshot });
    clock.jump(DAY_MS);
    expect(await take(await shopWithout('db'))).toMatchObject({
      snapshot,
      stopped: { since: first.at, workloads: ['db'] },
    });
    expect(await take(await shopWithout())).toMatchObject({ outcome: 'unchanged' });
    expect(store.history('shop').last?.stopped).toBeUndefined();
    expect(await take(await shopWithout('admin'))).toMatchObject({ outcome: 'stored' });
  });

  it('is not rebuilt from the snapshot that an earlier release took of it', async () => {
    const storeAt = async (days: number, ...stopped: string[]) =>
      storeSnapshot(store.dataDir, await shopWithout(...stopped), {
        now: clock.now() - days * DAY_MS,
        isOfEarlierRelease: true,
      });
    const running = await storeAt(3);
    const stopped = await storeAt(2, 'web', 'admin');
    const backupAt = clock.now() - 2 * DAY_MS + HOUR_MS;
    expect(store.latestId('shop')).toBe(running.id);
    expect(selectSnapshot(store, 'shop', '', backupAt).id).toBe(running.id);
    expect(selectSnapshot(store, 'shop', stopped.id, backupAt).id).toBe(stopped.id);
    await take(await shopAt('2'));
    expect(await pruneSnapshots(folder, 'shop', backupAt)).toEqual([]);
  });
});
