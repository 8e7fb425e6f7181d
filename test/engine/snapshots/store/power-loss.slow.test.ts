// @needs strace
import { hash } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { Snapshot } from '../../../../electron/contract/snapshot.ts';
import { namesInFolder, tryReadText } from '../../../../electron/engine/base/files/file-access.ts';
import { parseJson } from '../../../../electron/engine/base/platform/attempt.ts';
import { decodeBaseline } from '../../../../electron/engine/comparison/baseline.ts';
import { listBaselines } from '../../../../electron/engine/comparison/catalog.ts';
import { BaselineStore } from '../../../../electron/engine/comparison/store.ts';
import { acceptSnapshot, pruneSnapshots } from '../../../../electron/engine/features/refresh/keep-snapshots.ts';
import {
  ensureSnapshotKey,
  readSnapshotKey,
  requireSnapshotKey,
} from '../../../../electron/engine/features/refresh/snapshot-key.ts';
import { recipientOfKey, snapshotRecipient } from '../../../../electron/engine/snapshots/store/key.ts';
import { hexOf, incomingFolder } from '../../../../electron/engine/snapshots/store/paths.ts';
import { SnapshotStore } from '../../../../electron/engine/snapshots/store/store.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { BY } from '../../../support/record/kept-work.ts';
import { afterRestart, type Image, type PowerCuts, traceKeeper } from '../../../support/record/power-cuts.ts';
import { refreshShop, withKeyring } from '../../../support/record/snapshot-work.ts';

/** The workload's fourth snapshot repairs the layer that it has corrupted. */
const REPAIR = 4;
const Index = z.object({ manifests: z.array(z.object({ digest: z.string() })) });

/** Returns the rest of each line that starts with this word. */
const told = ({ said }: Image, word: string): string[] =>
  said.flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : []));
const keptSnapshots = (image: Image): string[] =>
  told(image, 'stored').filter((id) => !told(image, 'pruning').includes(id));
const storeOf = ({ disk }: Image): SnapshotStore => new SnapshotStore(join(disk, 'data'));
const blobsOf = ({ images }: SnapshotStore): string[] => namesInFolder(join(images.folder, 'blobs', 'sha256'));
const isIntact = (path: string): boolean => hash('sha256', readFileSync(path)) === basename(path);

async function holdsKey(image: Image): Promise<Uint8Array> {
  const keys = withKeyring(image.disk, { events: () => [].values() });
  const recipient = snapshotRecipient(keys.dataDir);
  const key = (await readSnapshotKey(keys)) ?? new Uint8Array();
  for (const acknowledged of told(image, 'key')) expect(recipient, 'the public key is lost').toBe(acknowledged);
  if (recipient !== null) expect(await recipientOfKey(key), 'the private key is lost').toBe(recipient);
  return key;
}

function holdsHistory(image: Image): void {
  const store = storeOf(image);
  const ids = store.ids('shop');
  const stored = told(image, 'stored');
  const accepted = told(image, 'accepted');
  expect(ids, 'a snapshot is lost').toEqual(expect.arrayContaining(keptSnapshots(image)));
  for (const id of told(image, 'pruned')) expect(ids, 'a removed snapshot is back').not.toContain(id);
  const history = store.history('shop');
  for (const id of stored.slice(-1)) expect(history.confirmed, 'the refresh is lost').toHaveProperty([id]);
  for (const id of accepted) expect((history.accepted ?? '') >= id, 'the review is lost').toBe(true);
  if (history.accepted !== null) expect(ids, 'a snapshot is lost').toContain(history.accepted);
}

function holdsBaselines(image: Image): void {
  const baselines = listBaselines(storeOf(image).dataDir, 'shop');
  for (const { path } of baselines)
    expect(decodeBaseline(readFileSync(path)), 'a baseline is incomplete').not.toBeNull();
  const measured = baselines.map(({ snapshot }) => snapshot);
  expect(measured, 'a baseline is lost').toEqual(expect.arrayContaining(keptSnapshots(image)));
}

/** Stock tools find images only through the index. */
function holdsIndex(store: SnapshotStore, snapshots: readonly Snapshot[]): void {
  const index = Index.safeParse(parseJson(tryReadText(join(store.images.folder, 'index.json')) ?? '')).data;
  const listed = index?.manifests.map(({ digest }) => digest) ?? [];
  const needed = snapshots.flatMap(({ stored_images }) => stored_images.map(({ manifest }) => manifest));
  expect(listed, 'the index lacks an image').toEqual(expect.arrayContaining(needed));
  expect(blobsOf(store), 'a blob is lost').toEqual(expect.arrayContaining(listed.map(hexOf)));
}

