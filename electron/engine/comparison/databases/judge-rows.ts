/** Decides whether a restored table lacks rows that it should have. No side effects. */
import { isDeepStrictEqual } from 'node:util';
import { DAY_MS } from '../../../contract/wording.ts';
import type { MeasuredTable } from '../../backups/core/measured-content.ts';
import { hadDates, hasNewerRows, listSkippedDates } from './judge-dates.ts';
import { type DatabasePair, existedAt, fewest, most, type Timeline } from './timeline.ts';
import {
  explained,
  LOST,
  LOST_UNLESS_DELETED,
  MAY_BE_DELETED,
  MAY_BE_NEWER,
  type LossVerdict,
} from './loss-verdict.ts';

/** Neither a sample nor the time of a backup is exact enough to prove a smaller loss. */
const FAR_FEWER = 0.8;
/** This many rows may belong to transactions that were open when the backup started. */
const IN_FLIGHT = { steady: 1, volatile: 10 };
/** A smaller sample could differ entirely by chance. */
const MIN_MARKS = 8;

const TOO_LARGE: LossVerdict = {
  is: 'undecided',
  reason: 'It is too large to count, and the server has no reliable estimate. Run ANALYZE on it.',
};

export const WITHOUT_LOG: LossVerdict = {
  is: 'lost',
  note: 'it lacks the rows in production’s -wal file. Create the backup with: sqlite3 FILE ".backup COPY"',
};

function lacksRows(found: number, required: number, isBusy = false): boolean {
  if (found === 0 && !isBusy) return required >= 1;
  return found < required * FAR_FEWER && required - found > IN_FLIGHT[isBusy ? 'volatile' : 'steady'];
}

const looksSmaller = (found: MeasuredTable, wanted: MeasuredTable): boolean =>
  lacksRows(found.rows?.estimate ?? 0, wanted.rows?.estimate ?? 0);

/** Returns true if about as many rows have left the table as it has now. */
function hasTurnover({ rows, deleted, position = 0, keys, lifetime }: MeasuredTable): boolean {
  if (lifetime !== undefined) return true;
  if (rows === null) return false;
  const gone = deleted?.rows ?? (keys === undefined ? position - rows.estimate : keys.low - 1);
  return gone > 0 && gone >= rows.estimate / 2;
}

/** Recognises a queue, a session store or a cache by its behaviour in production. */
function isVolatile(name: string, { all }: Timeline): boolean {
  const states = all.flatMap(({ byName }) => byName.get(name) ?? []);
  return states.some((state, index) => {
    const previous = states[index - 1];
    return hasTurnover(state) || (previous !== undefined && most(state) < fewest(previous) / 2);
  });
}

/** Counts the rows whose keys had been issued at an earlier position. Returns null if the generator was reset. */
function issuedBy(table: MeasuredTable, position: number | undefined): number | null {
  const { keys } = table;
  if (keys === undefined || position === undefined || (table.position ?? keys.high) < position) return null;
  if (keys.low > position) return 0;
  return Math.max(1, fewest(table) - Math.max(0, keys.high - position));
}

/** Returns how many rows were in the table at both times, at least. Returns null without evidence. */
function countSurvivors(before: MeasuredTable, after: MeasuredTable): number | null {
  if (before.deleted?.epoch !== undefined && after.deleted !== undefined) {
    const deleted = after.deleted.rows - before.deleted.rows;
    if (before.deleted.epoch !== after.deleted.epoch || deleted < 0) return null;
    return Math.min(fewest(before) - deleted, fewest(after));
  }
  if (before.marks === undefined || after.marks === undefined) return null;
  const shared = after.marks.filter((mark) => before.marks?.includes(mark)).length;
  // If no row is the same, equal keys were issued again after the table was truncated.
  if (shared === 0) return issuedBy(after, before.position) === 0 ? 0 : null;
  // The sample is small, and the cube keeps chance from overstating the share.
  const sampled = fewest(after) * (shared / after.marks.length) ** 3;
  return Math.min(fewest(before), Math.max(shared, issuedBy(after, before.position) ?? sampled));
}

