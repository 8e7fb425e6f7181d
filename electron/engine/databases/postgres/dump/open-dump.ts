/**
 * Opens a PostgreSQL dump of any format as one sequence of statements and rows. The format is detected from the
 * content.
 */
import { listFiles } from '../../../base/files/file-access.ts';
import { restoreJobs } from '../server/temp-postgres.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { faultCorrupt, type FoundFault, faultEmpty, faultQuotingFile } from '../../../backups/core/fault.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import type { CompressionFacts } from '../../../backups/layers/read-compressed.ts';
import { type BackupInput, folderOfInput, sizeOfInput } from '../../../backups/core/backup-input.ts';
import { hasRoom } from '../../../backups/core/with-free-space.ts';
import type { DumpItems } from './dump-item.ts';
import { type Archive, openArchive } from './read-archive.ts';
import { readSqlDump } from './read-sql.ts';
import { SqlDumpNotes } from './sql-dump-notes.ts';
import { shorten } from '../../../../contract/wording.ts';

/** Large enough to skip any tool output that precedes the dump. */
export const HEAD_BYTES = 64 * 1024;

/** Below this size, the overhead of parallel sessions outweighs the gain. */
export const PARALLEL_FROM_BYTES = 4 * 1024 * 1024;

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

const SHOWN = 200;
const SQL =
  /^(?:--|\/\*|\\|(?:alter|analyze|begin|call|comment|commit|copy|create|delete|do|drop|grant|insert|lock|reset|revoke|select|set|start|table|truncate|update|vacuum|with)\b)/iu;
const FIRST_LINES_OF_DUMP = /^--\r?\n-- PostgreSQL database (?:cluster )?dump\r?$/mu;

/**
 * Checks that a file starts like an SQL dump. If not, its first bytes usually explain the problem better than "not a
 * dump".
 * Returns the fault, or null if the start is valid.
 * @param head The first bytes of the decompressed content.
 */
function faultInBeginning(head: Buffer): FoundFault | null {
  const text = head
    .toString('utf8')
    .replace(/^\ufeff/u, '')
    .trimStart();
  if (text === '') return faultEmpty('the backup is empty: no data was written to it');
  const message = messageBeforeDump(text);
  if (message !== null)
    return faultQuotingFile(
      'the file starts with program output instead of SQL:',
      excerptOf(message),
      '. Delete that output, and have pg_dump write the file directly (`--file`)',
    );
  if (SQL.test(text)) return null;
  // A dump tool's message is stored in the test result, so cut it before any rows that follow.
  const beginning = /^(?:pg_|mysql|mariadb-|mongo)dump.*/u.exec(text)?.[0] ?? text;
  return /[\0\ufffd]/u.test(text.slice(0, SHOWN))
    ? faultCorrupt('the file is not a pg_dump file: it does not start with PGDMP or SQL')
    : faultQuotingFile('the file is not a pg_dump file: it starts with', excerptOf(beginning));
}

/** Users may prepend comments, psql commands or SQL to a dump. Only stray tool output lacks a terminating semicolon. */
function messageBeforeDump(text: string): string | null {
  const before = text
    .slice(0, Math.max(0, text.search(FIRST_LINES_OF_DUMP)))
    .replace(/\/\*.*?\*\//gsu, '')
    .split('\n')
    .map((line) => line.replace(/--.*$/u, '').trim())
    .filter((line) => line !== '' && !line.startsWith('\\'));
  return before.at(-1)?.endsWith(';') === false ? (before[0] ?? null) : null;
}

const excerptOf = (text: string): string => shorten(text.slice(0, 4 * SHOWN), SHOWN);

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

/** Returns the first `count` bytes, and a stream of the full content including those bytes. */
async function peekable(
  content: AsyncIterable<unknown>,
  count: number,
): Promise<{ head: Buffer; all: AsyncGenerator<Buffer> }> {
  const rest = content[Symbol.asyncIterator]();
  const first: Buffer[] = [];
  for (let size = 0; size < count; size += first.at(-1)?.length ?? 0) {
    const next = await rest.next();
    if (next.done === true) break;
    if (Buffer.isBuffer(next.value)) first.push(next.value);
  }
  const all = async function* (): AsyncGenerator<Buffer> {
    try {
      yield* first;
      for (let next = await rest.next(); next.done !== true; next = await rest.next())
        if (Buffer.isBuffer(next.value)) yield next.value;
    } finally {
      await rest.return?.();
    }
  };
  return { head: Buffer.concat(first).subarray(0, count), all: all() };
}
