/**
 * Finds out whether a recovery to a time must stop at a position instead. PostgreSQL replays everything before the next
 * commit. It fails if there is none, and DROP DATABASE removes its files before it commits.
 */
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { listSegmentsOfTimeline } from './read-coverage.ts';
import type { RecoveryTarget } from './recovery-target.ts';
import type { WalReader } from './wal-reader.ts';

/** Limits the search through a bulk load without commits. A drop that is missed is detected after recovery. */
const SEGMENTS_SEARCHED = 32;

type CoveredTarget = RecoveryTarget & { range: CoveredRange };

export async function withStopPosition(wal: WalReader, target: CoveredTarget): Promise<CoveredTarget> {
  const { at, range } = target;
  const end = range.end_lsn;
  if (end === null) return target;
  const atEnd = { ...target, stop: { lsn: end, isBeforeDrop: false } };
  const segments = await listSegmentsOfTimeline(wal, range.timeline);
  const later = segments.slice(await findFirstAfter(wal, segments, at));
  for (const name of later.slice(0, SEGMENTS_SEARCHED)) {
    const segment = await wal.segment(name);
    if (segment === null) return target;
    const { transactions, previousLsn, lastDropLsn } = segment;
    const next = transactions.find((one) => one.at > at);
    if (next === undefined) continue;
    if (next.lsn > end) return atEnd;
    const lsn = transactions[transactions.indexOf(next) - 1]?.lsn ?? previousLsn;
    const hasDrop = lsn !== null && lastDropLsn !== null && lastDropLsn > lsn;
    return hasDrop ? { ...target, stop: { lsn, isBeforeDrop: true } } : target;
  }
  return later.length > SEGMENTS_SEARCHED ? target : atEnd;
}

/** Returns the index after the last segment whose timestamps are all up to this time. */
async function findFirstAfter(wal: WalReader, segments: readonly string[], at: number): Promise<number> {
  let low = 0;
  let high = segments.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const end = await wal.findEnd(segments.slice(0, middle + 1));
    if (end.at > at) high = middle;
    else low = middle + 1;
  }
  return low;
}
