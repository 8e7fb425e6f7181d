/** Estimates the size of a rebuild's data from its restore points. A snapshot's own sizes can be months old, or missing. */
import type { CopySlot } from '../../contract/copies.ts';
import type { Runbook } from '../../contract/runbook.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { stageRequestOf } from '../../contract/step.ts';
import { dataItemOfTarget } from '../runbooks/system-file/rebuild/data-of-target.ts';

/** Without a restore test, only the size of the backup itself is known, which may be compressed. */
export function withRestoredSizes(
  snapshot: Snapshot,
  { steps, system }: Runbook,
  slots: readonly CopySlot[],
): Snapshot {
  const sizes = new Map(
    steps.flatMap(({ block }) => {
      const order = stageRequestOf(block);
      const chosen = slots.find(({ name }) => order?.copy === `{{${name}}}`)?.chosen;
      const item = dataItemOfTarget(system?.definition ?? {}, block.at?.name ?? '', snapshot);
      if (chosen == null || item === null) return [];
      const measured = item.kind === 'database' ? chosen.database_bytes : chosen.files_bytes;
      return [[item.id, measured ?? Math.max(chosen.size, item.size ?? 0)] as const];
    }),
  );
  return { ...snapshot, data: snapshot.data.map((item) => ({ ...item, size: sizes.get(item.id) ?? item.size })) };
}