async function holdsSnapshots(image: Image): Promise<void> {
  const key = await holdsKey(image);
  holdsHistory(image);
  holdsBaselines(image);
  const store = storeOf(image);
  const snapshots = store.list('shop');
  expect(snapshots.length, 'a snapshot is incomplete').toBe(store.ids('shop').length);
  const isRepaired = snapshots.length + told(image, 'pruned').length === REPAIR;
  const corrupted = isRepaired ? [] : told(image, 'corrupting');
  for (const path of blobsOf(store).map((name) => store.images.blobPath(`sha256:${name}`)))
    expect(isIntact(path) || corrupted.includes(path), 'a blob is incomplete').toBe(true);
  holdsIndex(store, snapshots);
  for (const snapshot of snapshots) {
    expect(store.verifySealed(snapshot), 'a snapshot is incomplete').toEqual([]);
    expect((await store.open(snapshot, key)).values.secrets['APP_KEY']?.value).toBe('made-up');
    const mayBeCorrupt = snapshot === snapshots.at(-1) && corrupted.length > 0;
    const isCorrupt = mayBeCorrupt && !corrupted.every(isIntact);
    if (isCorrupt && told(image, 'problems').length > 0)
      expect(await store.images.verify(snapshot, { depth: 'sizes' }), 'the corruption is forgotten').toHaveLength(1);
    // This depth trusts verified.json.
    const problems = await store.images.verify(snapshot, { depth: 'changed' });
    if (isCorrupt) expect(problems, 'a corrupt blob counts as intact').toHaveLength(1);
    else if (!mayBeCorrupt) expect(problems, 'an image is incomplete').toEqual([]);
  }
}

const takesNextRefresh = (image: Image): Promise<void> =>
  afterRestart(image, async (folder) => {
    const store = storeOf(image);
    const keys = withKeyring(image.disk, folder.journal);
    await ensureSnapshotKey(keys, BY);
    const snapshot = store.get('shop', await refreshShop(folder, 4));
    acceptSnapshot(folder, 'shop', snapshot.id, BY);
    const removed = await pruneSnapshots(folder, 'shop', Infinity);
    expect(store.ids('shop')).toEqual([snapshot.id]);
    expect(await store.images.verify(snapshot)).toEqual([]);
    expect((await store.open(snapshot, await requireSnapshotKey(keys, BY))).files).toHaveLength(2);
    expect(namesInFolder(incomingFolder(folder.dataDir)), 'an unfinished snapshot remains').toEqual([]);
    expect(new BaselineStore(folder.dataDir).latest('shop')?.snapshot).toBe(snapshot.id);
    // One manifest, one config and two layers.
    if (removed.length > 0) expect(blobsOf(store), 'an unused blob remains').toHaveLength(4);
  });

describe('snapshots after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    cuts = traceKeeper(root, 'snapshots', []);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('are complete, and can be opened with the stored key', async () => {
    let hasCache = false;
    const judge = (image: Image): Promise<void> => {
      hasCache ||= existsSync(join(image.disk, 'data', 'snapshots', 'verified.json'));
      return holdsSnapshots(image);
    };
    expect([await cuts.findLoss(50, judge), hasCache]).toEqual([null, true]);
  });

  it('accept the next refresh, which removes leftovers', async () => {
    expect(await cuts.findLoss(4, takesNextRefresh)).toBeNull();
  });

  it.each([
    ['the keyring', /^keyring/u, 'the private key is lost'],
    ['the data folder', /^data$/u, 'the public key is lost'],
    ['a blob', /incoming\/[^/]+\/[0-9a-f]{64}$/u, 'a blob is incomplete'],
    ['the folder of blobs', /blobs\/sha256$/u, 'a blob is lost'],
    ['an encrypted file', /files\.tar\.age$/u, 'a snapshot is incomplete'],
    ["the system's folder", /systems\/shop$/u, 'a snapshot is lost'],
    ['the folder that a pruned snapshot moves to', /incoming\/[^/]+$/u, 'a removed snapshot is back'],
    ['a baseline', /baselines\/shop\/[^/]+$/u, 'a baseline is incomplete'],
    ['the folder of baselines', /baselines\/shop$/u, 'a baseline is lost'],
    ['the markers of corrupt blobs', /snapshots\/corrupt$/u, 'the corruption is forgotten'],
  ])('control: lose data without the sync of %s', async (_, path, loss) => {
    expect(await cuts.findLossWithoutSyncs(path, holdsSnapshots)).toContain(loss);
  });
});
