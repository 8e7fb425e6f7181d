/** Queries a restored database for file references and encrypted values. */
import { parseJson } from '../../base/platform/attempt.ts';
import type { FileRows } from '../../applications/backup-layout.ts';
import { comparable } from '../../detection/applications/find-layouts.ts';
import { recogniseDatabase, type RecognisedDatabase } from '../../detection/applications/recognise-database.ts';
import { toDisplayName, listColumns, type RestoredQuery } from '../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import type { Inventory, NamedFiles } from './inventory.ts';
import { QueryFailed } from '../../backups/core/restored.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';

/** Maximum values per column. Together with the length limit, this keeps results below the query size limit. */
const MAX_VALUES = 50_000;
const MAX_PATH_LENGTH = 300;
const MAX_TOKEN_LENGTH = 4_000;
const MAX_TOKENS = 20;
const COLUMNS_PER_QUERY = 100;

const TEXT = /char|text|string|uuid|^$/u;
const SOUNDS_LIKE_FILES = /file|path|attach|upload|blob|image|photo|picture|document|media|stor|asset/iu;
const SOUNDS_SECRET = /secret|passw|token|crypt|key|val|extra/iu;
/** History tables, which can refer to deleted files. */
const RECORDS_THE_PAST =
  /(?<![a-z])(?:logs?|audits?|history|events?|activity|caches?|queues?|sessions?|jobs?|tasks?|trash|deleted|migrations?|revisions?|versions?|imports?|exports?|te?mp)(?![a-z])/iu;
const IS_REMOVED = /^\W?(?:deleted|removed|purged|trashed)_?(?:at|on)\W?$/iu;
const FILE_NAME = /^(?![a-z]+:\/\/|\/\/)[^\n@<>{}]*\.(?=\d?[a-z])[a-z\d]{1,5}$/iu;
const STORED_NAME = /^(?:[\w.-]*\/)*[\w-]{16,}$/u;
const FERNET_TOKEN = /^gAAAAA[\w-]{90,}=*$/u;

type Ask = (sql: string) => Promise<string[][] | null>;
type Column = ReturnType<typeof chooseColumns>[number];

/** Query failures are ignored, because other versions of the application have different columns. */
export async function readDatabase(
  into: Inventory,
  dialect: SqlDialect,
  query: RestoredQuery,
  copy: string,
): Promise<void> {
  const ask: Ask = (sql) => query(sql).then(parseRows, unlessQueryFailed);
  const tables = (await listColumns(dialect, query).catch(unlessQueryFailed)) ?? new Map<string, never[]>();
  if (tables.size === 0) return;
  const known = recogniseDatabase([...tables.keys()].map(toDisplayName), copy);
  into.databases.push({ at: '', application: known?.application ?? null });
  const named: NamedFiles[] = [];
  if (known !== null)
    for (const rows of known.application.database?.files ?? [])
      named.push(...(await readKnownRows(rows, known, dialect, ask)));
  if (named.length === 0) {
    const samples = await sampleColumns(chooseColumns(tables, dialect), dialect, ask);
    for (const column of samples.filter(mayNameFiles)) into.addNamedFiles(await readColumn(column, dialect, ask));
    for (const { from, quoted } of samples.filter(hasTokens)) {
      const sql = `SELECT ${dialect.json(quoted, MAX_TOKEN_LENGTH)} FROM ${from} WHERE ${quoted} LIKE 'gAAAAA%' AND length(${quoted}) < ${MAX_TOKEN_LENGTH} LIMIT ${MAX_TOKENS}`;
      into.tokens.push(...((await ask(sql)) ?? []).flat().filter((value) => FERNET_TOKEN.test(value)));
    }
  }
  for (const one of named) into.addNamedFiles(one);
}

export function unlessQueryFailed(thrown: unknown): null {
  if (thrown instanceof QueryFailed) return null;
  throw thrown;
}

/** Rows with a missing value are dropped. */
export function parseRows(answer: string): string[][] {
  return answer
    .split('\n')
    .map((line) => line.split('\t').map((cell) => parseJson(cell)))
    .filter((cells): cells is string[] => cells.every((cell) => typeof cell === 'string' && cell !== ''));
}

const levelsOf = (path: string): string[] =>
  comparable(path)
    .split('/')
    .filter((level) => level !== '' && level !== '.');

