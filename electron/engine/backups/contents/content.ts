/** Content types of a restored backup: tables with rows, collections with documents, or folders with files. */
import type { CountedTable, Units } from '../../../contract/prove.ts';
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { countCollections } from './count-collections.ts';
import { countFiles } from './count-files.ts';
import { countTables, type RestoredQuery } from './count-tables.ts';
import { MYSQL, POSTGRES, SQLITE, type SqlDialect } from './sql-dialects.ts';
import type { RestoredFiles } from '../core/restored-files.ts';

export interface RestoredCopy {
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
  count(copy: RestoredCopy, onCounted: (table: CountedTable) => void): Promise<{ amount: string; isEmpty: boolean }>;
}

/** Frameworks populate these tables even in an unused database. */
const BOOKKEEPING =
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

/** Creates a content type that uses `list` to count each table or collection. */
export function databaseContent(
  units: Units,
  list: (copy: RestoredCopy, onCounted: (table: CountedTable) => void) => Promise<void>,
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

const sqlContent = (dialect: SqlDialect): Content => ({
  ...databaseContent({ group: 'table', item: 'row' }, ({ query, madeMs }, onCounted) =>
    countTables(dialect, query, madeMs, onCounted),
  ),
  dialect,
});

export const POSTGRES_TABLES = sqlContent(POSTGRES);
export const MYSQL_TABLES = sqlContent(MYSQL);
export const SQLITE_TABLES = sqlContent(SQLITE);

export const MONGO_COLLECTIONS = databaseContent({ group: 'collection', item: 'document' }, ({ query }, onCounted) =>
  countCollections(query, onCounted),
);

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
