/** The `sqlite` format: a database file. A copy of it is inspected in a separate child process. */
import { existsSync, copyFileSync, fstatSync, ftruncateSync, openSync, rmSync, readSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pluralize } from '../../../../contract/wording.ts';
import { notListed, type FileFormat } from '../../../backups/formats/format.ts';
import { levelVerified, levelUnverified } from '../../../backups/core/levels.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { faultCorrupt, faultEmpty, faultTruncated, type FoundFault } from '../../../backups/core/fault.ts';
import { SQLITE_TABLES } from './dialect.ts';
import { writePlain } from '../../../backups/commands/stock-command.ts';
import type { RestoredBackup } from '../../../backups/core/restored.ts';
import { withFile, readAt } from '../../../base/files/file-access.ts';
import { askSqlite, faultText, restoreSqlite } from './ask-sqlite.ts';
import { hasLostCommits } from './sqlite-log.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { FileVersion } from '../../../backups/core/measured-content.ts';
import { fileVersionOf } from '../file-version.ts';

const COPY_SAFELY =
  'If the database was copied while the application was running, include its -wal and -journal files, or create the backup with: sqlite3 FILE ".backup COPY"';

/** Terminates a journal that references a super-journal. See aJournalMagic in SQLite's pager.c. */
const JOURNAL_MAGIC = 'd9d505f920a163d7';
/** Combined size of the page number, length, checksum and magic around the super-journal name. */
const AROUND_NAME = 20;
const MAX_NAME_LENGTH = 64 * 1024;

/**
 * Makes a private copy of an SQLite database and its sidecar files. A database that was copied while in use is only
 * consistent together with its rollback journal (`-journal`) or WAL (`-wal`). SQLite runs recovery when it opens the
 * copy.
 * Returns the path of the copy in `folder`. The original is never modified.
 */
function copySqliteFiles(path: string, folder: string): string {
  const copy = join(folder, 'copy.sqlite');
  copyFileSync(path, copy);
  if (existsSync(`${path}-wal`)) copyFileSync(`${path}-wal`, `${copy}-wal`);
  if (existsSync(`${path}-journal`)) copyJournal(path, copy);
  return copy;
}

/**
 * A multi-database transaction references a super-journal by its absolute path, and is uncommitted while that file
 * exists. SQLite would look for that file and delete it, so the reference is removed from the copied journal.
 */
function copyJournal(path: string, copy: string): void {
  const journal = `${copy}-journal`;
  copyFileSync(`${path}-journal`, journal);
  const common = withFile(openSync(journal, 'r+'), stripSuperJournalName);
  if (common !== null && !existsSync(join(dirname(path), basename(common)))) rmSync(journal);
}

/** Removes the super-journal name from the end of the journal. Returns the name, or null if there is none. */
function stripSuperJournalName(file: number): string | null {
  const { size } = fstatSync(file);
  if (size < AROUND_NAME) return null;
  const end = readAt(file, size - 16, 16);
  const length = end.readUInt32BE(0);
  if (
    end.toString('hex', 8) !== JOURNAL_MAGIC ||
    length === 0 ||
    length > Math.min(MAX_NAME_LENGTH, size - AROUND_NAME)
  )
    return null;
  const name = readAt(file, size - 16 - length, length).toString('utf8');
  ftruncateSync(file, size - AROUND_NAME - length);
  return name;
}

export const sqlite: FileFormat = {
  title: () => 'SQLite database',
  marks: { bytes: /^SQLite format 3\0/u },
  content: SQLITE_TABLES,
  stockCommands: ({ input, database }) => [
    writePlain(input, database),
    { comment: 'If there is a -wal or -journal file next to the backup, copy it too.' },
    { run: ['sqlite3', database, 'PRAGMA integrity_check'] },
  ],
  isRestoredFirst: true,
  needsPlainFile: true,
  beside: ['-wal', '-journal', '-shm'],

  async inspect(path, context) {
    const fault = checkSqliteHeader(path);
    if (fault !== null) return notListed(fault, 'header');
    return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
      const answer = await askSqlite({ ask: 'list', path: copySqliteFiles(path, folder) }, context);
      if (answer.said !== 'list')
        return notListed(faultCorrupt(`the schema cannot be read: ${faultText(answer)}`), 'schema');
      if (answer.tables === 0) return notListed(faultEmpty('the database is empty: it contains no tables'), 'schema');
      return {
        listed: levelVerified('schema and page count', pluralize(answer.tables, 'table', 'tables')),
        intact: levelUnverified('the format', 'not checked: the backup has no checksum'),
      };
    });
  },

  restore: async (path, context) => ({
    ...(existsSync(`${path}-wal`) ? await describeLog(path, context.signal) : describeMissingLog(path)),
    ...(await restoreSqlite(context, 'as a copy', async (folder) => ({
      copy: copySqliteFiles(path, folder),
      advice: COPY_SAFELY,
    }))),
  }),
};

