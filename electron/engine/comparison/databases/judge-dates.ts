/** Decides from the dates in production's rows whether a backup's content is older than the backup. No side effects. */
import { DAY_MS, HOUR_MS } from '../../../contract/wording.ts';
import type { MeasuredTable } from '../../backups/core/measured-content.ts';
import { WRITTEN } from '../../backups/contents/row-dates.ts';
import { type DatabasePair, existedAt, fewest, type IndexedDatabase, most, type Timeline } from './timeline.ts';

/** The largest offsets of a local time from UTC. */
const ZONE_MS = { west: 12 * HOUR_MS, east: 14 * HOUR_MS };
/** A row can be committed this long after its date. */
const COMMIT_MS = HOUR_MS;
/** A job can take this long from the dump to the finished file. */
const JOB_MS = 12 * HOUR_MS;
/** This many different dates show steady use. People enter a plain day later more often than programs do a time. */
const STEADY_DATES = { times: 3, days: 10 };
/** Unless about all missing rows are later than the restored ones, old records were added. */
const LATER_SHARE = 0.8;

const spansOf = (table: MeasuredTable | undefined) => table?.dates?.spans ?? [];

/** Oldest first. */
const datesOf = (table: MeasuredTable | undefined): number[] => [
  ...new Set(spansOf(table).flatMap(({ first, last }) => [first, last])),
];

const hasOnlyDays = (table: MeasuredTable): boolean => datesOf(table).every((date) => date % DAY_MS === 0);

function countAfter(table: MeasuredTable, time: number, end: 'first' | 'last'): number {
  return spansOf(table).reduce((sum, span) => sum + (span[end] > time ? span.rows : 0), 0);
}

/** A row with an earlier date precedes the backup in any time zone. The dates lag by at most the age of the latest one. */
function cutoffOfDates(table: MeasuredTable, { cutoff, after }: Timeline): number {
  if (after === undefined) return -Infinity;
  if (hasOnlyDays(table)) return cutoff - DAY_MS - ZONE_MS.west;
  const latest = datesOf(table).findLast((date) => date <= after.at + ZONE_MS.east) ?? -Infinity;
  return cutoff - COMMIT_MS - Math.min(ZONE_MS.west, Math.max(0, after.at - latest));
}

/** Returns the date of the latest restored row, or null unless production's dates are comparable with it. */
function endOf(table: MeasuredTable, found: MeasuredTable | undefined, { after }: Timeline): number | null {
  if (after === undefined || table.dates === undefined || found?.latest_date === undefined) return null;
  const { column } = table.dates;
  const { latest_date: end, latest_column: other = '' } = found;
  if (WRITTEN.test(column) && WRITTEN.test(other)) return end;
  const hasAppointments = countAfter(table, after.at + ZONE_MS.east, 'last') > 0;
  const fitsCounts = fewest(table) - most(found) >= Math.max(1, countAfter(table, end, 'first'));
  return !hasAppointments && (column === other || fitsCounts) ? end : null;
}

/** Returns production's dates between the latest restored row and the backup. */
export function listSkippedDates(table: MeasuredTable, found: MeasuredTable | undefined, timeline: Timeline): number[] {
  const end = endOf(table, found, timeline) ?? Infinity;
  const cutoff = cutoffOfDates(table, timeline);
  return datesOf(table).filter((date) => date > end && date < cutoff);
}

/** Returns true if enough rows are dated after the backup to account for those that it lacks. */
export const hasNewerRows = (table: MeasuredTable, found: MeasuredTable, timeline: Timeline): boolean =>
  countAfter(table, cutoffOfDates(table, timeline), 'last') >= fewest(table) - most(found);

/** Rows that a baseline from before the backup already had were not imported afterwards. */
export function hadDates(baseline: IndexedDatabase | undefined, table: MeasuredTable, dates: number[]): boolean {
  const earlier = baseline?.byName.get(table.name);
  if (earlier?.dates?.column !== table.dates?.column) return false;
  return spansOf(earlier).some(({ first, last }) => dates.some((date) => first <= date && date <= last));
}

/** Tells rows that the backup has missed from old records that were imported after it. */
function predatesBackup(table: MeasuredTable, found: MeasuredTable, dates: number[], timeline: Timeline): boolean {
  const { before, cutoff } = timeline;
  const [first = cutoff] = dates;
  if (hadDates(before, table, dates)) return true;
  const later = countAfter(table, found.latest_date ?? 0, 'last');
  const hasSampledAllLater = countAfter(table, 0, 'last') > later;
  if (hasSampledAllLater && later < (fewest(table) - most(found)) * LATER_SHARE) return false;
  if (existedAt(table, cutoff) >= Math.min(most(table), most(found) + 1)) return true;
  const isBackdated = before?.byName.get(table.name)?.dates !== undefined && first < before.at - COMMIT_MS;
  const reachesBackup = cutoff - Math.max(...datesOf(table)) < (cutoff - first) / 4;
  return !isBackdated && reachesBackup && dates.length >= STEADY_DATES[hasOnlyDays(table) ? 'days' : 'times'];
}

export interface OldContent {
  /** What production has written since then is not in the backup. */
  at: number;
  tables: MeasuredTable[];
  /** No running job explains that age. */
  isStale: boolean;
}

export function findOldContent({ wanted, found, timeline }: DatabasePair): OldContent | null {
  // A dump is at least as new as the latest row of any of its tables.
  const end = Math.max(...wanted.tables.flatMap((table) => endOf(table, found.byName.get(table.name), timeline) ?? []));
  const gaps = wanted.tables.flatMap((table) => {
    const restored = found.byName.get(table.name);
    const dates = listSkippedDates(table, restored, timeline).filter((date) => date > end);
    if (restored === undefined || dates.length === 0 || !predatesBackup(table, restored, dates, timeline)) return [];
    const at = Math.max(end, spansOf(table).find(({ last }) => last > end)?.first ?? end);
    return { table, at, isStale: at < cutoffOfDates(table, timeline) - JOB_MS };
  });
  if (gaps.length === 0) return null;
  return {
    at: Math.min(...gaps.map(({ at }) => at)),
    tables: gaps.map(({ table }) => table),
    isStale: gaps.some(({ isStale }) => isStale),
  };
}
