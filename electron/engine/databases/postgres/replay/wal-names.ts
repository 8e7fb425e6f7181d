/**
 * A WAL segment name is the timeline plus the two halves of the segment number, eight hex digits each. Names sort
 * lexically.
 */
import { faultCorrupt, type FoundFault } from '../../../backups/core/fault.ts';

/** Returns the segment name of an archive file, ignoring any checksum or extension, or null for other files. */
export function segmentOf(fileName: string): string | null {
  return /\.(?:backup|partial|tmp)(?:[-.]|$)/u.test(fileName)
    ? null
    : (/^[0-9A-F]{24}(?=$|[-.])/u.exec(fileName)?.[0] ?? null);
}

/** Possible wraparound values of the lower half, for segment sizes from 1 GB down to 1 MB. */
const SEGMENTS_PER_LOG = Array.from({ length: 11 }, (_, power) => 4 << power);

export const timelineOf = (segment: string): number => Number.parseInt(segment.slice(0, 8), 16);

/** Returns the part of the name that is the same on every timeline. */
export const positionOf = (segment: string): string => segment.slice(8);

const hex = (value: number): string => Math.floor(value).toString(16).toUpperCase();

export const historyFileOf = (timeline: number): string => `${hex(timeline).padStart(8, '0')}.history`;

export const positionOfLsn = (lsn: number, segmentSize: number): string =>
  [lsn / 2 ** 32, (lsn % 2 ** 32) / segmentSize].map((half) => hex(half).padStart(8, '0')).join('');

export const formatLsn = (lsn: number): string => `${hex(lsn / 2 ** 32)}/${hex(lsn % 2 ** 32)}`;

export function parseLsn(text: string): number {
  const [high = '', low = ''] = text.split('/');
  return Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16);
}

/** Returns the name that PostgreSQL gave a segment, a timeline history or a backup history file. */
export function walFileOf(fileName: string): string | null {
  return segmentOf(fileName) ?? /^[0-9A-F]{8}\.history|^[0-9A-F]{24}\.[0-9A-F]{8}\.backup/u.exec(fileName)?.[0] ?? null;
}

export function follows(before: string, after: string): boolean {
  const half = (segment: string, at: number): number => Number.parseInt(segment.slice(at, at + 8), 16);
  const logs = half(after, 8) - half(before, 8);
  const next = half(before, 16) + 1;
  return logs === 0 ? half(after, 16) === next : logs === 1 && half(after, 16) === 0 && SEGMENTS_PER_LOG.includes(next);
}

/**
 * Finds gaps from the segment names alone. After a timeline switch, the end of the earlier timeline may be abandoned,
 * so only a replay can verify that range.
 * @param own first and last segment that the backup needs to reach consistency
 * @param isToTheEnd whether all later segments are required too
 */
export function findWalGap(
  segments: Iterable<string>,
  own: { first: string; last: string },
  isToTheEnd: boolean,
): FoundFault | null {
  const sorted = [...new Set(segments)].filter((segment) => segment >= own.first).toSorted();
  const absent = [own.first, own.last].find((segment) => !sorted.includes(segment));
  if (absent !== undefined)
    return faultCorrupt(`WAL segment ${absent} is missing from the archive, and PostgreSQL cannot start without it`);
  const newest = sorted.at(-1) ?? own.last;
  for (const [index, after] of sorted.entries()) {
    const before = sorted[index - 1];
    if (before === undefined || timelineOf(before) !== timelineOf(after) || follows(before, after)) continue;
    if (after <= own.last || (isToTheEnd && timelineOf(after) === timelineOf(newest)))
      return faultCorrupt(
        `the WAL archive has a gap between ${before} and ${after}, so later changes cannot be recovered. Take a new backup now`,
      );
  }
  return null;
}
