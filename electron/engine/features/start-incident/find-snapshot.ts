/** Finds the snapshot that a rebuild would use, and whether the operator may review it before its run starts. */
import { timeOfData } from '../../../contract/restore-points.ts';
import { nullIfRefused } from '../../../contract/errors.ts';
import type { SystemOutlook } from '../../../contract/incident-start.ts';
import type { RunPreparation } from '../../../contract/run-methods.ts';
import { isRebuild } from '../../../contract/step.ts';
import { findSuspicion } from '../../../contract/suspicion.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { changesSinceAccepted, selectSnapshot } from '../../rebuild/select-snapshot.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { PlannedSystem } from './plan-incident.ts';
import { leadingRestore } from '../../rebuild/leading-restore.ts';

/** The check of the target reports a snapshot that is missing or corrupt. */
export function findSnapshot(
  folder: DataFolder,
  { system, runbook, params, isAttacked }: PlannedSystem,
  { copies }: RunPreparation,
): SystemOutlook['snapshot'] {
  if (!isRebuild(runbook)) return null;
  const catalog = new SnapshotCatalog(folder.dataDir);
  const leading = leadingRestore(withExposedParams(runbook).steps)?.copy;
  const chosen = copies.find(({ name }) => leading === `{{${name}}}`)?.chosen;
  const madeAt = chosen == null ? null : timeOfData(chosen);
  const suspicions = folder.suspicions().get(system) ?? [];
  const snapshot = nullIfRefused(() =>
    selectSnapshot(catalog, system, params['snapshot'] ?? '', madeAt, { suspicions, isAttack: isAttacked }),
  );
  if (snapshot === null) return null;
  const changes = changesSinceAccepted(catalog, snapshot);
  const { id, taken_at } = snapshot;
  return findSuspicion(suspicions, Date.parse(taken_at)) === undefined
    ? { id, taken_at, changes, needs_review: changes?.length !== 0 }
    : { id, taken_at, changes, needs_review: false, is_suspect: true };
}
