/** Lists the tables of a restored database with exact row counts and latest timestamps. Each table is scanned once. */
import { z } from 'zod';
import type { CountedTable } from '../../../contract/restore-test.ts';
import { CREATED, isPlanned, WRITTEN } from './row-dates.ts';
import type { SqlDialect } from './sql-dialects.ts';

export type RestoredQuery = (sql: string) => Promise<string>;

/** Tables are batched because each query needs a new process or connection. */
const TABLES_PER_QUERY = 50;
const DATES_PER_TABLE = 3;
const BURST_SECONDS = 60;
/** Allows for a name that gives only the day (24 h), plus the largest UTC offset (14 h). */
const AFTER_BACKUP_MS = 38 * 3_600_000;

/** A baseline prefers the date of creation, so that column is always read. */
export const isScanned = (column: string, index: number): boolean => index < DATES_PER_TABLE || CREATED.test(column);

interface Table {
  name: string;
  from: string;
  dates: { column: string; quoted: string; instant: string }[];
}

/** @param madeMs creation time of the backup */
export async function countTables(
  dialect: SqlDialect,
  query: RestoredQuery,
  madeMs: number,
  onCounted: (table: CountedTable) => void,
): Promise<void> {
  const tables = await listTables(dialect, query);
  for (let first = 0; first < tables.length; first += TABLES_PER_QUERY) {
    const some = tables.slice(first, first + TABLES_PER_QUERY);
    const answer = await query(some.map((table, index) => countingQuery(dialect, table, index)).join(' UNION ALL '));
    for (const line of answer.split('\n')) {
      const [index = -1, ...numbers] = line.split(',').map(Number);
      const table = some[index];
      if (table !== undefined) onCounted(readCounts(dialect, table, numbers, madeMs));
    }
  }
}

export interface ListedColumn {
  name: string;
  type: string;
  /** True if the column is part of the primary key. */
  isKey: boolean;
}

/** Returns the columns of each table. Names are in the form that `dialect.quote` expects. */
export async function listColumns(dialect: SqlDialect, query: RestoredQuery): Promise<Map<string, ListedColumn[]>> {
  const text = (json: string): string => z.string().parse(JSON.parse(json));
  const rows = (await query(dialect.columns))
    .split('\n')
    .filter((line) => line.startsWith('"'))
    .map((line) => line.split('\t'));
  const tables = [...Map.groupBy(rows, ([table = '']) => text(table))];
  return new Map(
    tables.map(([table, all]) => [
      table,
      all.map(([, name = '', key, type = '']) => ({ name: text(name), type, isKey: key === '1' })),
    ]),
  );
}

async function listTables(dialect: SqlDialect, query: RestoredQuery): Promise<Table[]> {
  return [...(await listColumns(dialect, query))].map(([name, columns]) => ({
    name: toDisplayName(name),
    from: dialect.quote(name),
    dates: columns
      .flatMap(({ name: column, type }) => {
        const instant = dialect.instant(dialect.quote(column), type);
        return instant === null || isPlanned(column)
          ? []
          : [{ column: toDisplayName(column), quoted: dialect.quote(column), instant }];
      })
      .toSorted((a, b) => Number(WRITTEN.test(b.column)) - Number(WRITTEN.test(a.column)))
      .filter(({ column }, index) => isScanned(column, index)),
  }));
}

const QUOTED_IDENTIFIER = /(?<=^|\.)"((?:[^"]|"")+)"(?=$|\.)/gu;

/** Formats a name for display: unquotes SQL identifiers and replaces control characters with spaces. */
export function toDisplayName(name: string): string {
  return name
    .replace(QUOTED_IDENTIFIER, (_quoted, inner: string) => inner.replaceAll('""', '"'))
    .replace(/\p{Cc}/gu, ' ');
}

/** The query returns "INDEX,ROWS", followed by ",LATEST,FUTURE_COUNT" for each date column. */
function countingQuery({ now, seconds }: SqlDialect, { from, dates }: Table, index: number): string {
  const cells = dates.flatMap(({ instant }) => [
    `coalesce(${seconds(`max(CASE WHEN ${instant} <= ${now} THEN ${instant} END)`)}, 0)`,
    `count(CASE WHEN ${instant} > ${now} THEN 1 END)`,
    `coalesce(${seconds(`min(${instant})`)}, 0)`,
  ]);
  return `SELECT concat_ws(',', ${[index, 'count(*)', ...cells].join(', ')}) FROM ${from}`;
}

function latestQuery(dialect: SqlDialect, from: string, { quoted, instant }: Table['dates'][number]): string {
  if (instant === quoted) return `SELECT max(${quoted}) FROM ${from} WHERE ${quoted} <= ${dialect.now}`;
  return `SELECT max(t) FROM (SELECT ${dialect.briefInstant(quoted)} AS t FROM ${from}) a WHERE t <= ${dialect.now}`;
}

function readCounts(
  dialect: SqlDialect,
  { name, from, dates }: Table,
  [rows = 0, ...cells]: readonly number[],
  madeMs: number,
): CountedTable {
  const [newest] = dates
    .map((date, index) => {
      const [latest = 0, future = 0, oldest = 0] = cells.slice(3 * index);
      return { ...date, ms: latest * 1000, future, isBurst: rows > 1 && latest - oldest < BURST_SECONDS };
    })
    // Ignore appointment columns, which would look recent regardless of the backup's age.
    .filter(
      ({ column, ms, future }) =>
        ms > 0 && (WRITTEN.test(column) || (future <= Math.max(1, rows / 100) && ms <= madeMs + AFTER_BACKUP_MS)),
    )
    .toSorted((a, b) => b.ms - a.ms);
  return {
    name,
    rows,
    query: `SELECT count(*) FROM ${from}`,
    newest:
      newest === undefined
        ? null
        : {
            at: new Date(newest.ms).toISOString(),
            column: newest.column,
            query: latestQuery(dialect, from, newest),
            ...(newest.isBurst && { is_burst: true }),
          },
  };
}
