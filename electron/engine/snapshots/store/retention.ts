/** Removes the snapshots that no backup needs, and keeps the image layout in step. Callers hold the folder lock. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Snapshot, hasLayers } from '../../../contract/snapshot.ts';
import { createPrivateFolder, renameWithRetry, syncFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { allBlobsOf } from './images.ts';
import { indexFiles } from './oci.ts';
import { hexOf, incomingFolder, storedImageName, systemFolder } from './paths.ts';
import type { SnapshotStore } from './store.ts';

/**
 * A snapshot is needed until the next one is older than the oldest backup. The accepted snapshot is kept too, because
 * later ones are compared with it. So is one that a backup fits, because copying a backup can make it look newer.
 */
export function findUnneededSnapshots(store: SnapshotStore, system: string, oldestBackup: number): string[] {
  const ids = store.ids(system);
  const kept = [store.history(system).accepted, store.latest(system)?.id, ...store.fittingSince(system, oldestBackup)];
  return ids.filter((id, index) => {
    const next = ids.slice(index + 1).find((later) => !store.isStopped(system, later));
    return next !== undefined && store.timeOf(system, next) <= oldestBackup && !kept.includes(id);
  });
}

export function removeSnapshots(store: SnapshotStore, system: string, ids: readonly string[]): void {
  // Moving a snapshot away is atomic. Deleting it in place could leave half of it after a crash.
  const trash = createTemporaryFolder(incomingFolder(store.dataDir));
  for (const id of ids) renameWithRetry(store.folderOf({ system, id }), join(trash, id));
  // The move must be on disk in both folders before any of the snapshot's files are deleted.
  syncFolder(trash);
  syncFolder(systemFolder(store.dataDir, system));
  rmSync(trash, { recursive: true });
  const snapshots = store.listAll();
  writeImageIndex(store, snapshots);
  removeUnusedBlobs(store, snapshots);
}

function removeUnusedBlobs(store: SnapshotStore, snapshots: readonly Snapshot[]): void {
  const digests = snapshots
    .flatMap(({ stored_images }) => stored_images)
    .map((stored) => {
      const image = store.images.read(stored);
      return image && [image.manifest, ...allBlobsOf(stored, image.content)].map(({ digest }) => hexOf(digest));
    });
  // What a corrupt manifest refers to is unknown, and may still be salvaged manually.
  if (digests.includes(null) || snapshots.length < store.systems().flatMap((system) => store.ids(system)).length)
    return;
  const used = new Set(digests.flat());
  const folder = join(store.images.folder, 'blobs', 'sha256');
  for (const name of namesInFolder(folder)) if (!used.has(name)) rmSync(join(folder, name), { force: true });
}

/** Only other tools read the index. Blackstart finds images through the snapshots. */
export function writeImageIndex(store: SnapshotStore, snapshots: readonly Snapshot[]): void {
  createPrivateFolder(store.images.folder);
  for (const [name, text] of Object.entries(formatImageIndex(store, snapshots)))
    writeFileDurably(join(store.images.folder, name), text);
}

/** Returns the content of each index file, keyed by its name. */
export function formatImageIndex(store: SnapshotStore, snapshots: readonly Snapshot[]): Record<string, string> {
  const named = new Map(
    // A container engine cannot load the layers of a server.
    snapshots
      .filter(({ images }) => !images.some(hasLayers))
      .flatMap(({ system, stored_images: images }) =>
        images.map((image) => [storedImageName(system, image.id), image] as const),
      ),
  );
  const images = [...named].flatMap(([name, stored]) => {
    const image = store.images.read(stored);
    return image === null ? [] : [{ ...image, names: [name] }];
  });
  return indexFiles(images);
}
