/** Builds the restore point timeline of the systems that an incident recovers. */
import { judgeRestorePoint, type OfferedRestorePoint } from '../../../contract/restore-points.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import {
  createTimeline,
  type RestoreTimeline,
  type TimelinePoint,
  type TimelineRequest,
  type TimelineSystem,
} from '../../../contract/restore-timeline.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import { isRebuild } from '../../../contract/step.ts';
import { findSuspicion, type Suspicion } from '../../../contract/suspicion.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { snapshotAvailableRunbooks } from '../../recovery/run/manager/judge-start.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listRestorePoints } from '../../data-folder/open/list-restore-points.ts';
import { builtInsOf } from '../../data-folder/open/run-readiness-checks.ts';
import type { FindRunbook } from '../../recovery/run/manager/start.ts';
import { leadingRestore } from '../../rebuild/leading-restore.ts';
import { iso } from '../../../contract/wording.ts';
import { listBestCopies } from '../../recovery/point-selection/best-locations.ts';
import { withoutOwnedDatabases } from '../../runbooks/system-file/cluster/database-owners.ts';
import { isDataUnknown } from '../../snapshots/checks/judge-unknown-data.ts';
import { paramsOfStandby } from './standby-points.ts';

/**
 * Lists all backup locations in parallel. One that cannot be listed becomes a track with a `problem`.
 * @param listings A cache. Pass the same one to several calls to query each store only once.
 * @throws EngineError if a runbook is unknown or invalid
 */
export function readRestoreTimeline(
  folder: DataFolder,
  request: TimelineRequest,
  listings: RestorePointListings = new Map(),
): Promise<RestoreTimeline> {
  return folder.library.withOneListing(() => read(folder, request, listings));
}

async function read(
  folder: DataFolder,
  request: TimelineRequest,
  listings: RestorePointListings,
): Promise<RestoreTimeline> {
  const suspicions = folder.suspicions();
  const findRunbook: FindRunbook = (id) => folder.library.find(id);
  const systems = request.runbooks.map(async (id): Promise<TimelineSystem> => {
    const written = findRunbook(id).runbook;
    // A point in time would hide the later restore points.
    const { [RECOVERY_TIME]: _time, ...given } = request.params[id] ?? {};
    const params = { ...paramsOfStandby(written, request.targets?.[id]), ...given };
    const run = snapshotAvailableRunbooks({ findRunbook, builtIns: builtInsOf(folder, written) }, written, params);
    const { runbook } = run.root;
    const { front, steps } = runbook;
    const copies = await listRestorePoints({ ...folder, suspicions: () => suspicions }, run, { listings });
    const own = suspicions.get(front.system) ?? [];
    const isReplaced = (name: string): boolean =>
      request.mode !== 'live' && written.front.params?.[name]?.[request.mode] !== undefined;
    const tracks = copies.map((slot) => {
      const takesTime = slot.takesTime && slot.before === undefined && front.params?.[RECOVERY_TIME] !== undefined;
      const isReplayed = takesTime && slot.copies.some((copy) => copy.has_wal_archive);
      // Only a live run has a parameter for each `restore` step. A rehearsal takes the latest backup.
      const takesLatest = request.mode !== 'live' && written.front.params?.[slot.name] === undefined;
      const series = slot.copies.filter(({ is_other_series }) => is_other_series !== true);
      // A restore point that no parameter selects comes from the location that the step finds by itself.
      const offered = takesLatest ? series.filter(({ location }) => location === slot.chosen?.location) : series;
      const best = isReplayed ? withOneArchive(offered, request.locations) : listBestCopies(offered, request.locations);
      const points = listPoints(best, isReplayed ? own : null);
      return {
        title: slot.title,
        param: slot.isFixed || takesLatest || isReplaced(slot.name) ? null : slot.name,
        runbook: slot.called ?? id,
        check: slot.check,
        points: takesLatest && !isReplayed ? points.slice(-1) : points,
        failed: listPoints(offered, null)
          .filter(({ status }) => status === 'failed')
          .toReversed(),
        has_several_locations: new Set(offered.map(({ location }) => location)).size > 1,
        is_partial: slot.isPartial,
        has_own_commands: !slot.isVerifiedInRun,
        wal: isReplayed ? { coverage: slot.coverages?.get(best[0]?.location) ?? null } : null,
        is_leading: leadingRestore(steps)?.copy === `{{${slot.name}}}`,
        problem: slot.problem,
      };
    });
    const catalog = new SnapshotCatalog(folder.dataDir);
    const snapshots = isRebuild(written) ? catalog.dated(front.system) : [];
    const latest = snapshots.length === 0 ? null : attempt(() => catalog.latest(front.system));
    const settings = runbook.system?.definition.snapshot;
    const excluded = Object.keys(settings?.exclude ?? {});
    const ownData = latest === null ? [] : withoutOwnedDatabases(latest, settings).data;
    const isStated = runbook.system?.definition.not_needed?.backups !== undefined;
    const isKnown = latest !== null && (isStated || !isDataUnknown(latest, excluded));
    return {
      system: front.system,
      title: runbook.system?.title ?? front.title,
      runbook: id,
      rpo_s: optionalSeconds(front.targets?.rpo),
      tracks,
      listed_at: iso(folder.options.clock.now()),
      has_no_data: tracks.length === 0 && isKnown && ownData.every((item) => excluded.includes(item.id)),
      snapshots: snapshots.map((one) => ({ ...one, is_corrupt: !catalog.isIntact(front.system, one.id) })),
      suspicions: [...own],
    };
  });
  return createTimeline(await Promise.all(systems));
}

/** Each location has its own WAL archive, so a track takes its base backups from only one. */
function withOneArchive(copies: readonly OfferedRestorePoint[], selected?: readonly string[]): OfferedRestorePoint[] {
  const best = listBestCopies(copies, selected);
  const leading = best.find(({ standing, is_tampered }) => standing !== 'failed' || is_tampered === true) ?? best[0];
  return copies.filter(({ location }) => location === leading?.location);
}

/** @param ofArchive Set for a WAL archive whose target the selection chooses. */
function listPoints(copies: readonly OfferedRestorePoint[], ofArchive: readonly Suspicion[] | null): TimelinePoint[] {
  return copies
    .toReversed()
    .map((copy) => {
      const { name, value, location, size, made_at, newest_at, has_wal_archive, proven_at, note } = copy;
      // Signs at the end of an archive say nothing against a base backup from before the attack.
      const isEarlier = ofArchive !== null && findSuspicion(ofArchive, Date.parse(made_at)) === undefined;
      return {
        name,
        value,
        location,
        size,
        made_at,
        newest_at,
        proven_at,
        ...(has_wal_archive === true ? { has_wal_archive } : {}),
        ...(copy.is_from_future === true ? { is_from_future: copy.is_from_future } : {}),
        ...(copy.findings && { findings: copy.findings }),
        note: isEarlier && copy.is_tampered === true ? '' : note,
        status: judgeRestorePoint(copy, isEarlier),
      };
    })
    .sort((a, b) => Date.parse(a.made_at) - Date.parse(b.made_at));
}
