/**
 * Recovery to a time replays everything before the next commit, and DROP DATABASE removes its files before it commits.
 * Recovery must then stop at a position instead, directly after the last transaction that it keeps.
 */
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { listSegmentsOfTimeline } from './read-coverage.ts';
import type { RecoveryTarget } from './recovery-target.ts';
import type { WalReader } from './wal-reader.ts';

/** Limits the search through a bulk load without commits. A drop that is missed is detected after recovery. */
const SEGMENTS_SEARCHED = 32;

type CoveredTarget = RecoveryTarget & { range: CoveredRange };

export async function withStopBeforeDrop(wal: WalReader, target: CoveredTarget): Promise<CoveredTarget> {
  const { at, range } = target;
  const segments = await listSegmentsOfTimeline(wal, range.timeline);
  const first = await findFirstAfter(wal, segments, at);
  for (const name of segments.slice(first, first + SEGMENTS_SEARCHED)) {
    const segment = await wal.segment(name);
    if (segment === null) break;
    const { transactions, previousLsn, lastDropLsn } = segment;
    const next = transactions.findIndex((one) => one.at > at);
    if (next === -1) continue;
    const lsn = transactions[next - 1]?.lsn ?? previousLsn;
    const hasDrop = lsn !== null && lastDropLsn !== null && lastDropLsn > lsn;
    return hasDrop && lsn <= (range.end_lsn ?? 0) ? { ...target, stopLsn: lsn } : target;
  }
  return target;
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
