/**
 * Samples the rows of a restored database and reduces them to keyed digests. The digests are computed in this process,
 * so the key never reaches a server, its log or a command line.
 */
import { createHmac, hash } from 'node:crypto';
import { z } from 'zod';
import { listColumns, type RestoredQuery } from '../../../backups/contents/count-tables.ts';
import { HASH_BITS } from '../../../backups/contents/row-sql.ts';
import type { SqlDialect } from '../../../backups/contents/sql-dialects.ts';
import { isOrdinaryText, lookOf, toCanonical } from './canonical-value.ts';
import { findAgeColumn } from './column-roles.ts';
import { BLANK, DIGEST_LENGTH, encodeRow, type TableDigests } from './digests.ts';
import { type PlannedTable, planSamples, samplingQuery } from './plan-samples.ts';

/** Tables are batched because each query needs a new process or connection. A result must stay below 16 MiB. */
const TABLES_PER_QUERY = 50;
const CELLS_PER_QUERY = 40_000;

const Values = z.array(z.unknown());
/** Created on first use, because loading a collator slows down startup. */
let collator: Intl.Collator | undefined;
const byAge = (): Intl.Collator => (collator ??= new Intl.Collator('en', { numeric: true }));

export interface SampledDatabase {
  name: string;
  dialect: SqlDialect;
  query: RestoredQuery;
  /** Row counts by table name. */
  rows: ReadonlyMap<string, number>;
}

interface SampledRow {
  anchor: number;
  level: number;
  values: string[];
}

/** Throws only if aborted. A table that cannot be sampled is omitted, and the comparison reports it as not compared. */
export async function digestRows(database: SampledDatabase, key: Buffer, signal: AbortSignal): Promise<TableDigests[]> {
  const { dialect, query, rows } = database;
  if (![...rows.values()].some((count) => count > 0)) return [];
  const derive = (purpose: string): string => createHmac('sha256', key).update(purpose).digest('hex');
  const salt = Number.parseInt(derive('row sample').slice(0, 8), 16);
  const secret = derive('row digest');
  const unlessAborted = (): null => (signal.throwIfAborted(), null);
  const digest = async (tables: readonly PlannedTable[]): Promise<TableDigests[]> => {
    const digests = await query(samplingQuery(dialect, tables, salt))
      .then((answer) =>
        tables.map((table, index) => ({
          database: database.name,
          ...digestTable(table, parseRows(answer, index, table), secret),
        })),
      )
      .catch(unlessAborted);
    if (digests !== null || tables.length === 1) return digests ?? [];
    const half = Math.ceil(tables.length / 2);
    return [...(await digest(tables.slice(0, half))), ...(await digest(tables.slice(half)))];
  };
  const listed = await listColumns(dialect, query).catch(unlessAborted);
  const planned = listed === null ? [] : planSamples(dialect, listed, rows);
  const digests: TableDigests[] = [];
  for (const batch of inBatches(planned.filter(({ anchors }) => anchors.length > 0)))
    digests.push(...(await digest(batch)));
  return digests;
}

function* inBatches(tables: readonly PlannedTable[]): Generator<PlannedTable[]> {
  let batch: PlannedTable[] = [];
  let cells: number = 0;
  for (const table of tables) {
    batch.push(table);
    cells += table.cells;
    if (cells < CELLS_PER_QUERY && batch.length < TABLES_PER_QUERY) continue;
    yield batch;
    batch = [];
    cells = 0;
  }
  if (batch.length > 0) yield batch;
}

function parseRows(answer: string, table: number, { columns }: PlannedTable): SampledRow[] {
  const prefix = `${table}\t`;
  return answer
    .split('\n')
    .filter((line) => line.startsWith(prefix))
    .map((line) => {
      const [, anchor, position, json = ''] = line.split('\t');
      // MariaDB embeds the value of a JSON column instead of quoting it.
      const texts = Values.parse(JSON.parse(json)).map((value) =>
        value === null || typeof value === 'string' ? value : JSON.stringify(value),
      );
      return {
        anchor: Number(anchor),
        level: Math.clz32(Number(position)) - (32 - HASH_BITS),
        values: columns.map(({ type }, index) => toCanonical(texts[index] ?? null, type)),
      };
    });
}

function digestTable(table: PlannedTable, rows: readonly SampledRow[], secret: string): Omit<TableDigests, 'database'> {
  const { name, columns, anchors, level, limit } = table;
  const digest = (text: string): string => hash('sha256', `${secret}${text}`, 'base64url').slice(0, DIGEST_LENGTH);
  const age = findAgeColumn(columns);
  const complete = anchors
    .map((anchor, index) => ({ anchor, sampled: rows.filter((row) => row.anchor === index) }))
    .filter(({ sampled }) => sampled.length < limit);
  const samples = complete.map(({ anchor, sampled }) => {
    const encoded = sampled.map(({ level: own, values }) => {
      const identity = JSON.stringify(anchor.map((column) => values[columns.indexOf(column)]));
      // Each digest includes the row's identity, so equal values in different rows cannot be recognised.
      const cells = values.map((value, at) =>
        value === '' ? BLANK : digest(`${identity}${columns[at]?.name}\0${value}`),
      );
      return { age: values[age] ?? '', row: encodeRow(own, digest(identity), cells) };
    });
    const sorted = encoded.toSorted((a, b) => byAge().compare(a.age, b.age) || (a.row < b.row ? -1 : 1));
    return { anchor: anchor.map((column) => column.name), level, rows: sorted.map(({ row }) => row) };
  });
  const seen = complete.flatMap(({ sampled }) => sampled);
  return {
    name,
    columns: columns.map(({ name: column, type, isKey }, index) => {
      const cells = seen.map(({ values }) => values[index] ?? '');
      return { name: column, type, isKey, look: lookOf(cells), isOrdinaryText: isOrdinaryText(cells) };
    }),
    samples,
  };
}
