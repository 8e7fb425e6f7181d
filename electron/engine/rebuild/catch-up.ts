/** A laptop that was switched off has a snapshot from long before the restore point. A live rebuild first catches up. */
import type { RestorePointSlot } from '../../contract/restore-points.ts';
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { different } from '../comparison/rows.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';

export interface CatchUpRequest {
  runbook: string;
  snapshot: Snapshot;
  opened: OpenedSnapshot;
  slots: readonly RestorePointSlot[];
  by: string;
  isAttack: boolean;
  print(line: string): void;
  signal: AbortSignal;
}

export interface CaughtUp {
  /** A new one, if the restore point has been read. */
  snapshot: Snapshot;
  /** The paths that the new snapshot has taken from the restore point. */
  newer?: string[];
  /** Its settings are known to be those of the restore point. */
  isCurrent?: boolean;
  /** Says what the restore point has, or may have, that this snapshot lacks. */
  lacking?: string | undefined;
}

export type CatchUp = (request: CatchUpRequest) => Promise<CaughtUp>;

export const lastMatchOf = (store: SnapshotCatalog, { system, id, taken_at }: Snapshot): number =>
  Date.parse(store.history(system).confirmed[id] ?? taken_at);

/** Returns true if nobody has looked at the server between this snapshot and the restore point. */
export function isBehind(store: SnapshotCatalog, snapshot: Snapshot, restorePoint: number): boolean {
  const isLatest = store.latestId(snapshot.system) === snapshot.id;
  return isLatest && modelOf(snapshot).isWholeServer === true && lastMatchOf(store, snapshot) < restorePoint;
}

/** @param lacking Empty if nothing is lacking. */
export function compareWithRestorePoint(lacking: string): ComparisonRow[] {
  if (lacking === '') return [];
  const cells = {
    part: 'files',
    item: 'Settings and software',
    production: 'As in the backup',
    found: 'As in the older snapshot',
  } as const;
  return [{ ...different(cells, { identity: [cells.item, lacking], effect: 'at-risk' }), reason: lacking }];
}