/**
 * An import of old records is no evidence, so the rows must continue where the backup ends, unless it has none. A day
 * covers time zones.
 */
function continuesAfter({ mean_date: mean }: MeasuredTable, found: MeasuredTable, cutoff: number): boolean {
  const latest = most(found) === 0 ? -Infinity : found.latest_date;
  if (mean === undefined || latest === undefined) return false;
  return mean > latest + DAY_MS && mean < cutoff - DAY_MS;
}

/** No tolerance is needed if the table was counted exactly before and after the backup, and no row has come or gone. */
function lacksUnchangedRows(table: MeasuredTable, found: MeasuredTable, timeline: Timeline): boolean {
  const before = timeline.before?.byName.get(table.name);
  if (timeline.after === undefined || before === undefined || before.position !== table.position) return false;
  const counts = [fewest(before), most(before), most(table), countSurvivors(before, table)];
  return counts.every((rows) => rows === fewest(table)) && fewest(table) - most(found) > IN_FLIGHT.steady;
}

/** Returns true if the backup has not reached a key that production had long before it, and still has. */
function isStale(table: MeasuredTable, found: MeasuredTable, { longBefore }: Timeline): boolean {
  const earlier = longBefore?.byName.get(table.name);
  if (earlier?.keys === undefined || table.keys === undefined || found.position === undefined) return false;
  const hasKeptRows = (countSurvivors(earlier, table) ?? 0) > 0 && table.keys.high >= earlier.keys.high;
  return hasKeptRows && found.position < Math.min(earlier.keys.high, earlier.position ?? 0);
}

/** Returns true if the backup lacks rows that were there long before it, however small their share. */
function lacksOldRows(table: MeasuredTable, found: MeasuredTable, timeline: Timeline): boolean {
  const { longBefore, after, cutoff } = timeline;
  if (after === undefined) return false;
  if (hadDates(longBefore, table, listSkippedDates(table, found, timeline))) return true;
  const earlier = longBefore?.byName.get(table.name);
  if (earlier === undefined || fewest(earlier) !== most(earlier)) return false;
  // Without a deletion counter or keys, the survivors are only estimated from a sample.
  const isTracked = table.deleted?.epoch !== undefined || issuedBy(table, earlier.position) !== null;
  const survivors = isTracked ? (countSurvivors(earlier, table) ?? 0) : 0;
  // A count from before the backup shows that the rows were not imported with their old ids.
  const dated = Math.min(fewest(earlier), existedAt(table, cutoff - DAY_MS));
  return Math.max(survivors, dated) - most(found) > IN_FLIGHT.steady;
}

/** Returns true if the backup has just what the database file has, although the log already had more. */
function lacksLog(table: MeasuredTable, found: MeasuredTable, timeline: Timeline): boolean {
  if (table.without_log === undefined || timeline.after === undefined) return false;
  const { rows, last_rowid: last = 0 } = table.without_log;
  if (last !== (found.last_rowid ?? 0) || most(found) < rows.min || fewest(found) > (rows.max ?? Infinity))
    return false;
  const wasInLog = isDeepStrictEqual(timeline.before?.byName.get(table.name)?.without_log, table.without_log);
  if (existedAt(table, timeline.cutoff) > 0) return true;
  // A queue may have been empty again when the backup was made.
  return (wasInLog && most(found) > 0) || listSkippedDates(table, found, timeline).length > 0;
}

/** This evidence needs no tolerance. */
function findCertainLoss(table: MeasuredTable, found: MeasuredTable, timeline: Timeline): LossVerdict | null {
  if (lacksLog(table, found, timeline)) return WITHOUT_LOG;
  if (isStale(table, found, timeline)) return { is: 'lost', note: 'its data is older than the backup' };
  return lacksUnchangedRows(table, found, timeline) || lacksOldRows(table, found, timeline) ? LOST : null;
}

