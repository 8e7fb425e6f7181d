/** Pure functions that select a base backup and a timeline for a time, or explain why there is none. */
import type { CoveredRange } from '../../../../contract/point-in-time.ts';
import { formatUtcDateTime, iso } from '../../../../contract/wording.ts';

export interface TimeLimit {
  at: number;
  /** A cutoff only excludes later data, so a WAL archive may end before it. */
  isCutoff: boolean;
}

/** pgBackRest rounds the end of a backup down to a second. */
const ROUNDING_MS = 1000;
const MAX_SPANS_SHOWN = 4;

const format = (at: number): string => formatUtcDateTime(iso(at));

/** Best first: the timeline that continues longest, which is the one that production is on, then the latest backup. */
export function rangesAt(ranges: readonly CoveredRange[], at: number): CoveredRange[] {
  const isSure = ({ from }: CoveredRange): number => Number(Date.parse(from) + ROUNDING_MS <= at);
  return ranges
    .filter(({ from, to }) => Date.parse(from) <= at && at <= Date.parse(to))
    .toSorted((a, b) => Date.parse(b.to) - Date.parse(a.to) || isSure(b) - isSure(a));
}

/** Returns -Infinity if there are no ranges. */
export const endOfRanges = (ranges: readonly CoveredRange[]): number =>
  Math.max(...ranges.map(({ to }) => Date.parse(to)));

export const timeWithin = (ranges: readonly CoveredRange[], { at, isCutoff }: TimeLimit): number =>
  isCutoff && ranges.length > 0 ? Math.min(at, endOfRanges(ranges)) : at;

/** Rounds inwards, so that every time that is shown is accepted. */
export function describeCoverage(ranges: readonly CoveredRange[]): string {
  const spans: { from: number; to: number }[] = [];
  for (const range of ranges.toSorted((a, b) => Date.parse(a.from) - Date.parse(b.from))) {
    const from = Date.parse(range.from);
    const to = Date.parse(range.to);
    const last = spans.at(-1);
    if (last === undefined || from > last.to) spans.push({ from, to });
    else last.to = Math.max(last.to, to);
  }
  const texts = spans
    .map(({ from, to }) => [Math.ceil(from / 1000) * 1000, to] as const)
    .flatMap(([from, to]) => (from <= to ? [`${format(from)} to ${format(to)}`] : []));
  if (texts.length === 0) return 'The WAL archive covers no time after a base backup.';
  const more = texts.length - MAX_SPANS_SHOWN;
  const shown = texts.slice(-MAX_SPANS_SHOWN).join(', and ');
  return `The WAL archive covers ${shown}${more > 0 ? ` (earlier ranges not shown: ${more})` : ''}.`;
}

/** @param copy The base backup that the user selected, if any. */
export function describeUncovered(ranges: readonly CoveredRange[], at: number, copy?: string): string {
  const cannot = `Cannot recover to ${format(at)}`;
  const [other] = rangesAt(ranges, at);
  if (other !== undefined) return `${cannot} from backup ${copy ?? ''}. Backup ${other.copy} covers that time.`;
  const earlier = ranges.filter(({ to }) => Date.parse(to) < at);
  const last = earlier.find(({ to }) => Date.parse(to) === endOfRanges(earlier));
  const covered = describeCoverage(ranges);
  if (ranges.length === 0) return `${cannot}. ${covered}`;
  if (last === undefined) return `${cannot}: that is before the first consistent point. ${covered}`;
  if (last.ends_at_gap || earlier.length < ranges.length)
    return `${cannot}: the WAL archive has a gap before that time. ${covered}`;
  return `${cannot}: that is after the last archived WAL record. ${covered} An idle database and a stopped archive look the same. To recover everything that was archived, omit the time.`;
}
