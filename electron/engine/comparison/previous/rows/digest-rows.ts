/**
 * Samples the rows of a restored database and reduces them to keyed digests. The digests are computed in this process,
 * so the key never reaches a server, its log or a command line.
 */
import { createHmac, hash } from 'node:crypto';
import { z } from 'zod';
import { listColumns, type RestoredQuery } from '../../../backups/contents/count-tables.ts';
import { HASH_BITS } from '../../../backups/contents/row-sql.ts';
import type { SqlDialect } from '../../../backups/contents/sql-dialects.ts';
import { findAgeColumn } from './column-roles.ts';
import { BLANK, DIGEST_LENGTH, encodeRow, type TableDigests, type DigestedColumn } from './digests.ts';
import { type PlannedTable, planSamples, samplingQuery } from './plan-samples.ts';
import { parseJson } from '../../../base/platform/attempt.ts';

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

// Normalises a value's text, so that another server version or a lossless change of type gives the same digest.

const DECIMAL = /^-?\d+(?:\.\d+(?:e[+-]?\d+)?|e[+-]\d+)$/iu;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?(?:Z|\+00(?::?00)?)?$/u;
const ENCODED = /^(?:\\x|[\w-]+[:$])?(?=.*[a-z])(?=.*[\d=+])[\w+/=\n-]{16,}$/isu;
const RAW_BYTES = /[\u0000-\u0008\u000e-\u001a\ufffd]|^-----BEGIN PGP/u;
const WORD = /^(?:\p{Lu}?\p{Ll}{2,20}|\p{Lo}+)$/u;
const THREAT = /ransom|bitcoin|monero|(?:en|de)crypt|\.onion\b|\b(?:btc|xmr|locked|hacked|pwned)\b/iu;
const ANONYMISED = /^\W?(?:anonym|redacted|deleted[ _-]user)[^]{0,30}$/iu;

/** Returns an empty text for NULL, zero and false, which are the usual defaults of a column that is filled later. */
export function toCanonical(value: string | null, type: string): string {
  const text = normalise((value ?? '').trimEnd(), type);
  return text === '0' ? '' : text;
}

function normalise(text: string, type: string): string {
  if (text === 'true' || text === 'false') return text === 'true' ? '1' : '0';
  // Servers print different numbers of digits for the same floating-point value.
  if (DECIMAL.test(text)) return String(Number(Number(text).toPrecision(type === 'float4' ? 6 : 14)));
  const [, day, time] = TIMESTAMP.exec(text) ?? [];
  if (day !== undefined) return time === '00:00:00' ? day : `${day} ${time}`;
  const json = /^[[{]/u.test(text) ? parseJson(text) : undefined;
  return typeof json === 'object' && json !== null ? JSON.stringify(json, sortKeys) : text;
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** @param values canonical values of one column */
function lookOf(values: readonly string[]): DigestedColumn['look'] {
  const filled = values.filter((value) => value !== '');
  if (filled.filter((value) => ENCODED.test(value) || RAW_BYTES.test(value)).length * 2 > filled.length)
    return 'opaque';
  return new Set(values).size > 1 ? 'varied' : 'uniform';
}

function isMostlyWords(value: string): boolean {
  const tokens = value.match(/[\p{L}\d]+/gu) ?? [];
  const words = tokens.filter((token) => WORD.test(token));
  return words.join('').length * 2 > tokens.join('').length;
}

/** True for what a search and replace, or an anonymisation, leaves in a column. */
function isOrdinaryText(values: readonly string[]): boolean {
  const filled = values.filter((value) => value !== '');
  const equals = [...Map.groupBy(filled, (value) => value).values()];
  const isOverwritten = equals.some((same) => same.length * 2 > filled.length);
  const isOrdinary = (value: string): boolean => (isOverwritten ? ANONYMISED.test(value) : isMostlyWords(value));
  const ordinary = filled.filter((value) => isOrdinary(value) && !THREAT.test(value));
  return ordinary.length * 3 > filled.length * 2;
}
