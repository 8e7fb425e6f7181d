/** Warns if production may have been upgraded between a snapshot and the restore point. */
import type { RebuildFinding } from '../../contract/rebuild.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { DAY_MS, formatUtcDateTime } from '../../contract/wording.ts';
import { WARN_AFTER_DAYS } from '../snapshots/checks/judge-freshness.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { warning } from './findings.ts';

/** A refresh that finds no change stores no snapshot, so the age counts from the last such refresh. */
export function checkSnapshotAge(
  store: SnapshotCatalog,
  snapshot: Snapshot,
  restorePoint: number | null,
): RebuildFinding[] {
  if (restorePoint === null) return [];
  const matchedAt = store.history(snapshot.system).confirmed[snapshot.id] ?? snapshot.taken_at;
  const days = Math.floor((restorePoint - Date.parse(matchedAt)) / DAY_MS);
  if (days < WARN_AFTER_DAYS.otherwise) return [];
  const text = `The snapshot is stale: it last matched production on ${formatUtcDateTime(matchedAt)}, ${days} days before the restore point. Old software and keys may start on newer data.`;
  const fix =
    'If production changed in that time, use a newer snapshot or an earlier restore point, or repeat the change on the new site.';
  return [warning('snapshot-age', text, fix)];
}
