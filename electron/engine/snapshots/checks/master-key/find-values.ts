/** Finds values in a restored database that may be encrypted with the master key. */
import { prefixOf } from '../../../../contract/stored-data.ts';
import { findByPrefix } from '../../../restore/stored-data/find-by-prefix.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { listColumns, type RestoredQuery, toDisplayName } from '../../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../../backups/contents/sql-dialects.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { queryFaultWithoutValues } from '../../../backups/core/without-values.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { inChunks } from '../../../base/platform/in-chunks.ts';
import type { Scheme } from './scheme.ts';
import { CIPHERTEXT_STARTS, isCiphertext, schemeOf, SCHEMES } from './schemes.ts';
import type { CipherName } from '../../../applications/application.ts';
import { APPLICATIONS } from '../../../applications/catalogue.ts';
import { POSTGRES } from '../../../databases/postgres/server/dialect.ts';

export interface ColumnValues {
  /** TABLE.COLUMN, or the name of the setting that has the query. */
  column: string;
  /** Null if no built-in scheme fits. */
  scheme: Scheme | null;
  values: string[];
}

export interface EncryptedValues {
  columns: ColumnValues[];
  /** Set if an application file names the encrypted columns of this database. */
  described?: 'empty' | 'filled';
  /** Set if the system file has a query or a cipher for the key, and the database has rows. */
  expectsValues?: true;
  /** Why no values could be read, as a clause. It quotes no data. */
  error?: string;
}

