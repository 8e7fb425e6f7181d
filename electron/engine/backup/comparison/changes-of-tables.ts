/** Tables that vanished, or lost a large part of their rows. */
import { capitalize, countOf } from '../../../contract/wording.ts';
import { seriesPattern } from '../names/series.ts';
import { formatCount, type FoundChange, hasLostMuch } from './change.ts';
import { isPassingTable } from '../names/comes-and-goes.ts';
import type { DatabaseCounts } from './counts.ts';

/** A table with fewer rows may well be empty on the next day. */
const FEWEST_OF_EMPTIED = 3;
const LOOSE_LEFT = 0.1;

export const totalRows = ({ tables }: DatabaseCounts): number => tables.reduce((sum, { rows }) => sum + rows, 0);

export function findChangesOfTables(before: DatabaseCounts, now: DatabaseCounts): FoundChange[] {
  const { group, item } = now.units;
  const amount = (rows: number): string => countOf(rows, item, `${item}s`);
  if (now.isLoose) {
    const [had, has] = [totalRows(before), totalRows(now)];
    const text = `It has ${amount(has)}, and had ${formatCount(had)}.`;
    return hasLostMuch(had, has) && has < had * LOOSE_LEFT ? [{ kind: 'fewer', text }] : [];
  }
  // A dump that names no database has another name for it than one that does.
  const isNamed = [before, now].some(({ tables }) => tables.some(({ database }) => database !== tables[0]?.database));
  const present = rowsByName(now, isNamed);
  return [...rowsByName(before, isNamed)]
    .toSorted(([, a], [, b]) => b - a)
    .flatMap(([name, had]): FoundChange[] => {
      const has = present.get(name);
      const count = { title: `${capitalize(item)}s of ${name}`, before: had, now: has ?? 0, is_bytes: false };
      if (has === undefined)
        return had === 0 ? [] : [{ kind: 'gone', count, text: `The ${group} ${name} is gone; it had ${amount(had)}.` }];
      if (!hasLostMuch(had, has) && (has > 0 || had < FEWEST_OF_EMPTIED)) return [];
      return [{ kind: 'fewer', count, text: `The ${group} ${name} has ${amount(has)}, and had ${formatCount(had)}.` }];
    });
}

/** Partitions whose names differ only in a date count as one table, since the oldest is dropped in its time. */
function rowsByName({ tables }: DatabaseCounts, withDatabase: boolean): Map<string, number> {
  const sums = new Map<string, number>();
  for (const { database, name, rows } of tables) {
    const series = seriesPattern(name).replace(/(?<!\d)20\d\d(?:[m_-]?\d\d?){0,2}$/u, '*');
    const key = withDatabase ? `${database}.${series}` : series;
    if (!isPassingTable(name)) sums.set(key, (sums.get(key) ?? 0) + rows);
  }
  return sums;
}
