/** Measures how many of a table's old rows changed or vanished between two backups. Pure. */
import type { DatabaseCounts } from '../counts.ts';
import { isComparedTable, isInteger, isText } from './column-roles.ts';
import {
  anchorOfRow,
  BLANK,
  cellOfRow,
  type DigestedColumn,
  levelOfRow,
  type Sample,
  type TableDigests,
} from './digests.ts';

/** Fewer rows than this are no evidence of anything. */
export const MIN_ROWS = 5;
/** The second anchor is used only if its rows match this much better. */
const CLEARLY_BETTER = 0.2;

export interface ColumnChange {
  before: DigestedColumn;
  now: DigestedColumn;
  /** Number of surviving rows that had a value. Filling a blank is not a change. */
  filled: number;
  changed: number;
}

export interface RowChanges {
  /** Number of old rows that both samples cover. */
  old: number;
  isSampled: boolean;
  vanished: number;
  /** True if the rows that vanished were the oldest, as with a retention policy. */
  isPruned: boolean;
  columns: ColumnChange[];
}

export interface MatchedTable {
  name: string;
  rows: { before: number; now: number };
  /** Returns null if the table cannot be compared. It is lazy, because the history of most tables is never needed. */
  measure: () => RowChanges | null;
}

export function matchTables(before: DatabaseCounts, now: DatabaseCounts): MatchedTable[] {
  // Only SQL databases have digests.
  if (now.digests === undefined) return [];
  // The database name differs between dumps that include one and dumps that do not.
  const isNamed = [before, now].some(({ tables }) => tables.some(({ database }) => database !== tables[0]?.database));
  const byName = <Table extends { database: string; name: string }>(tables: readonly Table[] = []) =>
    new Map(tables.map((table) => [isNamed ? `${table.database}.${table.name}` : table.name, table]));
  const counted = byName(now.tables);
  const had = byName(before.digests);
  const has = byName(now.digests);
  return [...byName(before.tables)].flatMap(([name, table]) => {
    const rows = counted.get(name)?.rows;
    if (rows === undefined || table.rows < MIN_ROWS || !isComparedTable(table.name)) return [];
    const old = had.get(name);
    const current = rows === 0 && old !== undefined ? withoutRows(old) : has.get(name);
    const measure = () => (old === undefined || current === undefined ? null : matchTable(old, current));
    return [{ name, rows: { before: table.rows, now: rows }, measure }];
  });
}

const withoutRows = (table: TableDigests): TableDigests => ({
  ...table,
  samples: table.samples.map((sample) => ({ ...sample, rows: [] })),
});

/** If IDs were renumbered or the first anchor was overwritten, the second anchor still finds the same rows. */
function matchTable(before: TableDigests, now: TableDigests): RowChanges | null {
  let best: RowChanges | null = null;
  for (const old of before.samples) {
    if (best !== null && distanceOf(best) <= CLEARLY_BETTER) break;
    const current = now.samples.find(({ anchor }) => anchor.join('\0') === old.anchor.join('\0'));
    if (current === undefined) continue;
    if (old.level + current.level > 0 && !old.anchor.every((name) => hashesAlike(before, now, name))) continue;
    const changes = matchSamples({ ...before, ...old }, { ...now, ...current });
    if (changes.old >= MIN_ROWS && (best === null || distanceOf(changes) < distanceOf(best) - CLEARLY_BETTER))
      best = changes;
  }
  return best;
}

/** The server's hash of an anchor, and thus the sampled rows, can depend on its type. */
function hashesAlike(before: TableDigests, now: TableDigests, column: string): boolean {
  const [had = '', has = ''] = [before, now].map(({ columns }) => columns.find(({ name }) => name === column)?.type);
  return had === has || [isText, isInteger].some((isOfKind) => isOfKind(had) && isOfKind(has));
}

/** Returns the fraction of the old values that differ or are gone. */
function distanceOf({ old, vanished, columns }: RowChanges): number {
  return (vanished + columns.reduce((sum, { changed }) => sum + changed, 0) / (columns.length || 1)) / old;
}

type SampledTable = Sample & Pick<TableDigests, 'columns'>;

interface Row {
  anchor: string;
  cells: string[];
}

function matchSamples(before: SampledTable, now: SampledTable): RowChanges {
  const shared = before.columns.flatMap((column, from) => {
    const to = now.columns.findIndex(({ name }) => name === column.name);
    const current = now.columns[to];
    const isIdentity = before.anchor.includes(column.name) || isSerial(column);
    return current === undefined || isIdentity ? [] : [{ before: column, now: current, from, to }];
  });
  const level = Math.max(before.level, now.level);
  const decode = ({ rows }: Sample, side: 'from' | 'to'): Row[] =>
    rows
      .filter((row) => levelOfRow(row) >= level)
      .map((row) => ({ anchor: anchorOfRow(row), cells: shared.map((column) => cellOfRow(row, column[side])) }));
  const old = decode(before, 'from');
  const partners = pairRows(old, decode(now, 'to'));
  const survivors = partners.size;
  const youngest = old.slice(-survivors - 1).filter((row) => partners.has(row)).length;
  return {
    old: old.length,
    isSampled: level > 0,
    vanished: old.length - survivors,
    isPruned: survivors >= 3 && youngest >= 0.9 * survivors,
    columns: shared.map((column, index) => {
      const filled = [...partners].filter(([{ cells }]) => cells[index] !== BLANK);
      const changed = filled.filter(([had, has]) => had.cells[index] !== has.cells[index]).length;
      return { before: column.before, now: column.now, filled: filled.length, changed };
    }),
  };
}

const isSerial = ({ name, type, isKey }: DigestedColumn): boolean =>
  isInteger(type) && (isKey || name.toLowerCase() === 'id');

/** An anchor need not be unique. Identical rows are paired first, then each remaining row with the most similar one. */
function pairRows(old: readonly Row[], current: readonly Row[]): Map<Row, Row> {
  const unpaired = Map.groupBy(current, ({ anchor }) => anchor);
  const partners = new Map<Row, Row>();
  for (const mostDifferences of [0, Infinity])
    for (const row of old.filter((one) => !partners.has(one))) {
      const candidates = unpaired.get(row.anchor) ?? [];
      const differences = candidates.map(({ cells }) => cells.filter((cell, at) => cell !== row.cells[at]).length);
      const fewest = Math.min(...differences);
      const [partner] = fewest > mostDifferences ? [] : candidates.splice(differences.indexOf(fewest), 1);
      if (partner !== undefined) partners.set(row, partner);
    }
  return partners;
}
