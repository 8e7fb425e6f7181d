/** Finds missing dependencies that make a restored MariaDB database unusable. Reports object names only, never data. */
import { asLoss, asWarning, type Caveats } from '../../../backups/core/caveats.ts';
import { queryFaultWithoutValues } from '../../../backups/core/without-values.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { MYSQL } from './dialect.ts';
import { askNames, IS_OF_A_TABLE, SYSTEM } from './ask-catalogue.ts';
import type { TempMariaDb } from './temp-mariadb.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { pluralize } from '../../../../contract/wording.ts';

/** @param charset character set of the dumped rows, or null if the dump does not state it */
export async function findMariaDbGaps(scratch: TempMariaDb, charset: string | null): Promise<Caveats[]> {
  try {
    return [
      ...(await findLostText(scratch, charset)).map(asWarning),
      ...(await findAbsentTables(scratch)),
      ...(await findRowsWithoutParent(scratch)).map(asWarning),
      ...(await findCorruptBinaryValues(scratch)).map(asLoss),
      ...(await findAbsentRoutines(scratch)).map(asWarning),
    ];
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    return [
      asWarning(`Text columns, foreign keys and triggers could not be checked: ${queryFaultWithoutValues(thrown)}`),
    ];
  }
}

/** The server substitutes "?" for characters that the client character set lacks, so a column without "?" is intact. */
async function findLostText(scratch: TempMariaDb, charset: string | null): Promise<string[]> {
  if (charset === null || charset === 'utf8mb4' || charset === 'binary') return [];
  const wider = charset.startsWith('utf8') ? '^utf(8mb4|16|32)' : '^(utf|ucs)';
  const columns = await askNames(
    scratch,
    `SELECT json_array(table_schema, table_name, column_name) FROM information_schema.columns
     WHERE table_schema NOT IN ${SYSTEM} AND character_set_name REGEXP '${wider}' AND data_type NOT IN ('enum', 'set')
     AND ${IS_OF_A_TABLE}`,
  );
  const tables = [...Map.groupBy(columns, ([database, table]) => `${MYSQL.quote(database)}.${MYSQL.quote(table)}`)];
  if (tables.length === 0) return [];
  const tests = tables.map(([from, own], index) => {
    const hasMark = own.map(([, , column]) => `instr(${MYSQL.quote(column)}, '?')`).join(' OR ');
    return `(SELECT ${index} FROM ${from} WHERE ${hasMark} LIMIT 1)`;
  });
  const found = new Set((await scratch.query(tests.join(' UNION ALL '), 'mysql')).split('\n'));
  const names = tables.flatMap(([, own], index) => (found.has(String(index)) ? (own[0]?.[1] ?? []) : []));
  if (names.length === 0) return [];
  return [
    `Text may have been lost: the dump uses ${charset}, which replaces ${charset.startsWith('utf8') ? 'emoji' : 'many characters'} with "?", and question marks were found in ${listSome(names)}. Dump with --default-character-set=utf8mb4`,
  ];
}

/**
 * Dumps disable foreign key checks, so the restore succeeds even if referenced tables are missing. A key that no row
 * uses may be left over from a dropped table.
 */
async function findAbsentTables(scratch: TempMariaDb): Promise<Caveats[]> {
  const absent = await askNames(
    scratch,
    `SELECT json_array(constraint_schema, table_name, referenced_table_name, column_name) FROM information_schema.key_column_usage
     WHERE constraint_schema = referenced_table_schema AND constraint_schema NOT IN ${SYSTEM}
     AND concat(constraint_schema, '.', lower(referenced_table_name)) NOT IN (SELECT concat(table_schema, '.', lower(table_name)) FROM information_schema.tables)`,
  );
  if (absent.length === 0) return [];
  const names = [...new Set(absent.map(([, , name]) => name))];
  const text = `Foreign keys reference tables that were not restored: ${listSome(names)}. Check which tables the dump excludes`;
  const uses = absent.map(
    ([database, table, , column = '']) =>
      `EXISTS (SELECT 1 FROM ${MYSQL.quote(database)}.${MYSQL.quote(table)} WHERE ${MYSQL.quote(column)} IS NOT NULL)`,
  );
  const isUsed = (await scratch.query(`SELECT ${uses.join(' OR ')}`, 'mysql')) === '1';
  return [isUsed ? asLoss(text) : asWarning(text)];
}