async function describeLog(path: string, signal: AbortSignal): Promise<Pick<RestoredBackup, 'loss'>> {
  if (!(await hasLostCommits(`${path}-wal`, signal))) return {};
  return {
    loss: 'The -wal file is corrupt, so SQLite discarded the changes after the corrupt frame. Create the backup with: sqlite3 FILE ".backup COPY"',
  };
}

/**
 * By itself, a `.backup` copy looks the same as a file copied without its WAL. Only a `-shm` file or the comparison with
 * production shows that the database was open.
 */
function describeMissingLog(path: string): Pick<RestoredBackup, 'loss' | 'note' | 'versionWithoutLog'> {
  if (!usesWriteAheadLog(path)) return {};
  return existsSync(`${path}-shm`)
    ? { loss: `The -shm file is present, but the -wal file with the latest changes is missing. ${COPY_SAFELY}` }
    : {
        versionWithoutLog: readFileVersion(path),
        note: 'If the database file was copied while the application was running, the latest changes in its -wal file are not included.',
      };
}

// Validates the first page of an SQLite file before it is opened. See "Database File Format", section 1.3, in the
// SQLite documentation.

const MAGIC = 'SQLite format 3\0';
const HEADER_BYTES = 100;
/**
 * Valid b-tree page types for the first page. Encryption that leaves the header in plain text still changes this byte.
 */
const ROOT_PAGES: ReadonlySet<number> = new Set([2, 5, 10, 13]);
const ENCRYPTED =
  'The file is encrypted and was not checked. If the application encrypts it, for example with SQLCipher, create the backup with "sqlcipher_export". If it was not encrypted intentionally, this may indicate an attack.';
/** Number of bytes sampled to distinguish encryption from corruption. */
const SAMPLE_BYTES = 16 * 1024;
/** A read version above 2 means that an SQLite fork with its own file format wrote the file. */
const LATEST_READ_VERSION = 2;

/**
 * Returns the fault if the file is not a complete database, or null.
 * Throws InconclusiveError `encrypted` or `unsupported` if the file cannot be read locally, even though it may be
 * intact.
 */
function checkSqliteHeader(path: string): FoundFault | null {
  const { bytes, size } = firstBytes(path);
  const isSqlite = bytes.toString('latin1', 0, MAGIC.length) === MAGIC;
  if (bytes.every((byte) => byte === 0))
    return faultCorrupt('the file contains only zeros: it was allocated but never written');
  if (!(isSqlite && ROOT_PAGES.has(bytes[HEADER_BYTES] ?? 0)) && looksEncrypted(bytes.subarray(HEADER_BYTES), size))
    throw new InconclusiveError('encrypted', ENCRYPTED);
  if (!isSqlite) return faultCorrupt('the file is not an SQLite database: it does not start with "SQLite format 3"');
  if ((bytes[19] ?? 0) > LATEST_READ_VERSION)
    throw new InconclusiveError(
      'unsupported',
      'This SQLite database uses a newer file format that is not supported. Create the backup as an SQL dump (".dump").',
    );
  return existsSync(`${path}-wal`) || existsSync(`${path}-journal`) ? null : missingPages(bytes, size);
}

/** In WAL mode, recent changes stay in the `-wal` file while a process has the database open. */
const usesWriteAheadLog = (path: string): boolean => firstBytes(path).bytes[18] === 2;

const readFileVersion = (path: string): FileVersion => fileVersionOf(firstBytes(path).bytes);

/** The page count in the header is only valid if the change counter equals the version-valid-for number. */
function missingPages(header: Buffer, size: number): FoundFault | null {
  const written = header.readUInt16BE(16);
  const pageSize = written === 1 ? 65_536 : written;
  const pages = header.readUInt32BE(24) === header.readUInt32BE(92) ? header.readUInt32BE(28) : 0;
  return size >= pages * pageSize
    ? null
    : faultTruncated(`the file is truncated: it has ${Math.floor(size / pageSize)} of ${pages} database pages`);
}

/**
 * Encrypted files consist of full pages with uniformly distributed bytes. In a chi-squared test with 255 degrees of
 * freedom, random data stays below 400.
 */
function looksEncrypted(bytes: Buffer, size: number): boolean {
  if (size % 512 !== 0 || bytes.length < 400) return false;
  const counts = new Array<number>(256).fill(0);
  for (const byte of bytes) counts[byte] = (counts[byte] ?? 0) + 1;
  const expected = bytes.length / 256;
  return counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0) < 400;
}

/** Pads with zeros if the file is shorter. */
function firstBytes(path: string): { bytes: Buffer; size: number } {
  return withFile(openSync(path, 'r'), (file) => {
    const { size } = fstatSync(file);
    const bytes = Buffer.alloc(Math.max(HEADER_BYTES + 1, Math.min(size, SAMPLE_BYTES)));
    readSync(file, bytes, 0, bytes.length, 0);
    return { bytes, size };
  });
}
