/** Supplies `estimateSizes` with a stored snapshot. */
import type { Snapshot } from '../../contract/snapshot.ts';
import { isRebuild } from '../../contract/step.ts';
import type { BlobRef } from '../snapshots/store/oci.ts';
import type { SnapshotStore } from '../snapshots/store/store.ts';
import { estimateSizes, type RecoverySizes, type SizeFacts, type ImageBytes } from './restored-sizes.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { readUnpackedSize } from '../snapshots/store/unpacked-size.ts';

function listLayers({ images }: SnapshotStore, snapshot: Pick<Snapshot, 'stored_images'>): BlobRef[] {
  const layers = snapshot.stored_images.flatMap((image) => images.read(image)?.content.layers ?? []);
  return [...new Map(layers.map((layer) => [layer.digest, layer])).values()];
}

function readLayerBytes(store: SnapshotStore, snapshot: Pick<Snapshot, 'stored_images'>): number {
  return listLayers(store, snapshot).reduce((sum, { size }) => sum + size, 0);
}

/** A host gets the images of its databases in an archive of their own, so a layer that others share is sent twice. */
export function readImageBytes(store: SnapshotStore, snapshot: Snapshot): ImageBytes {
  const stored = readLayerBytes(store, snapshot);
  // The disks of a cluster's nodes are not checked.
  if (modelOf(snapshot).site !== 'server') return { stored, unpacked: stored, sent: stored };
  const unpacked = listLayers(store, snapshot)
    .map((layer) => readUnpackedSize(layer, store.images.blobPath(layer.digest)))
    .reduce((sum, size) => sum + size, 0);
  const { workloads, database_servers: servers } = snapshot;
  const early = workloads.filter(({ name }) => servers.some(({ id }) => id === name)).map(({ image }) => image?.id);
  if (early.length === 0) return { stored, unpacked, sent: stored };
  const archives = [...Map.groupBy(snapshot.stored_images, ({ id }) => early.includes(id)).values()];
  const sent = archives.reduce((sum, images) => sum + readLayerBytes(store, { stored_images: images }), 0);
  return { stored, unpacked, sent };
}

/** @param selected Defaults to the latest snapshot. */
export function readSizes(
  store: SnapshotStore,
  facts: Omit<SizeFacts, 'snapshot'>,
  selected?: Snapshot,
): RecoverySizes {
  const snapshot = selected ?? (isRebuild(facts.runbook) ? store.latest(facts.runbook.front.system) : null);
  return estimateSizes(
    { ...facts, snapshot },
    snapshot === null ? { stored: 0, unpacked: 0, sent: 0 } : readImageBytes(store, snapshot),
  );
}
