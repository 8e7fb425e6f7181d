/**
 * Decides which timeline of a WAL archive is production's. PostgreSQL follows the highest one, which may be that of a
 * test restore that archived into the same repository. No side effects.
 */

/** Times are Unix milliseconds. */
export interface ArchivedTimeline {
  timeline: number;
  /** Its first and last timestamp. It ends at Infinity if its last segment is unreadable, which recovery then reports. */
  startMs: number;
  endMs: number;
  /** False if it branched off before the base backup. */
  isReachable: boolean;
}

export interface TimelineSelection {
  timeline: number;
  /** Set if production has moved to a timeline that this base backup cannot reach. */
  movedTo: number | null;
}

/** Checkpoints are dated in whole seconds, so the higher timeline wins within one. */
const secondOf = ({ endMs }: ArchivedTimeline): number => Math.floor(endMs / 1000);

/**
 * Production is on the timeline that was written last. A backup is taken from production, so it rules out the timelines
 * that had already branched off.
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