const QUERY_COLUMN = 'master_key.query';
const SHORTEST = 24;
const MAX_LENGTH = 4_000;
const LONGEST_CIPHERTEXT = 100_000;
const VALUES_PER_END = 5;
const MAX_QUERIED = 100;
const COLUMNS_PER_QUERY = 100;
/** In other columns, values that merely look random are only sought near both ends of the table. */
const SOUNDS_SECRET = /secret|passw|token|crypt|cipher|key|credential|card|iban/iu;
const ROWS_PER_END = 1_000;
/** Only whole names match. PostgreSQL has no `length` for an array such as `_text`, or an enum such as `charge_state`. */
const BINARY = /^(?:bytea|(?:tiny|medium|long)?blob|(?:var)?binary)(?:$|\()/u;
const TEXT = /^(?:(?:n?var|n|bp)?char(?:acter)?|(?:tiny|medium|long|ci)?text|string|)(?:$|[ (])/u;

interface Column {
  label: string;
  table: string;
  name: string;
  isBinary: boolean;
  /** The column that orders the rows by age. */
  order: string | undefined;
  /** Set if an application file names this column. */
  cipher: CipherName | undefined;
}

function groupByScheme(column: string, values: readonly string[], cipher?: CipherName): ColumnValues[] {
  return [...Map.groupBy(new Set(values), (value) => schemeOf(value, cipher))].map(([scheme, some]) => ({
    column,
    scheme,
    values: some,
  }));
}

/**
 * A failed query is returned as `error`, because it says nothing about the rest of the backup.
 * @param masterKey Null if the caller does not judge keys.
 */
export async function findEncryptedValues(
  dialect: SqlDialect,
  query: RestoredQuery,
  masterKey: MasterKey | undefined | null,
): Promise<EncryptedValues> {
  if (masterKey === null) return { columns: [] };
  if (masterKey === undefined || 'secret' in masterKey) return sampleEncryptedValues(dialect, query, masterKey);
  // Only values that are found contradict the statement that there is no master key.
  const { error: _, ...found } = await sampleEncryptedValues(dialect, query);
  return found;
}

/** Returns true if the system file says which values are the key's, by a query or by their prefix. */
export const selectsOwnValues = (key: MasterKey | undefined): boolean =>
  key !== undefined && 'secret' in key && (key.query ?? prefixOf(key.answer)) !== undefined;

/** Unless the key selects its own values, the columns are searched. */
export async function sampleEncryptedValues(
  dialect: SqlDialect,
  query: RestoredQuery,
  key?: Pick<Extract<MasterKey, { secret: string }>, 'query' | 'answer'>,
): Promise<EncryptedValues> {
  const sql = key?.query;
  try {
    const found = await selectValues(dialect, query, sql, prefixOf(key?.answer));
    if ((sql ?? key?.answer) === undefined) return found;
    const hasData = found.columns.length > 0 || (await hasRows(dialect, query));
    return hasData ? { ...found, expectsValues: true } : found;
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    const what = sql === undefined ? 'the search for encrypted values' : QUERY_COLUMN;
    return { columns: [], error: `${what} failed: ${queryFaultWithoutValues(thrown)}` };
  }
}

async function selectValues(
  dialect: SqlDialect,
  query: RestoredQuery,
  sql: string | undefined,
  prefix: string | undefined,
): Promise<EncryptedValues> {
  if (sql !== undefined) return { columns: await askForValues(query, sql) };
  if (prefix === undefined) return searchColumns(dialect, query);
  const values = await findByPrefix(prefix, undefined, dialect, query);
  return { columns: groupByScheme(`values with ${prefix}`, values.slice(0, MAX_QUERIED)) };
}

async function hasRows(dialect: SqlDialect, query: RestoredQuery): Promise<boolean> {
  const tables = await listColumns(dialect, query);
  for (const table of tables.keys()) {
    const answer = await query(`SELECT 1 FROM ${dialect.quote(table)} LIMIT 1`);
    if (answer.trim() !== '') return true;
  }
  return false;
}

async function askForValues(query: RestoredQuery, sql: string): Promise<ColumnValues[]> {
  const answer = await query(sql.replace(/;\s*$/u, ''));
  const values = answer.split('\n').filter((value) => !['', '\\N', 'NULL'].includes(value));
  return groupByScheme(QUERY_COLUMN, values.slice(0, MAX_QUERIED));
}

async function searchColumns(dialect: SqlDialect, query: RestoredQuery): Promise<EncryptedValues> {
  const chosen = chooseColumns(await listColumns(dialect, query));
  const sampled = await readColumns(query, chosen, (column, index) => selectEnds(dialect, column, index));
  const settled = new Set(sampled.filter(isCiphertext).map(({ column }) => column));
  const unsettled = chosen.filter(({ label }) => !settled.has(label));
  const scanned = await scanForCiphertext(dialect, query, unsettled);
  const columns = [...scanned, ...sampled];
  const described = chosen.filter(({ cipher }) => cipher !== undefined && SCHEMES[cipher].sharesColumn !== true);
  if (described.length === 0) return { columns };
  // The samples leave out values of an unexpected length or form, so they cannot show that a column is empty.
  const counts = described.map(
    ({ table, name }) => `(SELECT count(*) FROM ${dialect.quote(table)} WHERE length(${dialect.quote(name)}) > 0)`,
  );
  const total = await query(`SELECT ${counts.join(' + ')}`);
  return { columns, described: total.trim() === '0' ? 'empty' : 'filled' };
}

/** Examines every row. Most tables have no ciphertext, and are then read once instead of once for each column. */
async function scanForCiphertext(
  dialect: SqlDialect,
  query: RestoredQuery,
  columns: readonly Column[],
): Promise<ColumnValues[]> {
  const suspects: Column[] = [];
  for (const chunk of inChunks(columns, COLUMNS_PER_QUERY)) {
    const tables = [...Map.groupBy(chunk, ({ table }) => table)];
    const selects = tables.map(([table, own], index) => {
      const filter = own.map((column) => `(${startsAsCiphertext(dialect, column)})`).join(' OR ');
      return `SELECT ${index} FROM (SELECT 1 AS v FROM ${dialect.quote(table)} WHERE ${filter} LIMIT 1) a`;
    });
    const hits = (await query(selects.join(' UNION ALL '))).split('\n');
    suspects.push(...tables.flatMap(([, own], index) => (hits.includes(String(index)) ? own : [])));
  }
  const found = await readColumns(query, suspects, (column, index) => selectCiphertext(dialect, column, index));
  return found.filter(isCiphertext);
}

/** @param select Returns queries for rows of the index and a value. */
async function readColumns(
  query: RestoredQuery,
  columns: readonly Column[],
  select: (column: Column, index: number) => string | string[],
): Promise<ColumnValues[]> {
  const found: ColumnValues[] = [];
  for (const chunk of inChunks(columns, COLUMNS_PER_QUERY))
    found.push(...parseValues(chunk, await query(chunk.flatMap(select).join(' UNION ALL '))));
  return found;
}

function parseValues(columns: readonly Column[], answer: string): ColumnValues[] {
  const rows = Map.groupBy(
    answer.split('\n').map((line) => line.split('\t')),
    ([index]) => index,
  );
  return columns.flatMap(({ label, cipher, isBinary }, index) => {
    const values = (rows.get(String(index)) ?? [])
      .map(([, json = '']) => parseJson(json))
      .filter((value) => typeof value === 'string');
    const written = values.map((value) => (isBinary ? fromHex(value) : value));
    return groupByScheme(label, written, cipher).filter((found) => found.scheme !== null);
  });
}

/** A binary column holds either the ciphertext itself or a token in ASCII. */
function fromHex(hex: string): string {
  const text = Buffer.from(hex, 'hex').toString('latin1');
  return /^[ -~]+$/u.test(text) ? text : `\\x${hex}`;
}

const toHex = (text: string): string => (text.startsWith('\\x') ? text.slice(2) : Buffer.from(text).toString('hex'));

/** If the application has a cipher of its own, only the columns that its file names are read. */
function chooseColumns(tables: Awaited<ReturnType<typeof listColumns>>): Column[] {
  const bare = (table: string): string => toDisplayName(table).replace(/^.*\./u, '');
  const names = new Set([...tables.keys()].map(bare));
  const known = APPLICATIONS.flatMap(({ master_key: key }) => key?.encrypted ?? []).filter((encrypted) =>
    encrypted.tables.every((table) => names.has(table)),
  );
  const ciphers = new Map(known.flatMap(({ columns }) => Object.entries(columns)));
  const all = [...tables].flatMap(([table, columns]) => {
    const order = columns.find(({ name, type }) => toDisplayName(name) === 'id' && type.includes('int'))?.name;
    return columns
      .filter(({ type }) => TEXT.test(type) || BINARY.test(type))
      .map(({ name, type }) => {
        const label = `${bare(table)}.${toDisplayName(name)}`;
        const cipher = ciphers.get(label);
        return { label, table, name, order, cipher, isBinary: BINARY.test(type) };
      });
  });
  const described = all.filter(({ cipher }) => cipher !== undefined);
  if ([...ciphers.values()].some((cipher) => SCHEMES[cipher].needsColumn)) return described;
  const others = all
    .filter(({ cipher }) => cipher === undefined)
    .toSorted((a, b) => Number(SOUNDS_SECRET.test(b.label)) - Number(SOUNDS_SECRET.test(a.label)));
  return [...described, ...others];
}

const hexOf = (dialect: SqlDialect, value: string): string =>
  dialect === POSTGRES ? `encode(${value}, 'hex')` : `lower(hex(${value}))`;

const hasShape = (value: string, isBinary: boolean, longest: number): string =>
  `length(${value}) BETWEEN ${SHORTEST} AND ${longest}${isBinary ? '' : ` AND ${value} NOT LIKE '% %'`}`;

/** The cheap test comes first, because it runs on every row. */
function startsAsCiphertext(dialect: SqlDialect, { name, isBinary }: Column): string {
  const column = dialect.quote(name);
  const start = isBinary ? hexOf(dialect, `substr(${column}, 1, 3)`) : `substr(${column}, 1, 4)`;
  const known = CIPHERTEXT_STARTS.map((text) => dialect.text(isBinary ? toHex(text).slice(0, 6) : text.slice(0, 4)));
  return `${start} IN (${[...new Set(known)].join(', ')}) AND ${hasShape(column, isBinary, LONGEST_CIPHERTEXT)}`;
}

function selectCiphertext(dialect: SqlDialect, column: Column, index: number): string {
  const from = `SELECT ${dialect.quote(column.name)} AS v FROM ${dialect.quote(column.table)}`;
  const rows = `${from} WHERE ${startsAsCiphertext(dialect, column)} LIMIT ${2 * VALUES_PER_END}`;
  const value = dialect.json(column.isBinary ? hexOf(dialect, 'v') : 'v', 2 * LONGEST_CIPHERTEXT);
  return `SELECT ${index}, ${value} FROM (${rows}) b`;
}

/** After a rotation, the oldest rows may still have the old key while the latest have the new one. */
function selectEnds(
  dialect: SqlDialect,
  { label, table, name, order, cipher, isBinary }: Column,
  index: number,
): string[] {
  const column = dialect.quote(name);
  const value = dialect.json(isBinary ? hexOf(dialect, 'v') : 'v', 2 * MAX_LENGTH);
  const isLikely = cipher !== undefined || SOUNDS_SECRET.test(label);
  const filter = (expression: string): string => hasShape(expression, isBinary, MAX_LENGTH);
  const orders =
    order === undefined ? [''] : [` ORDER BY ${dialect.quote(order)}`, ` ORDER BY ${dialect.quote(order)} DESC`];
  return orders.map((sorted) => {
    const from = `SELECT ${column} AS v FROM ${dialect.quote(table)}`;
    const rows = isLikely
      ? `${from} WHERE ${filter(column)}${sorted} LIMIT ${VALUES_PER_END}`
      : `SELECT v FROM (${from}${sorted} LIMIT ${ROWS_PER_END}) a WHERE ${filter('v')} LIMIT ${VALUES_PER_END}`;
    return `SELECT ${index}, ${value} FROM (${rows}) b`;
  });
}
