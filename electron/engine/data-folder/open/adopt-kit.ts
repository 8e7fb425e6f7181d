/**
 * Adds the snapshots, the alarms and the key register of the imported kit to this laptop's own. It only ever adds, so it can be
 * repeated until `kit.adopted` is journaled: after a crash, or if an earlier release imported the kit.
 */
import { constants, copyFileSync, existsSync, renameSync, rmSync, statSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rememberStoreAddresses } from '../../backups/sources/store-addresses.ts';
import { rememberJumpHosts } from '../../backups/sources/store-jump-hosts.ts';
import { createPrivateFolder, syncFile, syncFolder, withDiskErrors } from '../../base/files/durable-file.ts';
import { namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { parseRegisterCopy, planRegisterCopy } from '../../keys/register/copy-register.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_ADOPTED, readAdoption } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { listSnapshotFiles } from '../../snapshots/store/git-bundles.ts';
import { incomingFolder, systemFolder } from '../../snapshots/store/paths.ts';
import { writeImageIndex } from '../../snapshots/store/retention.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { KEY_EVENT_TYPES } from '../../keys/register/events.ts';

/**
 * Does the slow and the fallible part before the kit is activated. Layers that no snapshot uses are removed later.
 * @throws EngineError `refused` if the kit's key register is invalid
 */
export async function prepareAdoption(dataDir: string, kit: string, signal: AbortSignal | undefined): Promise<void> {
  if (readKitContents(kit) === null) return;
  readRegisterCopy(kit);
  const from = new SnapshotStore(kit);
  const to = new SnapshotStore(dataDir);
  for (const copy of addMissingLayers(from, to)) {
    signal?.throwIfAborted();
    await copyFile(...copy);
  }
}

/** The caller must hold the data folder lock. */
export function adoptKit(journal: Journal, dataDir: string): void {
  const name = activeKitName(dataDir);
  const kit = kitRoot(dataDir);
  if (name === null || readAdoption(journal, name) !== null) return;
  const contents = readKitContents(kit);
  if (contents === null) return;
  withDiskErrors('copying the snapshots of the kit', () => {
    copySnapshots(new SnapshotStore(kit), new SnapshotStore(dataDir));
  });
  rememberStoreAddresses(dataDir, contents.store_addresses);
  for (const [store, hosts] of Object.entries(contents.store_jump_hosts ?? {}))
    rememberJumpHosts(dataDir, store, hosts);
  const copy = readRegisterCopy(kit) ?? { facts: [], public_keys: [] };
  for (const publicKey of copy.public_keys) journal.blobs.put(Buffer.from(publicKey, 'base64'));
  const { events, ids } = planRegisterCopy([...journal.events({ types: KEY_EVENT_TYPES })], copy);
  const { opened_by: key, alarms = {} } = contents;
  const id = key === null ? undefined : ids.get(key.key);
  const data = { name, opened_by: key === null || id === undefined ? null : { ...key, key: id }, alarms };
  journal.appendAll([...events, { type: KIT_ADOPTED, run: null, actor: 'engine', data }]);
}

/** Returns null if the import has left it out, because it was damaged. */
function readRegisterCopy(kit: string): ReturnType<typeof parseRegisterCopy> | null {
  const text = tryReadText(join(kit, KIT_PATHS.register));
  return text === null ? null : parseRegisterCopy(text);
}

function listMissingLayers(from: SnapshotStore, to: SnapshotStore): string[] {
  const sizeIn = ({ images }: SnapshotStore, digest: string): number | undefined =>
    statSync(images.blobPath(digest), { throwIfNoEntry: false })?.size;
  return namesInFolder(join(from.images.folder, 'blobs', 'sha256'))
    .filter((name) => /^[0-9a-f]{64}$/u.test(name))
    .map((name) => `sha256:${name}`)
    .filter((digest) => sizeIn(to, digest) !== sizeIn(from, digest) || existsSync(to.images.corruptionMarker(digest)));
}

/** Yields the arguments of each copy, because an import must stay responsive and the repair at start-up cannot await. */
function* addMissingLayers(from: SnapshotStore, to: SnapshotStore): Generator<[string, string, number]> {
  const layers = listMissingLayers(from, to);
  if (layers.length === 0) return;
  const staging = createTemporaryFolder(incomingFolder(to.dataDir));
  const staged = join(staging, 'layer');
  const folder = join(to.images.folder, 'blobs', 'sha256');
  try {
    createPrivateFolder(folder);
    for (const digest of layers) {
      yield [from.images.blobPath(digest), staged, constants.COPYFILE_FICLONE];
      syncFile(staged);
      renameSync(staged, to.images.blobPath(digest));
      syncFolder(folder);
      rmSync(to.images.corruptionMarker(digest), { force: true });
    }
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

export function copySnapshots(from: SnapshotStore, to: SnapshotStore): void {
  const snapshots = from.listAll().filter((snapshot) => from.hasIntactFiles(snapshot));
  if (snapshots.length === 0) return;
  for (const copy of addMissingLayers(from, to)) copyFileSync(...copy);
  const staging = createTemporaryFolder(incomingFolder(to.dataDir));
  try {
    for (const snapshot of snapshots) {
      if (to.find(snapshot.system, snapshot.id) !== null && to.hasIntactFiles(snapshot)) continue;
      const staged = join(staging, snapshot.id);
      const parent = systemFolder(to.dataDir, snapshot.system);
      createPrivateFolder(staged);
      for (const file of listSnapshotFiles(from, snapshot)) {
        copyFileSync(join(from.folderOf(snapshot), file), join(staged, file));
        syncFile(join(staged, file));
      }
      syncFolder(staged);
      createPrivateFolder(parent);
      rmSync(to.folderOf(snapshot), { recursive: true, force: true });
      renameSync(staged, to.folderOf(snapshot));
      syncFolder(parent);
    }
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  for (const system of new Set(snapshots.map((snapshot) => snapshot.system))) to.mergeHistory(system, from);
  writeImageIndex(to, to.listAll());
}
