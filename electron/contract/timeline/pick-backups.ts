/** Picks the backup of each track of one system for a time, and the target for its WAL archives. */
import { findSuspicion, suspectAfter } from '../suspicion.ts';
import type { PointStatus, TimelinePoint, TimelineSystem, TimelineTrack } from './schemas.ts';

export interface PickedBackup {
  track: TimelineTrack;
  point: TimelinePoint;
  status: PointStatus;
  /** The time of the restored data. */
  dataAt: number;
  /** It holds data from a suspect period, whatever its test says. */
  isSuspect: boolean;
  /** No backup is early enough, so this is the oldest. */
  isTooLate: boolean;
}

export interface SystemPick {
  backups: PickedBackup[];
  walTarget: number | null;
  /** A WAL archive does not cover the wanted time, so the target is earlier. */
  hasWalGap: boolean;
}

const SECOND_MS = 1000;
const madeAt = ({ made_at }: TimelinePoint): number => Date.parse(made_at);

export function pickBackups(system: TimelineSystem, at: number): SystemPick {
  const tracks = system.tracks.filter(({ points }) => points.length > 0);
  const archives = tracks.filter(({ wal }) => wal !== null);
  const wanted = archives.length === 0 ? null : wantedWalTarget(system, archives, at);
  const walTarget = wanted === null ? null : Math.min(...archives.map((track) => lastCovered(track, wanted)));
  // A run with a point in time only accepts backups from before it.
  const limit = walTarget === null ? at : Math.min(at, walTarget - 1);
  return {
    backups: tracks.flatMap((track) => pickOfTrack(system, track, limit, walTarget) ?? []),
    walTarget,
    hasWalGap: walTarget !== wanted,
  };
}

/** Returns the latest time that a track's WAL archive is known to reach. */
export function endOfArchive({ wal, points }: TimelineTrack): number {
  const ends = wal?.coverage?.map(({ to }) => to) ?? points.map(({ newest_at, made_at }) => newest_at ?? made_at);
  return Math.max(...ends.map((end) => Date.parse(end)));
}

/** Returns null if the archives are replayed to their end. */
function wantedWalTarget(system: TimelineSystem, archives: readonly TimelineTrack[], at: number): number | null {
  const isAttacked = findSuspicion(system.suspicions, Infinity) !== undefined;
  // An archive whose coverage is unknown may reach into the attack.
  const endsEarlier = (track: TimelineTrack): boolean =>
    endOfArchive(track) <= at && !(isAttacked && track.wal?.coverage === null);
  if (archives.every(endsEarlier)) return null;
  // The rest of the last clean job is trusted, but that is no reason to replay more WAL than the other parts need.
  const cleanTimes = system.suspicions.flatMap((one) =>
    one.last_clean_at !== null && at <= suspectAfter(one) ? [Date.parse(one.last_clean_at)] : [],
  );
  const others = system.tracks.flatMap(({ wal, points }) => (wal === null ? (latestUntil(points, at) ?? []) : []));
  const justAfter = others.map((point) => (Math.floor(madeAt(point) / SECOND_MS) + 1) * SECOND_MS);
  return Math.max(Math.min(at, ...cleanTimes), ...justAfter);
}

/** Returns the latest covered time up to `wanted`, or else the earliest covered time. */
function lastCovered({ wal }: TimelineTrack, wanted: number): number {
  const ranges = wal?.coverage ?? [];
  if (ranges.length === 0) return wanted;
  const begun = ranges.filter(({ from }) => Date.parse(from) <= wanted);
  return begun.length === 0
    ? Math.min(...ranges.map(({ from }) => Date.parse(from)))
    : Math.min(wanted, Math.max(...begun.map(({ to }) => Date.parse(to))));
}

function pickOfTrack(
  { suspicions }: TimelineSystem,
  track: TimelineTrack,
  limit: number,
  walTarget: number | null,
): PickedBackup | undefined {
  const { points, wal } = track;
  // The latest base backup may be on a timeline that production has left.
  const early =
    (wal === null ? undefined : baseFor(track, walTarget ?? endOfArchive(track))) ?? latestUntil(points, limit);
  const point = early ?? points[0];
  if (point === undefined) return undefined;
  const dataAt = Math.max(madeAt(point), wal === null ? -Infinity : (walTarget ?? endOfArchive(track)));
  const isSuspect =
    point.status === 'suspect' || point.status === 'tampered' || findSuspicion(suspicions, dataAt) !== undefined;
  const status = isSuspect && point.status !== 'tampered' && point.status !== 'failed' ? 'suspect' : point.status;
  return { track, point, status, dataAt, isSuspect, isTooLate: early === undefined };
}

/** Returns the latest base backup that can be recovered to the time. */
function baseFor({ wal, points }: TimelineTrack, target: number): TimelinePoint | undefined {
  const ranges = (wal?.coverage ?? []).filter(({ from, to }) => Date.parse(from) <= target && target <= Date.parse(to));
  return ranges.length === 0 ? undefined : points.findLast(({ name }) => ranges.some(({ copy }) => copy === name));
}

/** A binary search, because it runs for every track at every restore point. */
function latestUntil(points: readonly TimelinePoint[], at: number): TimelinePoint | undefined {
  let low = 0;
  let high = points.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const point = points[middle];
    if (point !== undefined && madeAt(point) <= at) low = middle + 1;
    else high = middle;
  }
  return points[low - 1];
}
