/** Finds texts in restored data that a page of the application could show. They are held in memory only. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { recogniseDatabase } from '../../../detection/applications/recognise-database.ts';
import { listColumns, type RestoredQuery, toDisplayName } from '../../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../../backups/contents/sql-dialects.ts';
import { filesWithPrefix, namesOfFiles } from '../../../backups/core/file-list.ts';
import type { RestoredFiles } from '../../../backups/core/restored-files.ts';
import { isTransientTable } from '../../../backups/names/transient-data.ts';
import { parseRows, unlessQueryFailed } from '../../../restore/consistency/read-database.ts';

/** A page that shows stored data without a login, and keeps showing it as more is added. */
export interface KnownPage {
  path: string;
  text: string;
}

const MAX_TEXT_LENGTH = 80;
const MAX_COLUMNS = 200;
const MAX_SEARCHED_COLUMNS = 2_000;
const COLUMNS_PER_QUERY = 100;
const ROWS_PER_COLUMN = 100;
const MAX_FILES = 2_000;
const LARGEST_FILE = 256 * 1024;

const TEXT_TYPE = /char|text|string|^$/u;
const SHOWN_COLUMN = /title|name|subject|label|headline|descr|item/iu;
const SECRET_COLUMN = /passw|secret|token|hash|salt|crypt|key|mail/iu;
/** An empty installation has these rows too. */
const SEEDED_TABLE = /migration|version|schema|permission|role|locale|language|countr|currenc|content_?type/iu;

function selectKnownPages(tables: readonly string[], json: (value: string) => string): string | undefined {
  const known = recogniseDatabase(tables, '');
  const page = known?.application.health_page;
  if (known === null || page === undefined) return undefined;
  const from = page.from.replace(/(?<=^|\s)%/gu, known.prefix);
  return `SELECT ${json(page.path)}, ${json(page.text)} FROM ${from} LIMIT 3`;
}

async function listTextColumns(dialect: SqlDialect, query: RestoredQuery) {
  const tables = (await listColumns(dialect, query).catch(unlessQueryFailed)) ?? new Map<string, never[]>();
  const columns = [...tables].flatMap(([table, all]) =>
    all
      .filter(({ type }) => TEXT_TYPE.test(type))
      .map(({ name }) => ({ table, name, from: dialect.quote(table), quoted: dialect.quote(name) })),
  );
  return { tables: [...tables.keys()].map(toDisplayName), columns };
}

async function askAll(selects: readonly string[], query: RestoredQuery): Promise<string[]> {
  const values: string[] = [];
  for (let first = 0; first < selects.length; first += COLUMNS_PER_QUERY) {
    const some = selects.slice(first, first + COLUMNS_PER_QUERY).map((select) => `SELECT v FROM (${select}) a`);
    values.push(...((await query(some.join(' UNION ALL ')).then(parseRows, unlessQueryFailed)) ?? []).flat());
  }
  return values;
}

/** `texts` starts with the likeliest columns, and the first rows of each. */
export async function sampleDatabase(
  dialect: SqlDialect,
  query: RestoredQuery,
): Promise<{ tables: string[]; texts: string[]; pages: KnownPage[] }> {
  const { tables, columns } = await listTextColumns(dialect, query);
  const json = (value: string): string => dialect.json(value, MAX_TEXT_LENGTH);
  const selects = columns
    .filter(({ table, name }) => !isTransientTable(table) && !SEEDED_TABLE.test(table) && !SECRET_COLUMN.test(name))
    .toSorted((a, b) => Number(SHOWN_COLUMN.test(b.name)) - Number(SHOWN_COLUMN.test(a.name)))
    .slice(0, MAX_COLUMNS)
    .map(({ from, quoted }) => `SELECT ${json(quoted)} AS v FROM ${from} LIMIT ${ROWS_PER_COLUMN}`);
  const select = selectKnownPages(tables, json);
  const rows = select === undefined ? null : await query(select).then(parseRows, unlessQueryFailed);
  const pages = (rows ?? []).map(([path = '', text = '']) => ({ path, text }));
  return { tables, texts: [...new Set(await askAll(selects, query))], pages };
}

export function sampleFileNames({ list }: RestoredFiles): string[] {
  return Iterator.from(list)
    .take(MAX_FILES)
    .map(({ name }) => posix.basename(name))
    .toArray();
}

export async function isInDatabase(text: string, dialect: SqlDialect, query: RestoredQuery): Promise<boolean> {
  // Any character that needs quoting in some dialect becomes a wildcard, and the matches are compared here.
  const pattern = text.replace(/[^A-Za-z\d ]/gu, '_');
  const { columns } = await listTextColumns(dialect, query);
  const selects = columns
    .slice(0, MAX_SEARCHED_COLUMNS)
    .map(
      ({ from, quoted }) =>
        `SELECT ${dialect.json(quoted, 20_000)} AS v FROM ${from} WHERE ${quoted} LIKE '%${pattern}%' LIMIT 3`,
    );
  return (await askAll(selects, query)).some((value) => value.includes(text));
}

export async function isInFiles(text: string, files: RestoredFiles, folder: string): Promise<boolean> {
  const listInside = () => filesWithPrefix(files.list, folder === '' ? '' : `${folder}/`);
  if (listInside().some(({ name }) => name.slice(folder.length).includes(text))) return true;
  const small = listInside().filter(({ size }) => size <= LARGEST_FILE);
  const names = [...namesOfFiles(small.take(MAX_FILES))];
  const isInOneOf = async (some: readonly string[]): Promise<boolean> => {
    const root = await files.onDisk(some);
    return some.some((name) => readFileSync(join(root, name)).includes(text));
  };
  // The other files of a streamed backup need another pass.
  return (await isInOneOf(names.filter((name) => files.streamed?.isOnDisk(name) === true))) || isInOneOf(names);
}
