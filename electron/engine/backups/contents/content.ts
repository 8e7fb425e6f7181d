/** Content types of a restored backup: tables with rows, collections with documents, or folders with files. */
import type { CountedTable, Units } from '../../../contract/restore-test.ts';
import { countOf, formatBytes, iso } from '../../../contract/wording.ts';
import { faultEmpty, type FoundFault } from '../core/fault.ts';
import { type FileList, listChildren } from '../core/file-list.ts';
import { type RestoredFiles, commonFolder } from '../core/restored-files.ts';
import { escapePattern } from '../names/series.ts';
import { countTables, type RestoredQuery, toDisplayName } from './count-tables.ts';
import type { SqlDialect } from './sql-dialects.ts';

export interface CountableContent {
  query: RestoredQuery;
  files: RestoredFiles | undefined;
  madeMs: number;
  now: number;
}

export interface Content {
  units: Units;
  /**
   * True for plain files. They may be empty next to other content, and do not count as evidence that the backup has
   * data.
   */
  isFiles?: boolean;
  /**
   * True if a backup can contain hundreds of these. They need no server and have no nested parts, so the part limit
   * does not apply.
   */
  isNumerous?: boolean;
  /** Set if the content can be queried with SQL. */
  dialect?: SqlDialect;
  /** True if items are volatile, so that only a near-total loss since the previous backup is reported. */
  isLoose?: boolean;
  /**
   * @returns `amount` in the form "3 tables with 1,204 rows"
   * @throws QueryFailed
   */
  count(
    copy: CountableContent,
    onCounted: (table: CountedTable) => void,
  ): Promise<{ amount: string; isEmpty: boolean }>;
}

/** Frameworks populate these tables even in an unused database. */
export const BOOKKEEPING =
  /(?:^|[._])(?:migrations?(?:_lock|_versions)?|schema_(?:version|history)|alembic_version|ar_internal_metadata|databasechangelog(?:lock)?|goose_db_version|sequelizemeta|efmigrationshistory|django_content_type|auth_permission|litestream_seq)$/iu;

export function summarizeTables(
  tables: readonly CountedTable[],
  { group, item }: Units,
): { amount: string; isEmpty: boolean } {
  const total = tables.reduce((sum, { rows }) => sum + rows, 0);
  const isEmpty = tables.every(({ name, rows }) => rows === 0 || BOOKKEEPING.test(name));
  const items = isEmpty && total > 0 ? `no ${item}s except migration history` : countOf(total, item, `${item}s`);
  return { isEmpty, amount: `${countOf(tables.length, group, `${group}s`)} with ${items}` };
}

export const faultNoData = (amount: string): FoundFault =>
  faultEmpty(`the backup is empty: ${amount}. Check the source and options of the backup job`);

/** Creates a content type that uses `list` to count each table or collection. */
export function databaseContent(
  units: Units,
  list: (copy: CountableContent, onCounted: (table: CountedTable) => void) => Promise<void>,
): Content {
  return {
    units,
    async count(copy, onCounted) {
      const tables: CountedTable[] = [];
      await list(copy, (table) => {
        tables.push(table);
        onCounted(table);
      });
      return summarizeTables(tables, units);
    },
  };
}

export const sqlContent = (dialect: SqlDialect): Content => ({
  ...databaseContent({ group: 'table', item: 'row' }, ({ query, madeMs }, onCounted) =>
    countTables(dialect, query, madeMs, onCounted),
  ),
  dialect,
});

/** Above this count, folders are probably per customer or per upload rather than components of the system. */
const MAX_FOLDERS = 40;

interface CountedFiles {
  folders: CountedTable[];
  count: number;
  bytes: number;
}

/** Counts restored files by top-level folder. */
function countFiles(files: FileList, now: number): CountedFiles {
  const common = commonFolder(files);
  const topOf = (name: string): string => name.slice(common.length, name.indexOf('/', common.length) + 1);
  const tops = new Set<string>();
  const isWhole = listChildren(files, common).some((path) => tops.add(topOf(path)).size > MAX_FOLDERS);
  const totals = new Map<string, { rows: number; newestMs: number }>();
  let bytes = 0;
  for (const { name, size, mtimeMs } of files) {
    bytes += size;
    const top = isWhole ? '' : topOf(name);
    // Skip hidden files to match the query, whose glob does not include them.
    if (/(?:^|\/)\./u.test(name.slice(common.length + top.length))) continue;
    const { rows = 0, newestMs = 0 } = totals.get(top) ?? {};
    totals.set(top, { rows: rows + 1, newestMs: Math.max(newestMs, mtimeMs) });
  }
  const folders = [...totals].map(([top, { rows, newestMs }]): CountedTable => {
    const path = `${common}${top}`;
    const pattern = `${escapePattern(path)}${top === '' && !isWhole ? '*' : '**'}`;
    return {
      name: toDisplayName(path.slice(0, -1)) || '.',
      rows,
      query: `count ${pattern}`,
      newest:
        newestMs === 0 || newestMs > now ? null : { at: iso(newestMs), column: 'modified', query: `newest ${pattern}` },
    };
  });
  return { folders, count: files.length, bytes };
}

export const FILES: Content = {
  units: { group: 'folder', item: 'file' },
  isFiles: true,
  async count({ files, now }, onCounted) {
    if (files === undefined) throw new Error('A file-based format returned no restored files.');
    const { folders, count, bytes } = countFiles(files.list, now);
    folders.forEach(onCounted);
    return { isEmpty: bytes === 0, amount: `${countOf(count, 'file', 'files')} (${formatBytes(bytes)})` };
  },
};