const TEXTS_AND_COMMENTS = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|(?:#|-- )[^\n]*|\/\*.*?\*\//gsu;
const PROCEDURE_CALL = /\bCALL\s+(?:`?\w+`?\.)?`?(\w+)/giu;
/** Matches a name followed by a parenthesis in an expression. */
const FUNCTION_CALL = /(?:[=(]|\b(?:IF|SELECT|RETURN|AND|OR|NOT)\b)\s*`?(\w+)`?(?=\()/giu;
/** Error code for "function does not exist". */
const NO_FUNCTION = '1305';

/**
 * mysqldump includes triggers by default, but routines only with --routines. Views need no check, because a view that
 * calls a missing routine fails the restore.
 */
async function findAbsentRoutines(scratch: TempMariaDb): Promise<string[]> {
  const triggers = await askNames(
    scratch,
    `SELECT json_array(trigger_schema, trigger_name, action_statement) FROM information_schema.triggers WHERE trigger_schema NOT IN ${SYSTEM}
     UNION ALL SELECT json_array(event_schema, event_name, event_definition) FROM information_schema.events`,
  );
  if (triggers.length === 0) return [];
  const routines = await scratch.query('SELECT lower(routine_name) FROM information_schema.routines', 'mysql');
  const known = new Set(routines.split('\n'));
  const bodies = triggers.map(([, , body]) => body.replace(TEXTS_AND_COMMENTS, ' ').toLowerCase());
  const unknownNames = (call: RegExp): string[] =>
    [...new Set(bodies.flatMap((body) => [...body.matchAll(call)].map(([, name = '']) => name)))].filter(
      (name) => !known.has(name),
    );
  const absent = [...unknownNames(PROCEDURE_CALL), ...(await notBuiltIn(scratch, unknownNames(FUNCTION_CALL)))];
  if (absent.length === 0) return [];
  return [
    `Triggers or events call routines that were not restored, and will fail when they run: ${listSome(absent)}. Dump with --routines`,
  ];
}

/**
 * Prepares a call to each name without executing it.
 * @param names must contain only letters, digits and `_`
 */
async function notBuiltIn(scratch: TempMariaDb, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const tries = names.map((name) => `SET @tried = '${name}'; PREPARE reading FROM 'DO ${name}()';`);
  const answer = await scratch.query(
    `DELIMITER ;;
BEGIN NOT ATOMIC
DECLARE CONTINUE HANDLER FOR ${NO_FUNCTION} SET @absent = concat_ws(',', @absent, @tried);
DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
${tries.join('\n')}
SELECT cast(coalesce(@absent, '') AS char);
END;;`,
    'mysql',
  );
  return answer.split(',').filter((name) => name !== '');
}

// Finds rows that MariaDB or MySQL loads without error although they differ from the source data. Reports names and
// counts only.

const { quote } = MYSQL;

/** @param queries each must return a single number */
async function askNumbers(scratch: TempMariaDb, queries: readonly string[]): Promise<number[]> {
  if (queries.length === 0) return [];
  const numbered = queries.map((query, index) => `SELECT ${index} AS place, (${query})`);
  const rows = await scratch.query(`${numbered.join(' UNION ALL ')} ORDER BY place`, 'mysql');
  return rows.split('\n').map((row) => Number(row.split('\t')[1]));
}

/** Dumps disable foreign key checks, so tables that were read at different times can be inconsistent and still load. */
async function findRowsWithoutParent(scratch: TempMariaDb): Promise<string[]> {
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
async function findCorruptBinaryValues(scratch: TempMariaDb): Promise<string[]> {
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