/** Returns true if the table lacks a few rows, and nothing shows that they came after the backup or left after the restore. */
export function isUnexplained(
  table: MeasuredTable,
  found: MeasuredTable,
  { timeline, occasion }: DatabasePair,
): boolean {
  if (isVolatile(table.name, timeline)) return false;
  if (occasion.reference === 'backup') return most(found) + (found.deleted?.rows ?? 0) < fewest(table);
  if (listSkippedDates(table, found, timeline).length > 0) return true;
  if (most(found) >= fewest(table)) return false;
  if (timeline.after === undefined) return true;
  const before = timeline.before?.byName.get(table.name);
  const hasEarlierRows = before !== undefined && most(found) >= (countSurvivors(before, table) ?? fewest(before));
  return !hasEarlierRows && !hasNewerRows(table, found, timeline);
}

/** Recognises a staging or anonymised copy of the same size: no row is newer than the backup, but none is in it. */
export function hasOtherTexts(table: MeasuredTable, found: MeasuredTable, { after, safeCutoff }: Timeline): boolean {
  const { texts } = table;
  if (after === undefined || texts === undefined || texts.columns !== found.texts?.columns) return false;
  if (texts.marks.length < MIN_MARKS || looksSmaller(table, found) || looksSmaller(found, table)) return false;
  return existedAt(table, safeCutoff) >= most(table) && !found.texts.marks.some((mark) => texts.marks.includes(mark));
}

/**
 * @param table Production's first measurement after the backup, or else its last one before.
 * @returns null if the rows agree.
 */
export function judgeAgainstProduction(
  table: MeasuredTable,
  found: MeasuredTable,
  timeline: Timeline,
): LossVerdict | null {
  const isBusy = isVolatile(table.name, timeline);
  const certain = isBusy ? null : findCertainLoss(table, found, timeline);
  if (certain !== null) return certain;
  const hasNoEstimate = table.rows?.max === null && table.rows.estimate === table.rows.min;
  if (!looksSmaller(found, table)) return hasNoEstimate ? TOO_LARGE : null;
  if (table.lifetime === 'unlogged') return explained('its rows do not survive a crash');
  const lacks = (required: number | null): boolean => lacksRows(most(found), required ?? 0, isBusy);
  if (timeline.after === undefined) return !isBusy && lacks(fewest(table)) ? LOST_UNLESS_DELETED : MAY_BE_DELETED;

  const cutoff = isBusy ? timeline.safeCutoff : timeline.cutoff;
  const before = timeline.before?.byName.get(table.name);
  const survivors = before === undefined ? null : countSurvivors(before, table);
  if ([existedAt(table, cutoff), issuedBy(table, found.position), survivors].some(lacks)) return LOST;
  if (before?.rows != null && !looksSmaller(found, before)) return explained('it has grown since the backup');
  if (survivors !== null && isBusy) return explained('its rows are short-lived');
  return lacks(fewest(table)) && continuesAfter(table, found, cutoff) ? LOST : MAY_BE_NEWER;
}

/** Returns null if the rows agree. */
export function judgeAgainstBackup(table: MeasuredTable, found: MeasuredTable): LossVerdict | null {
  if (!looksSmaller(found, table)) return null;
  if (lacksRows(most(found), fewest(table))) return LOST;
  return TOO_LARGE;
}

/** Returns why a rebuilt system may have removed rows after the restore, or null. */
export function excuseDrained(
  table: MeasuredTable,
  found: MeasuredTable,
  timeline: Timeline,
  hasOtherRows: boolean,
): LossVerdict | null {
  if (found.lifetime !== undefined) return explained('the server removes its rows by itself');
  if (!isVolatile(found.name, timeline)) return null;
  const deleted = found.deleted?.rows ?? 0;
  if (deleted > 0 && !lacksRows(most(found) + deleted, fewest(table)))
    return explained('the application deletes its rows, as in production');
  if (!hasOtherRows) return null;
  return {
    is: 'undecided',
    reason: 'Its rows are short-lived in production, so the application may have deleted them.',
  };
}
