/** Supplies `estimateSizes` with a stored snapshot. */
import type { Snapshot } from '../../contract/snapshot.ts';
import { isRebuild } from '../../contract/step.ts';
import type { SnapshotStore } from '../snapshots/store/store.ts';
import { estimateSizes, type RecoverySizes, type SizeFacts } from './restored-sizes.ts';

export function readLayerBytes({ images }: SnapshotStore, snapshot: Snapshot): number {
  const layers = snapshot.stored_images.flatMap((image) => images.read(image)?.content.layers ?? []);
  return [...new Map(layers.map(({ digest, size }) => [digest, size])).values()].reduce((a, b) => a + b, 0);
}

/** @param selected Defaults to the latest snapshot. */
export function readSizes(
  store: SnapshotStore,
  facts: Omit<SizeFacts, 'snapshot'>,
  selected?: Snapshot,
): RecoverySizes {
  const snapshot = selected ?? (isRebuild(facts.runbook) ? store.latest(facts.runbook.front.system) : null);
  return estimateSizes({ ...facts, snapshot }, snapshot === null ? 0 : readLayerBytes(store, snapshot));
}
