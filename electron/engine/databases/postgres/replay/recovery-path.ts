/** The way of a recovery through a WAL archive: its timeline, its segments, and where it stops. */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { iso } from '../../../../contract/wording.ts';
import { type BaseBackup, type Branch, readBranches, segmentsOnPath } from './read-coverage.ts';
import type { RecoveryTarget } from './recovery-target.ts';
import { formatLsn, historyFileOf, positionOf, timelineOf } from './wal-names.ts';
import type { WalReader } from './wal-reader.ts';

export interface RecoveryPath {
  /** Null if there is nothing to choose from, or the archive cannot be read without a server. */
  timeline: number | null;
  /** Sorted by name. Without a target, those of other timelines are left out. */
  segments: readonly string[];
  target: RecoveryTarget | undefined;
  /** A higher timeline that is not followed, although PostgreSQL would by default. */
  passedOver?: number | undefined;
  /** A timeline with transactions from after the base backup, which the recovered data lacks. */
  rival?: number | undefined;
  /** Production's timeline, if this base backup cannot reach it. */
  movedTo?: number | undefined;
}

type Base = Pick<BaseBackup, 'endedMs' | 'wal'>;

interface ReadTimeline extends ArchivedTimeline {
  branches: readonly Branch[];
  own: readonly string[];
}

/** Follows PostgreSQL's default, unless the target has a timeline. */
export const plainPath = (segments: readonly string[], target: RecoveryTarget | undefined): RecoveryPath => ({
  timeline: target?.range?.timeline ?? null,
  segments,
  target,
});

/** Reads no file unless the archive has a higher timeline than the base backup. */
export async function findRecoveryPath(
  wal: WalReader,
  base: Base,
  target: RecoveryTarget | undefined,
): Promise<RecoveryPath> {
  const ofBackup = timelineOf(base.wal.last);
  const numbers = [...new Set(wal.files.names.map(timelineOf))].filter((timeline) => timeline > ofBackup);
  if (target !== undefined || numbers.length === 0) return plainPath(wal.segments, target);
  const higher: ReadTimeline[] = [];
  for (const timeline of numbers.toSorted((a, b) => a - b)) higher.push(await readTimeline(wal, timeline, base));
  const hasUnreadHistory = higher.some(
    ({ timeline, branches }) => branches.length === 0 && wal.files.names.includes(historyFileOf(timeline)),
  );
  if (hasUnreadHistory) return plainPath(wal.segments, target);
  const own = await readTimeline(wal, ofBackup, base);
  const { timeline, movedTo } = selectTimeline(own, higher, base.endedMs);
  const followed = higher.find((one) => one.timeline === timeline) ?? own;
  const ofBase = wal.segments.filter((segment) => base.wal.first <= segment && segment <= base.wal.last);
  return {
    timeline,
    segments: [...new Set([...ofBase, ...segmentsOnPath(wal, timeline, followed.branches)])].toSorted(),
    target,
    passedOver: higher.findLast((one) => one.timeline > timeline)?.timeline,
    rival: await findRival(wal, [own, ...higher], followed, base),
    movedTo: movedTo ?? undefined,
  };
}

async function readTimeline(wal: WalReader, timeline: number, base: Base): Promise<ReadTimeline> {
  const branches = await readBranches(wal, timeline);
  const own = wal.segments.filter((segment) => timelineOf(segment) === timeline);
  const end = await wal.findEnd(own);
  // The first segment of a timeline begins with a copy of its parent's records.
  const first = (await wal.segment(own[0] ?? ''))?.times.find(({ lsn }) => lsn >= (branches.at(-1)?.lsn ?? 0));
  const ofBackup = timelineOf(base.wal.last);
  const leavesAt = branches.find(({ parent }) => parent === ofBackup)?.position ?? '';
  return {
    timeline,
    branches,
    own,
    startMs: first?.at ?? -Infinity,
    endMs: end.isFinal ? end.at : Infinity,
    isReachable: timeline === ofBackup || leavesAt >= positionOf(base.wal.last),
  };
}

async function findRival(
  wal: WalReader,
  all: readonly ReadTimeline[],
  followed: ReadTimeline,
  { endedMs }: Base,
): Promise<number | undefined> {
  for (const { timeline, branches, own, endMs } of all) {
    if (timeline === followed.timeline || endMs <= endedMs) continue;
    const apartFrom = followed.branches.find(({ parent }) => parent === timeline) ?? branches.at(-1);
    const apart = own.filter((segment) => positionOf(segment) >= (apartFrom?.position ?? ''));
    const last = await wal.findEnd(apart, ({ transactions }) =>
      transactions.filter(({ lsn }) => lsn >= (apartFrom?.lsn ?? 0)),
    );
    if (last.at > endedMs || !last.isFinal) return timeline;
  }
  return undefined;
}

/** @param newest The last segment that the backup tool knows of, on any timeline. */
export function lastSegmentOf({ timeline, segments, target }: RecoveryPath, newest: string | null): string | null {
  const isOnPath = timeline === null || target !== undefined || timelineOf(newest ?? '') === timeline;
  return isOnPath ? newest : (segments.at(-1) ?? null);
}

/** The standard commands take their recovery settings from these. */
export function factsOfPath(path: RecoveryPath, first: string | undefined, newest: string | null): BackupFacts {
  const { timeline, target, rival, movedTo } = path;
  const last = lastSegmentOf(path, newest);
  return {
    ...(first !== undefined && last !== null && { wal_start: first, wal_end: last }),
    ...(timeline !== null && { timeline }),
    ...(rival !== undefined && { rival_timeline: rival }),
    ...(movedTo !== undefined && { moved_to_timeline: movedTo }),
    ...(target !== undefined && { target_time: iso(target.at) }),
    ...(target?.stop !== undefined && { target_lsn: formatLsn(target.stop.lsn) }),
    ...(target?.stop?.isBeforeDrop === true && { stopped_before_drop: true }),
  };
}

/** Times are Unix milliseconds. */
interface ArchivedTimeline {
  timeline: number;
  /** Its first and last timestamp. It ends at Infinity if its last segment is unreadable, which recovery then reports. */
  startMs: number;
  endMs: number;
  /** False if it branched off before the base backup. */
  isReachable: boolean;
}

interface TimelineSelection {
  timeline: number;
  /** Set if production has moved to a timeline that this base backup cannot reach. */
  movedTo: number | null;
}

/** Checkpoints are dated in whole seconds, so the higher timeline wins within one. */
const secondOf = ({ endMs }: ArchivedTimeline): number => Math.floor(endMs / 1000);

/**
 * Decides which timeline of a WAL archive is production's. PostgreSQL follows the highest one, which may be that of a
 * test restore that archived into the same repository. Production is on the timeline that was written last. A backup is
 * taken from production, so it rules out the timelines that had already branched off.
 * @param own The timeline of the base backup.
 */
export function selectTimeline(
  own: ArchivedTimeline,
  higher: readonly ArchivedTimeline[],
  backupEndedMs: number,
): TimelineSelection {
  const latestFirst = [own, ...higher]
    .filter(({ isReachable, startMs }) => isReachable || startMs > backupEndedMs)
    .toSorted((a, b) => secondOf(b) - secondOf(a) || b.timeline - a.timeline);
  const [latest = own] = latestFirst;
  const { timeline } = latestFirst.find(({ isReachable }) => isReachable) ?? own;
  return { timeline, movedTo: latest.isReachable ? null : latest.timeline };
}