async function readKnownRows(
  { called, from, where = '1 = 1', only_if: onlyIf, path, levels }: FileRows,
  { application, prefix }: RecognisedDatabase,
  dialect: SqlDialect,
  ask: Ask,
): Promise<NamedFiles[]> {
  const field = /\{([^}:]+)(?::(\d+))?\}/gu;
  const columns = [...path.matchAll(field)].map(([, column = '']) => column);
  const select = `SELECT ${columns.map((one) => dialect.json(one, MAX_PATH_LENGTH)).join(', ')} FROM ${from.replaceAll('%', prefix)} WHERE ${where} AND ${columns[0]} IS NOT NULL`;
  const rows =
    (onlyIf === undefined ? null : await ask(`${select} AND ${onlyIf} LIMIT ${MAX_VALUES}`)) ??
    (await ask(`${select} LIMIT ${MAX_VALUES}`));
  if (rows === null) return [];
  const paths = rows
    .filter((cells) => cells.every(({ length }) => length < MAX_PATH_LENGTH))
    .map((cells) =>
      path.replace(
        field,
        (_all, column: string, skip?: string) => cells[columns.indexOf(column)]?.slice(Number(skip ?? 0)) ?? '',
      ),
    )
    .map((whole) =>
      levelsOf(whole)
        .slice(-(levels ?? Infinity))
        .join('/'),
    );
  const label = `${application.name} ${called[1]}`;
  return [
    {
      table: label,
      label,
      known: { application, called },
      paths: [...new Set(paths)],
      isPartial: rows.length === MAX_VALUES,
    },
  ];
}

/** Returns the text columns, most likely candidates first. */
function chooseColumns(tables: Awaited<ReturnType<typeof listColumns>>, dialect: SqlDialect) {
  return [...tables]
    .filter(([table]) => !RECORDS_THE_PAST.test(table))
    .flatMap(([table, columns]) => {
      const removed = columns.find(({ name }) => IS_REMOVED.test(name));
      const where = removed === undefined ? '' : ` AND ${dialect.quote(removed.name)} IS NULL`;
      return columns
        .filter(({ type }) => TEXT.test(type))
        .map(({ name }) => ({
          table: toDisplayName(table),
          label: toDisplayName(`${table}.${name}`),
          from: dialect.quote(table),
          quoted: dialect.quote(name),
          where,
          rank:
            2 * Number(SOUNDS_LIKE_FILES.test(name)) +
            Number(SOUNDS_LIKE_FILES.test(table) || SOUNDS_SECRET.test(name)),
        }));
    })
    .toSorted((a, b) => b.rank - a.rank);
}

type Sampled = Column & { values: string[] };

async function sampleColumns(columns: readonly Column[], dialect: SqlDialect, ask: Ask): Promise<Sampled[]> {
  const sampled = columns.map((column): Sampled => ({ ...column, values: [] }));
  const selects = columns.map(
    ({ from, quoted }, index) =>
      `SELECT '"${index}"', v FROM (SELECT v FROM (SELECT ${dialect.json(quoted, MAX_PATH_LENGTH)} AS v FROM ${from} LIMIT 500) a WHERE length(v) > 4 LIMIT 10) b`,
  );
  for (const some of inChunks(selects, COLUMNS_PER_QUERY))
    for (const [index, value = ''] of (await ask(some.join(' UNION ALL '))) ?? [])
      sampled[Number(index)]?.values.push(value);
  return sampled;
}

/** A long ID only counts if the column name suggests files, because some images are named after user IDs. */
const isPath = ({ label }: Column, value: string): boolean =>
  value.length < MAX_PATH_LENGTH &&
  (FILE_NAME.test(value) || (SOUNDS_LIKE_FILES.test(label) && STORED_NAME.test(value)));
const mayNameFiles = (column: Sampled): boolean =>
  column.values.filter((value) => isPath(column, value)).length * 2 > column.values.length;
const hasTokens = ({ values }: Sampled): boolean => values.some((value) => FERNET_TOKEN.test(value));

async function readColumn(column: Column, dialect: SqlDialect, ask: Ask): Promise<NamedFiles> {
  const { table, label, from, quoted, where } = column;
  const sql = `SELECT ${dialect.json(quoted, MAX_PATH_LENGTH)} FROM ${from} WHERE ${quoted} IS NOT NULL${where} LIMIT ${MAX_VALUES}`;
  const values = ((await ask(sql)) ?? []).flat();
  const paths = [...new Set(values.filter((value) => isPath(column, value)))].map(levelsOf);
  return { table, label, known: null, paths: shortestEndings(paths), isPartial: values.length === MAX_VALUES };
}

/** Parent folders have different names in a backup, so each path is reduced to its shortest unique suffix. */
function shortestEndings(paths: readonly string[][]): string[] {
  const endings: string[] = [];
  for (let open = paths, levels = 1; open.length > 0; levels += 1) {
    const groups = [...Map.groupBy(open, (path) => path.slice(-levels).join('/'))];
    const isSettled = (same: readonly string[][]): boolean =>
      same.length === 1 || same.some(({ length }) => length <= levels);
    for (const [ending, same] of groups) if (isSettled(same)) endings.push(ending);
    open = groups.flatMap(([, same]) => (isSettled(same) ? [] : same));
  }
  return endings;
}
