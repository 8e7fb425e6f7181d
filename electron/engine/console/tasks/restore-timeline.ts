/** Builds the restore point timeline of the systems that an incident recovers. */
import type { CopySlot, OfferedCopy } from '../../../contract/copies.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import {
  createTimeline,
  type PointStatus,
  type RestoreTimeline,
  type TimelinePoint,
  type TimelineRequest,
  type TimelineSystem,
} from '../../../contract/restore-timeline.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import { isRebuild } from '../../../contract/step.ts';
import { findSuspicion, type Suspicion } from '../../../contract/suspicion.ts';
import type { CopyListings } from '../../recovery/copies/offer-copies.ts';
import { withExposedParams } from '../../system/definition/open-values.ts';
import { leadingRestore } from '../../system/rebuild/select-snapshot.ts';
import { SnapshotCatalog } from '../../system/snapshot/catalog.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';

/**
 * Lists all backup locations in parallel. One that cannot be listed becomes a track with a `problem`.
 * @param listings A cache. Pass the same one to several calls to query each store only once.
 * @throws EngineError if a runbook is unknown or invalid
 */
export async function readRestoreTimeline(
  folder: DataFolder,
  request: TimelineRequest,
  listings: CopyListings = new Map(),
): Promise<RestoreTimeline> {
  const suspicions = folder.suspicions();
  const systems = request.runbooks.map(async (id): Promise<TimelineSystem> => {
    const runbook = withExposedParams(folder.library.find(id).runbook);
    const { front, steps } = runbook;
    // A point in time would hide the later restore points.
    const { [RECOVERY_TIME]: _time, ...params } = request.params[id] ?? {};
    const { copies, questions } = await folder.runs.prepare({ id, mode: 'live', params }, listings);
    const takesTime = questions.some(({ name }) => name === RECOVERY_TIME);
    const own = suspicions.get(front.system) ?? [];
    const isReplaced = (name: string): boolean =>
      request.mode !== 'live' && front.params?.[name]?.[request.mode] !== undefined;
    const tracks = copies.map((slot) => {
      const isReplayed = takesTime && slot.before === undefined && slot.copies.some((copy) => copy.has_wal_archive);
      return {
        title: slot.title,
        param: slot.is_fixed === true || isReplaced(slot.name) ? null : slot.name,
        runbook: slot.called ?? id,
        check: slot.check,
        points: listPoints(slot, isReplayed ? own : null),
        wal: isReplayed ? { coverage: slot.coverage ?? null } : null,
        is_leading: leadingRestore(steps)?.copy === `{{${slot.name}}}`,
        problem: slot.problem,
      };
    });
    const catalog = new SnapshotCatalog(folder.dataDir);
    const snapshots = isRebuild(runbook) ? catalog.dated(front.system) : [];
    return {
      system: front.system,
      title: runbook.system?.title ?? front.title,
      runbook: id,
      rpo_s: optionalSeconds(front.targets?.rpo),
      tracks,
      snapshots: snapshots.map((one) => ({ ...one, is_corrupt: !catalog.isIntact(front.system, one.id) })),
      suspicions: [...own],
    };
  });
  return createTimeline(await Promise.all(systems));
}

/** @param ofArchive Set for a WAL archive whose target the selection chooses. */
function listPoints({ copies }: CopySlot, ofArchive: readonly Suspicion[] | null): TimelinePoint[] {
  return copies
    .filter(({ is_other_series }) => is_other_series !== true)
    .toReversed()
    .map((copy) => {
      const { name, value, size, made_at, newest_at, has_wal_archive, proven_at, note } = copy;
      // Signs at the end of an archive say nothing against a base backup from before the attack.
      const isEarlier = ofArchive !== null && findSuspicion(ofArchive, Date.parse(made_at)) === undefined;
      return {
        ...{ name, value, size, made_at, newest_at, proven_at },
        ...(has_wal_archive === true ? { has_wal_archive } : {}),
        note: isEarlier && copy.is_tampered === true ? '' : note,
        status: statusOf(copy, isEarlier),
      };
    })
    .sort((a, b) => Date.parse(a.made_at) - Date.parse(b.made_at));
}

function statusOf({ standing, suspect, is_tampered }: OfferedCopy, isBeforeSigns: boolean): PointStatus {
  if (is_tampered === true) return isBeforeSigns ? 'untested' : 'tampered';
  if (standing === 'failed') return 'failed';
  if (suspect !== undefined && !isBeforeSigns) return 'suspect';
  return standing === 'none' ? 'untested' : 'verified';
}
