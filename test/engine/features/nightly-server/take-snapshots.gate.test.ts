/** The server's folder stands for a downloaded kit, whose manifests repeat the digests of the accepted snapshot. */
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { describeChange } from '../../../../electron/contract/snapshot-changes.ts';
import type { Snapshot } from '../../../../electron/contract/snapshot.ts';
import type { Baseline } from '../../../../electron/engine/comparison/baseline.ts';
import type { TreeEntry } from '../../../../electron/engine/comparison/files/measured.ts';
import { NOTHING_MEASURED } from '../../../../electron/engine/comparison/measurement.ts';
import { BaselineStore } from '../../../../electron/engine/comparison/store.ts';
import { listNewSnapshots, takeSnapshots } from '../../../../electron/engine/features/nightly-server/take-snapshots.ts';
import { compareFetched } from '../../../../electron/engine/rebuild/compare-fetched.ts';
import { changesSinceAccepted } from '../../../../electron/engine/rebuild/select-snapshot.ts';
import { snapshotIdOf } from '../../../../electron/engine/snapshots/store/catalog.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { sampleBaseline } from '../../../support/baselines.ts';
import { SAMPLE_KEY, sampleFile, sampleImage, sampleReading, storeSnapshot } from '../../../support/snapshots.ts';

type Options = Parameters<typeof sampleReading>[0];

const START = '/srv/shop/start.sh';
const files = [sampleFile(START, 'exec shop serve --port 8080', { mode: 0o755 })];
let folder: string;
let laptop: SnapshotStore;
let server: SnapshotStore;
let accepted: Snapshot;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'fetched-'));
  laptop = new SnapshotStore(join(folder, 'laptop'));
  server = new SnapshotStore(join(folder, 'server'));
  accepted = await storeSnapshot(laptop.dataDir, await sampleReading({ files }), { now: Date.now() - 86_400_000 });
  laptop.recordAccepted('shop', accepted.id);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Only the encrypted files and the stored image of the result are those of `options`. */
async function fetchDisguised(options: Options): Promise<Snapshot> {
  const made = await storeSnapshot(server.dataDir, await sampleReading({ files, ...options }));
  const claimed: unknown = JSON.parse(readFileSync(join(laptop.folderOf(accepted), 'snapshot.json'), 'utf8'));
  const stored_images = made.stored_images.map((image) => ({ ...image, id: accepted.images[0]?.id }));
  const text = JSON.stringify(
    Object.assign({}, claimed, { taken_at: made.taken_at, sealed: made.sealed, stored_images }),
  );
  const id = snapshotIdOf(made.taken_at, text);
  writeFileSync(join(server.folderOf(made), 'snapshot.json'), text);
  renameSync(server.folderOf(made), server.folderOf({ system: 'shop', id }));
  server.recordAccepted('shop', id);
  server.updateFetched('shop', (note) => ({ ...note, changes: { [id]: { since: accepted.id, found: [] } } }));
  takeSnapshots(server, laptop, listNewSnapshots(server, laptop));
  return laptop.get('shop', id);
}

async function review(snapshot: Snapshot): Promise<string[] | undefined> {
  await compareFetched(laptop, 'shop', [snapshot], (one) => laptop.open(one, SAMPLE_KEY));
  return changesSinceAccepted(laptop, snapshot)?.map(describeChange);
}

function baselineOf(time: number, modes: Record<string, number>): Baseline {
  const entry = { type: 'file', size: 1, mtime: 0, ctime: 0, since: 0, uid: 33, gid: 33 } as const;
  const named = Object.entries(modes).map(([path, mode]): TreeEntry => ({ ...entry, path, mode }));
  const counts = { at: time, files: named.length, bytes: 1, thinning: 1, key_id: '' };
  const tree = { kind: 'tree' as const, item: 'volume:uploads', named, groups: [], caches: [], ...counts };
  return sampleBaseline(time, {
    system: 'shop',
    snapshot: accepted.id,
    measurement: { ...NOTHING_MEASURED, files: [tree] },
  });
}

describe('a fetched snapshot', () => {
  it.each<[string, Options]>([
    [`File ${START} changed.`, { files: [sampleFile(START, 'exec evil serve --port 8080', { mode: 0o755 })] }],
    [`File ${START} changed.`, { files: files.map((file) => ({ ...file, mode: 0o4755 })) }],
    [
      'The environment of web changed.',
      { values: { workloads: { web: { command: ['serve'], environment: { LD_PRELOAD: '/tmp/x.so' } } } } },
    ],
    [
      'An account or setting of the database server db changed.',
      { values: { database_accounts: { db: { sql: 'CREATE ROLE guest SUPERUSER;', hashes: {} } } } },
    ],
  ])('is reviewed by its content: %s', async (change, options) => {
    expect(await review(await fetchDisguised(options))).toEqual([change]);
  });

  it('shows another image under the same id, and offers it to no restore test', async () => {
    const web = await sampleImage('shop/web:1.4.1', [{ version: 'with a back door' }]);
    expect(await review(await fetchDisguised({ images: { web } }))).toEqual([
      'The content of image shop/web:1.4.1 changed.',
    ]);
    expect(laptop.listTrusted('shop')).toEqual([accepted]);
  });

  it('needs a review until this laptop has found it unchanged', async () => {
    const snapshot = await fetchDisguised({});
    expect(changesSinceAccepted(laptop, snapshot)).toHaveLength(1);
    expect(await review(snapshot)).toEqual([]);
  });

  it('shows the owners and modes that a fetched baseline would set', async () => {
    const baselines = new BaselineStore(laptop.dataDir);
    baselines.save(baselineOf(1_000, { 'a.pdf': 0o640, key: 0o600 }));
    baselines.save(baselineOf(2_000, { 'a.pdf': 0o640, 'new.pdf': 0o640, key: 0o640, shell: 0o4755 }));
    laptop.updateFetched('shop', (note) => ({ ...note, baselines: [2_000] }));
    expect(await review(accepted)).toEqual([
      'The access to /key in volume:uploads changed from file of 33:33 with mode 600 to file of 33:33 with mode 640.',
      'The access to /shell in volume:uploads was added (file of 33:33 with mode 4755).',
    ]);
  });
});
