/**
 * Opens a PostgreSQL dump of any format as one sequence of statements and rows. The format is detected from the
 * content.
 */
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
import { type BackupInput, folderOfInput, sizeOfInput } from '../../core/backup-input.ts';
import { hasRoom } from '../../core/with-free-space.ts';

/** Large enough to skip any tool output that precedes the dump. */
export const HEAD_BYTES = 64 * 1024;

/** Below this size, the overhead of parallel sessions outweighs the gain. */
const PARALLEL_FROM_BYTES = 4 * 1024 * 1024;

/** The copy of an archive must leave room for the database, which is several times as large. */
const ROOM_FOR_COPY = 10;

export type OpenedDump = {
  items: DumpItems;
  wrapped: CompressionFacts;
  /** Why pg_restore was used to convert the archive to SQL, if the reason warrants a warning. */
  warning?: string;
  /** Returns the number of bytes read so far, without the outer compression. */
  bytesRead?(): number;
  close?(): void;
} & ({ archive: Archive } | { notes: SqlDumpNotes });

interface OpenOptions {
  /** Allows several readers for an archive. A remote one is then fetched first, if there is room. */
  isParallel?: boolean;
  /** Receives the bytes of a custom or tar archive before they are parsed. */
  onArchiveBytes?(bytes: Buffer): void;
}

/** Each call reopens the dump from the start. */
export type DumpOpener = (options?: OpenOptions) => Promise<OpenedDump | FoundFault>;

export function sizeOfDump(input: BackupInput): number {
  const folder = folderOfInput(input);
  return folder === null ? sizeOfInput(input) : listFiles(folder).reduce((sum, file) => sum + file.size, 0);
}

export const isLocal = (input: BackupInput): boolean => typeof input === 'string' || input.localPath !== undefined;

export const jobsFor = (input: BackupInput): number =>
  sizeOfDump(input) < PARALLEL_FROM_BYTES ? 1 : Math.max(2, restoreJobs());

export async function openDump(
  input: BackupInput,
  context: BackupContext,
  options: OpenOptions = {},
): Promise<OpenedDump | FoundFault> {
  const jobs = options.isParallel === true ? jobsFor(input) : 1;
  const folder = folderOfInput(input);
  if (folder !== null) {
    const archive = await openArchive(folder, null, context, jobs);
    return archive === null
      ? faultCorrupt('the folder is not a pg_dump archive: the table of contents (toc.dat) is missing')
      : { archive, items: archive.items, wrapped: { wrapping: 'none', checksummed: false } };
  }
  const wrapped = await openContent(input, context);
  const close = (): void => void wrapped.content.destroy();
  const { head, all } = await peekable(wrapped.content, HEAD_BYTES);
  const isCustom = head.toString('latin1', 0, 5) === 'PGDMP';
  const isArchive = isCustom || head.toString('latin1', 257, 262) === 'ustar';
  const isParallel = isCustom && jobs > 1 && wrapped.wrapping === 'none';
  if (isParallel && typeof input !== 'string' && (isLocal(input) || hasRoom(context, ROOM_FOR_COPY * input.size))) {
    close();
    return openDump(await input.onDisk(context), context, options);
  }
  let size = 0;
  const content = (async function* () {
    for await (const bytes of all) {
      size += bytes.length;
      if (isArchive) options.onArchiveBytes?.(bytes);
      yield bytes;
    }
  })();
  const common = { wrapped, close, bytesRead: () => size };
  if (isArchive) {
    const path = isParallel && typeof input === 'string' ? input : '';
    const archive = await openArchive(path, content, context, path === '' ? 1 : jobs).catch((thrown: unknown) => {
      close();
      throw thrown;
    });
    if (archive !== null) return { archive, items: archive.items, ...common };
  }
  const fault = faultInBeginning(head);
  if (fault !== null) close();
  const notes = new SqlDumpNotes();
  return fault ?? { items: readSqlDump(content, notes), notes, ...common };
}

export async function openOrFail(open: DumpOpener): Promise<OpenedDump> {
  const opened = await open();
  if ('fault' in opened) throw new RestoreFailed(opened.detail, opened.fault);
  return opened;
}
