/**
 * Finds rows that MariaDB or MySQL loads without error although they differ from the source data. Reports names and
 * counts only.
 */
import { pluralize } from '../../../../contract/wording.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { MYSQL } from './dialect.ts';
import { askNames, IS_OF_A_TABLE, SYSTEM } from './ask-catalogue.ts';
import type { TempMariaDb } from './temp-mariadb.ts';

const { quote } = MYSQL;

/** @param queries each must return a single number */
async function askNumbers(scratch: TempMariaDb, queries: readonly string[]): Promise<number[]> {
  if (queries.length === 0) return [];
  const numbered = queries.map((query, index) => `SELECT ${index} AS place, (${query})`);
  const rows = await scratch.query(`${numbered.join(' UNION ALL ')} ORDER BY place`, 'mysql');
  return rows.split('\n').map((row) => Number(row.split('\t')[1]));
}

/** Dumps disable foreign key checks, so tables that were read at different times can be inconsistent and still load. */
export async function findRowsWithoutParent(scratch: TempMariaDb): Promise<string[]> {
  const columns = await askNames(
    scratch,
    `SELECT json_array(table_schema, table_name, constraint_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name)
     FROM information_schema.key_column_usage WHERE table_schema NOT IN ${SYSTEM}
     AND (referenced_table_schema, referenced_table_name) IN (SELECT table_schema, table_name FROM information_schema.tables)`,
  );
  const keys = [...Map.groupBy(columns, (names) => JSON.stringify(names.slice(0, 3))).values()].map((parts) => {
    const [database = '', table = '', , , parentDatabase = '', parent = ''] = parts[0] ?? [];
    const isSet = parts.map(([, , , column = '']) => `c.${quote(column)} IS NOT NULL`);
    const isSame = parts.map(([, , , column = '', , , theirs = '']) => `p.${quote(theirs)} = c.${quote(column)}`);
    const query = `SELECT count(*) FROM ${quote(database)}.${quote(table)} c WHERE ${isSet.join(' AND ')}
      AND NOT EXISTS (SELECT 1 FROM ${quote(parentDatabase)}.${quote(parent)} p WHERE ${isSame.join(' AND ')})`;
    return { table, parent, query };
  });
  const counts = await askNumbers(
    scratch,
    keys.map(({ query }) => query),
  );
  const found = keys.flatMap(({ table, parent }, index) => {
    const count = counts[index] ?? 0;
    return count > 0 ? [`${pluralize(count, 'row', 'rows')} in ${table} with no parent in ${parent}`] : [];
  });
  if (found.length === 0) return [];
  return [
    `Foreign key violations: ${listSome(found)}. Unless the source has the same violations, the dump was taken during writes. Dump with --single-transaction`,
  ];
}

const SAMPLED_VALUES = 200;
/** In this many random bytes, the three-byte replacement character occurs by chance in 1 of 65,000 values. */
const SAMPLED_BYTES = 256;
/** Some applications store text in binary columns, and a small fraction of it may already be corrupt at the source. */
const SPOILED_SHARE = 0.3;

/** A tool that treats the dump as text replaces invalid UTF-8 bytes with U+FFFD. */
export async function findCorruptBinaryValues(scratch: TempMariaDb): Promise<string[]> {
  const columns = await askNames(
    scratch,
    `SELECT json_array(table_schema, table_name, column_name) FROM information_schema.columns
     WHERE table_schema NOT IN ${SYSTEM} AND (data_type LIKE '%binary' OR data_type LIKE '%blob') AND ${IS_OF_A_TABLE}`,
  );
  const shares = await askNumbers(
    scratch,
    columns.map(
      ([database, table, column]) => `SELECT coalesce(avg(instr(head, x'EFBFBD') > 0), 0) FROM
        (SELECT left(${quote(column)}, ${SAMPLED_BYTES}) head FROM ${quote(database)}.${quote(table)}
         WHERE length(${quote(column)}) > 0 LIMIT ${SAMPLED_VALUES}) sampled`,
    ),
  );
  const names = columns.flatMap(([, table, column], index) =>
    (shares[index] ?? 0) >= SPOILED_SHARE ? [`${table}.${column}`] : [],
  );
  if (names.length === 0) return [];
  return [
    `Binary values are corrupt in ${listSome(names)}: a tool processed the dump as text and replaced bytes. Dump with --hex-blob and --result-file`,
  ];
}
