/** Counts the tables, collections or folders in a restored backup. Reports counts and dates only, never data. */
import type { CountedTable } from '../../../contract/restore-test.ts';
import { type Content, summarizeTables } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { findRoots } from '../../backups/contents/find-roots.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { QueryFailed, type RestoredContent, type RestoredDatabase } from '../../backups/core/restored.ts';
import { queryFaultWithoutValues } from '../../backups/core/without-values.ts';
import type { ContentCounts, NodeContent } from '../read/node.ts';

export interface CountRequest {
  content: Content;
  /** Its `query` runs against the selected database. */
  restored: RestoredContent;
  /** The selected database, if the server has several. `isNamed` is true if the user requested it. */
  chosen: { name: string; isNamed: boolean } | null;
  madeMs: number;
}

export async function countContent(request: CountRequest, context: BackupContext): Promise<NodeContent['counts']> {
  context.tracker?.report('counting the restored data');
  try {
    return await countDatabases(request, context);
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    return { error: queryFaultWithoutValues(thrown) };
  }
}

/** The backup is empty only if all databases are empty, or if the requested database is. */
async function countDatabases(request: CountRequest, { clock, tracker }: BackupContext): Promise<ContentCounts> {
  const { content, restored, chosen, madeMs } = request;
  const { files, databases = [] } = restored;
  const count = async ({ query }: Pick<RestoredDatabase, 'query'>) => {
    const tables: CountedTable[] = [];
    const total = await content.count({ query, files, madeMs, now: clock.now() }, (table) => {
      tables.push(table);
      if (files === undefined && query === restored.query) tracker?.table(table.name, true, table.rows);
    });
    return { ...total, tables: tables.toSorted((a, b) => b.rows - a.rows) };
  };
  const own = await count(restored);
  const roots = files === undefined ? [] : findRoots(files.list).filter((path) => toDisplayName(path) === path);
  if (chosen === null) return { ...own, roots, databases: [] };
  const all = { tables: [...own.tables], roots, databases: [{ name: chosen.name, amount: own.amount }] };
  for (const database of databases.filter(({ name }) => name !== chosen.name)) {
    const { tables, amount } = await count(database);
    all.tables.push(...tables.map((table) => ({ ...table, part: toDisplayName(database.name), units: content.units })));
    all.databases.push({ name: database.name, amount });
  }
  const isOwnTotal = all.databases.length === 1 || (chosen.isNamed && own.isEmpty);
  return { ...own, ...all, ...(isOwnTotal ? {} : summarizeTables(all.tables, content.units)) };
}
