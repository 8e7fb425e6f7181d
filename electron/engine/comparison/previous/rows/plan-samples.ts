/** Decides which rows of each table are sampled, and builds the queries. Pure. */
import { type ListedColumn, toDisplayName } from '../../../backups/contents/count-tables.ts';
import { HASH_BITS } from '../../../backups/contents/row-sql.ts';
import type { SqlDialect } from '../../../backups/contents/sql-dialects.ts';
import { isComparedTable, rankAnchors } from './column-roles.ts';

/** A table is sampled at half to all of this size. The smaller sizes are for databases with many tables. */
const SAMPLE_SIZES = [128, 64, 32];
/** Limits the expected digests of one database to about 1 MB. */
const MAX_CELLS = 250_000;
const MAX_COLUMNS = 100;
/** A second anchor recognises renumbered rows. On larger tables, that rare case is not worth another scan. */
const MAX_ROWS_FOR_SECOND_ANCHOR = 100_000;
/** Longer values are returned as their start and a hash. */
const MAX_VALUE_LENGTH = 160;

export interface PlannedColumn extends ListedColumn {
  quoted: string;
}

export interface PlannedTable {
  name: string;
  from: string;
  columns: PlannedColumn[];
  anchors: PlannedColumn[][];
  level: number;
  /** A sample that reaches this size is incomplete, because its anchor has too few distinct values. */
  limit: number;
  /** Expected number of values in all samples. */
  cells: number;
}

/** @param rows row counts by display name */
export function planSamples(
  dialect: SqlDialect,
  listed: ReadonlyMap<string, readonly ListedColumn[]>,
  rows: ReadonlyMap<string, number>,
): PlannedTable[] {
  const tables = [...listed]
    .map(([table, columns]) => ({ table, columns, count: rows.get(toDisplayName(table)) ?? 0 }))
    .filter(({ table, count }) => count > 0 && isComparedTable(toDisplayName(table)))
    .toSorted((a, b) => b.count - a.count);
  let planned: PlannedTable[] = [];
  for (const size of SAMPLE_SIZES) {
    let cells = 0;
    planned = tables
      .map(({ table, columns, count }) => planTable(dialect, table, columns, count, size))
      .filter((table) => (cells += table.cells) <= MAX_CELLS);
    if (planned.length === tables.length) break;
  }
  return planned;
}

function planTable(
  dialect: SqlDialect,
  table: string,
  listed: readonly ListedColumn[],
  rows: number,
  size: number,
): PlannedTable {
  const columns = listed
    .map((column) => ({ ...column, name: toDisplayName(column.name), quoted: dialect.quote(column.name) }))
    .toSorted((a, b) => Number(b.isKey) - Number(a.isKey) || (a.name < b.name ? -1 : 1))
    .slice(0, MAX_COLUMNS);
  const key = columns.filter(({ isKey }) => isKey);
  const others = rankAnchors(columns.filter(({ isKey }) => !isKey)).map((column) => [column]);
  const isKeyEnough = key.length > 0 && rows > MAX_ROWS_FOR_SECOND_ANCHOR;
  const candidates = [key, ...others].filter(({ length }) => length > 0);
  const anchors = candidates.slice(0, isKeyEnough ? 1 : 2);
  const level = Math.max(0, Math.ceil(Math.log2(rows / size)));
  const cells = Math.ceil(rows / 2 ** level) * (columns.length + 2) * anchors.length;
  return { name: toDisplayName(table), from: dialect.quote(table), columns, anchors, level, limit: 2 * size, cells };
}

/**
 * Each result row has the table's index, the anchor's index, the anchor's hash and a JSON array of the values.
 * @param salt keeps an attacker from predicting which rows are sampled
 */
export function samplingQuery({ rows: sql }: SqlDialect, tables: readonly PlannedTable[], salt: number): string {
  const textOf = ({ quoted, type }: PlannedColumn): string => sql.text(quoted, type);
  const shorten = (text: string): string =>
    `CASE WHEN length(${text}) > ${MAX_VALUE_LENGTH} THEN concat(substr(${text}, 1, ${MAX_VALUE_LENGTH}), ${sql.hash(text)}) ELSE ${text} END`;
  const hashOf = (anchor: readonly PlannedColumn[]): string => {
    const only = anchor.length === 1 ? anchor[0] : undefined;
    const fast = only && sql.hashColumn?.(only.quoted, only.type, salt);
    return fast ?? sql.hash(`concat_ws(',', '${salt}', ${anchor.map(textOf).join(', ')})`);
  };
  const selects = tables.flatMap(({ from, columns, anchors, level, limit }, table) =>
    anchors.map((anchor, index) => {
      const hash = hashOf(anchor);
      const values = sql.array(columns.map(textOf).map(shorten));
      return `SELECT * FROM (SELECT ${table} AS t, ${index} AS a, ${hash} AS h, ${values} AS v FROM ${from}
        WHERE ${hash} <= ${2 ** (HASH_BITS - level) - 1} LIMIT ${limit}) s`;
    }),
  );
  return `${sql.prelude}${selects.join(' UNION ALL ')}`;
}
