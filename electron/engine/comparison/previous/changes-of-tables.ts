/** Detects tables that are missing or have lost many rows. */
import { capitalize, countOf } from '../../../contract/wording.ts';
import type { LeftOutTable } from '../../../contract/comparison.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { formatCount, type FoundChange, isSignificantLoss } from './change.ts';
import { isLastingGroup, isTransientTable } from '../../backups/names/transient-data.ts';
import type { DatabaseCounts } from './counts.ts';

/** It is normal for a table with fewer rows than this to be empty the next day. */
const MIN_OF_EMPTIED = 3;
const LOOSE_LEFT = 0.1;

export const totalRows = ({ tables }: DatabaseCounts): number => tables.reduce((sum, { rows }) => sum + rows, 0);

export function findChangesOfTables(before: DatabaseCounts, now: DatabaseCounts): FoundChange[] {
  const changes = compareTables(before, now);
  const had = totalRows(before);
  const has = totalRows(now);
  // The total includes tables that are not compared individually.
  if (changes.length > 0 || !isSignificantLoss(had, has) || has >= had * LOOSE_LEFT) return changes;
  return [{ kind: 'fewer', text: `The database has ${amountOf(now, has)} in total (previously ${formatCount(had)}).` }];
}

/** Session, cache, queue and log tables fluctuate in normal operation, so their losses are listed without a warning. */
export function listLeftOutTables(before: DatabaseCounts, now: DatabaseCounts): LeftOutTable[] {
  if (now.isLoose) return [];
  return pairTables(before, now, isTransientTable).map(({ name, had, has = 0 }) => ({ name, before: had, now: has }));
}

const amountOf = ({ units: { item } }: DatabaseCounts, rows: number): string => countOf(rows, item, `${item}s`);

function compareTables(before: DatabaseCounts, now: DatabaseCounts): FoundChange[] {
  const { group, item } = now.units;
  const isCompared = now.isLoose ? isLastingGroup : (name: string): boolean => !isTransientTable(name);
  return pairTables(before, now, isCompared).flatMap(({ name, had, has }): FoundChange[] => {
    const count = { title: `${capitalize(item)}s in ${name}`, before: had, now: has ?? 0, is_bytes: false };
    if (has === undefined)
      return had === 0
        ? []
        : [{ kind: 'gone', count, text: `The ${group} ${name} is missing (previously ${amountOf(now, had)}).` }];
    if (!isSignificantLoss(had, has) && (has > 0 || had < MIN_OF_EMPTIED)) return [];
    return [
      {
        kind: 'fewer',
        cause: 'deletion',
        count,
        text: `The ${group} ${name} has ${amountOf(now, has)} (previously ${formatCount(had)}).`,
      },
    ];
  });
}

/** Returns the tables of the earlier backup, largest first. */
function pairTables(before: DatabaseCounts, now: DatabaseCounts, isWanted: (name: string) => boolean) {
  // The database name differs between dumps that include one and dumps that do not.
  const isNamed = [before, now].some(({ tables }) => tables.some(({ database }) => database !== tables[0]?.database));
  const rowsOf = ({ tables }: DatabaseCounts) =>
    rowsByName(
      tables.filter(({ name }) => isWanted(name)),
      isNamed,
    );
  const present = rowsOf(now);
  return [...rowsOf(before)]
    .toSorted(([, a], [, b]) => b - a)
    .map(([name, had]) => ({ name, had, has: present.get(name) }));
}

/** Partitions whose names differ only by date count as one table, because retention drops the oldest. */
export const seriesOfTable = (name: string): string =>
  seriesPattern(name).replace(/(?<!\d)20\d\d(?:[m_-]?\d\d?){0,2}$/u, '*');

function rowsByName(tables: DatabaseCounts['tables'], withDatabase: boolean): Map<string, number> {
  const sums = new Map<string, number>();
  for (const { database, name, rows } of tables) {
    const series = seriesOfTable(name);
    const key = withDatabase ? `${database}.${series}` : series;
    sums.set(key, (sums.get(key) ?? 0) + rows);
  }
  return sums;
}
