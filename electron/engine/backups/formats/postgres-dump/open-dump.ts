/**
 * Opens a PostgreSQL dump of any format as one sequence of statements and rows. The format is detected from the
 * content.
 */
import { statSync } from 'node:fs';
import { listFiles } from '../../../base/files/file-access.ts';
import { restoreJobs } from '../../contents/postgres/scratch-postgres.ts';
import type { BackupContext } from '../../core/context.ts';
import { faultCorrupt, type FoundFault } from '../../core/fault.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { openContent } from '../../layers/open-content.ts';
import type { CompressionFacts } from '../../layers/read-compressed.ts';
import type { DumpItems } from './dump-item.ts';
import { peekable } from './peekable.ts';
import { type Archive, openArchive } from './read-archive.ts';
import { readSqlDump } from './read-sql.ts';
import { faultInBeginning } from './sql-beginning.ts';
import { SqlDumpNotes } from './sql-dump-notes.ts';

/** Large enough to skip any tool output that precedes the dump. */
export const HEAD_BYTES = 64 * 1024;

/** Below this size, the overhead of parallel sessions outweighs the gain. */
const PARALLEL_FROM_BYTES = 4 * 1024 * 1024;

export type OpenedDump = {
  items: DumpItems;
  wrapped: CompressionFacts;
  /** Why pg_restore was used to convert the archive to SQL, if the reason warrants a warning. */
  warning?: string;
} & ({ archive: Archive } | { notes: SqlDumpNotes });

/** Each call reopens the dump from the start. */
export type DumpOpener = () => Promise<OpenedDump | FoundFault>;

export function jobsFor(path: string): number {
  const found = statSync(path);
  const size = found.isDirectory() ? listFiles(path).reduce((sum, file) => sum + file.size, 0) : found.size;
  return size < PARALLEL_FROM_BYTES ? 1 : Math.max(2, restoreJobs());
}

export async function openDump(path: string, context: BackupContext): Promise<OpenedDump | FoundFault> {
  if (statSync(path).isDirectory()) {
    const archive = await openArchive(path, null, context, jobsFor(path));
    return archive === null
      ? faultCorrupt('the folder is not a pg_dump archive: the table of contents (toc.dat) is missing')
      : { archive, items: archive.items, wrapped: { wrapping: 'none', checksummed: false } };
  }
  const wrapped = await openContent(path, context);
  const { head, all } = await peekable(wrapped.content, HEAD_BYTES);
  if (head.toString('latin1', 0, 5) === 'PGDMP' || head.toString('latin1', 257, 262) === 'ustar') {
    const archive = await openArchive(path, all, context, wrapped.wrapping === 'none' ? jobsFor(path) : 1);
    if (archive !== null) return { archive, items: archive.items, wrapped };
  }
  const fault = faultInBeginning(head);
  if (fault !== null) return fault;
  const notes = new SqlDumpNotes();
  return { items: readSqlDump(all, notes), notes, wrapped };
}

export async function openOrFail(open: DumpOpener): Promise<OpenedDump> {
  const opened = await open();
  if ('fault' in opened) throw new RestoreFailed(opened.detail, opened.fault);
  return opened;
}
