/** Arranges production's measurements of one database around the time of a backup. No side effects. */
import { HOUR_MS } from '../../../contract/wording.ts';
import type { MeasuredTable } from '../../backups/core/measured-content.ts';
import type { Occasion } from '../occasion.ts';
import type { MeasuredDatabase } from './measured.ts';

export interface IndexedDatabase extends MeasuredDatabase {
  byName: ReadonlyMap<string, MeasuredTable>;
}

export interface Timeline {
  /** Whatever is older than this belongs in the backup. It is minus infinity if the backup has no date. */
  cutoff: number;
  /** The same for short-lived rows, for which a wrong guess about the start of the backup would matter. */
  safeCutoff: number;
  /** Oldest first. */
  all: IndexedDatabase[];
  before: IndexedDatabase | undefined;
  /** The last one that precedes the dump even if its file was copied later. */
  longBefore: IndexedDatabase | undefined;
  after: IndexedDatabase | undefined;
}

export interface DatabasePair {
  wanted: IndexedDatabase;
  found: IndexedDatabase;
  timeline: Timeline;
  occasion: Occasion;
}

/** A compressed dump writes about this many rows in a millisecond. */
const ROWS_PER_MS = 200;
/** A file without a recorded start may have been copied this long after the dump. */
const COPY_DELAY_MS = 6 * HOUR_MS;

export function indexed(database: MeasuredDatabase): IndexedDatabase {
  return { ...database, byName: new Map(database.tables.map((table) => [table.name, table])) };
}

export const totalRows = ({ tables }: MeasuredDatabase): number =>
  tables.reduce((sum, { rows }) => sum + (rows?.estimate ?? 0), 0);

export const fewest = (table: MeasuredTable): number => table.rows?.min ?? 0;
export const most = (table: MeasuredTable): number => table.rows?.max ?? Infinity;

export function existedAt(table: MeasuredTable, time: number): number {
  const shares = (table.existed ?? []).filter(({ at }) => at < time).map(({ share }) => share);
  return shares.length === 0 ? 0 : Math.max(1, Math.max(...shares) * fewest(table));
}

function cutoffOf(restored: MeasuredDatabase): number {
  if (restored.period === undefined) return -Infinity;
  const { startedMs, endedMs } = restored.period;
  if (startedMs === null) return endedMs - totalRows(restored) / ROWS_PER_MS;
  // Most formats round their start down to a second.
  return startedMs % 1000 === 0 ? Math.min(startedMs + 999, endedMs) : startedMs;
}

export function timelineOf(production: readonly MeasuredDatabase[], restored: MeasuredDatabase): Timeline {
  const all = production.map(indexed).toSorted((a, b) => a.at - b.at);
  const cutoff = cutoffOf(restored);
  const ended = restored.period?.endedMs ?? cutoff;
  return {
    cutoff,
    safeCutoff: restored.period?.startedMs ?? cutoff - COPY_DELAY_MS,
    all,
    before: all.findLast(({ at }) => at < cutoff),
    longBefore: all.findLast(({ at }) => at < cutoff - COPY_DELAY_MS),
    after: all.find(({ at }) => at >= ended) ?? all.findLast(({ at }) => at >= cutoff),
  };
}
