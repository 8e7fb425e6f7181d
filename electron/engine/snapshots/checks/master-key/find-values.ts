/** Finds values in a restored database that may be encrypted with the master key. */
import type { MasterKey } from '../../../../contract/system.ts';
import { listColumns, type RestoredQuery, toDisplayName } from '../../../backups/contents/count-tables.ts';
import { POSTGRES, type SqlDialect } from '../../../backups/contents/sql-dialects.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { queryFaultWithoutValues } from '../../../backups/core/without-values.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { Scheme } from './scheme.ts';
import { SCHEMES } from './schemes.ts';

export interface ColumnValues {
  /** TABLE.COLUMN, or the name of the setting that has the query. */
  column: string;
  /** Null if no built-in scheme fits. */
  scheme: Scheme | null;
  values: string[];
}

export interface EncryptedValues {
  columns: ColumnValues[];
  /** Why no values could be read, as a clause. It quotes no data. */
  error?: string;
}

const QUERY_COLUMN = 'master_key.query';
const SHORTEST = 24;
const MAX_LENGTH = 4_000;
const VALUES_PER_END = 5;
const MAX_QUERIED = 100;
const MAX_COLUMNS = 200;
/** Other columns are only searched near both ends of their table, so that a large database stays fast. */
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
  /** The scheme that is known to use this column. */
  scheme: Scheme | undefined;
}

const schemeOf = (value: string, known?: Scheme): Scheme | null =>
  (known === undefined ? SCHEMES.filter(({ stored }) => stored === undefined) : [known]).find(({ shape }) =>
    shape.test(value),
  ) ?? null;

function groupByScheme(column: string, values: readonly string[], known?: Scheme): ColumnValues[] {
  return [...Map.groupBy(new Set(values), (value) => schemeOf(value, known))].map(([scheme, some]) => ({
    column,
    scheme,
    values: some,
  }));
}

/** A failed query is returned as `error`, because it says nothing about the rest of the backup. */
export async function findEncryptedValues(
  dialect: SqlDialect,
  query: RestoredQuery,
  masterKey: MasterKey | undefined,
): Promise<EncryptedValues> {
  if (masterKey === undefined || 'none' in masterKey) return { columns: [] };
  const { query: sql } = masterKey;
  try {
    return { columns: await (sql === undefined ? searchColumns(dialect, query) : askForValues(query, sql)) };
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    const what = sql === undefined ? 'the search for encrypted values' : QUERY_COLUMN;
    return { columns: [], error: `${what} failed: ${queryFaultWithoutValues(thrown)}` };
  }
}

async function askForValues(query: RestoredQuery, sql: string): Promise<ColumnValues[]> {
  const answer = await query(sql.replace(/;\s*$/u, ''));
  const values = answer.split('\n').filter((value) => !['', '\\N', 'NULL'].includes(value));
  return groupByScheme(QUERY_COLUMN, values.slice(0, MAX_QUERIED));
}

async function searchColumns(dialect: SqlDialect, query: RestoredQuery): Promise<ColumnValues[]> {
  const columns = chooseColumns(await listColumns(dialect, query));
  if (columns.length === 0) return [];
  const answer = await query(
    columns.flatMap((column, index) => selectEnds(dialect, column, index)).join(' UNION ALL '),
  );
  const rows = Map.groupBy(
    answer.split('\n').map((line) => line.split('\t')),
    ([index]) => index,
  );
  return columns.flatMap(({ label, scheme, isBinary }, index) => {
    const values = (rows.get(String(index)) ?? [])
      .map(([, json = '']) => parseJson(json))
      .filter((value) => typeof value === 'string');
    const written = values.map((value) => (isBinary ? fromHex(value) : value));
    return groupByScheme(label, written, scheme).filter((found) => found.scheme !== null);
  });
}

/** A binary column holds either the ciphertext itself or a token in ASCII. */
function fromHex(hex: string): string {
  const text = Buffer.from(hex, 'hex').toString('latin1');
  return /^[ -~]+$/u.test(text) ? text : `\\x${hex}`;
}

/** If the application is known, only its own columns are read. */
function chooseColumns(tables: Awaited<ReturnType<typeof listColumns>>): Column[] {
  const bare = (table: string): string => toDisplayName(table).replace(/^.*\./u, '');
  const names = new Set([...tables.keys()].map(bare));
  const known = SCHEMES.filter(({ stored }) => stored?.tables.every((table) => names.has(table)) === true);
  const all = [...tables].flatMap(([table, columns]) => {
    const order = columns.find(({ name, type }) => toDisplayName(name) === 'id' && type.includes('int'))?.name;
    return columns
      .filter(({ type }) => TEXT.test(type) || BINARY.test(type))
      .map(({ name, type }) => {
        const label = `${bare(table)}.${toDisplayName(name)}`;
        const scheme = known.find(({ stored }) => stored?.columns.includes(label) === true);
        return { label, table, name, order, scheme, isBinary: BINARY.test(type) };
      });
  });
  if (known.length > 0) return all.filter(({ scheme }) => scheme !== undefined);
  return all
    .toSorted((a, b) => Number(SOUNDS_SECRET.test(b.label)) - Number(SOUNDS_SECRET.test(a.label)))
    .slice(0, MAX_COLUMNS);
}

/** After a rotation, the oldest rows may still have the old key while the latest have the new one. */
function selectEnds(
  dialect: SqlDialect,
  { label, table, name, order, scheme, isBinary }: Column,
  index: number,
): string[] {
  const column = dialect.quote(name);
  const hex = dialect === POSTGRES ? "encode(v, 'hex')" : 'hex(v)';
  const isLikely = scheme !== undefined || SOUNDS_SECRET.test(label);
  const filter = (value: string): string =>
    `length(${value}) BETWEEN ${SHORTEST} AND ${MAX_LENGTH}${isBinary ? '' : ` AND ${value} NOT LIKE '% %'`}`;
  const orders =
    order === undefined ? [''] : [` ORDER BY ${dialect.quote(order)}`, ` ORDER BY ${dialect.quote(order)} DESC`];
  return orders.map((sorted) => {
    const from = `SELECT ${column} AS v FROM ${dialect.quote(table)}`;
    const rows = isLikely
      ? `${from} WHERE ${filter(column)}${sorted} LIMIT ${VALUES_PER_END}`
      : `SELECT v FROM (${from}${sorted} LIMIT ${ROWS_PER_END}) a WHERE ${filter('v')} LIMIT ${VALUES_PER_END}`;
    return `SELECT ${index}, ${dialect.json(isBinary ? hex : 'v', 2 * MAX_LENGTH)} FROM (${rows}) b`;
  });
}
