/** The `sqlite` format: a database file. A copy of it is inspected in a separate child process. */
import { existsSync, copyFileSync, fstatSync, ftruncateSync, openSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pluralize } from '../../../../contract/wording.ts';
import { notListed, type FileFormat } from '../../../backups/formats/format.ts';
import { levelVerified, levelUnverified } from '../../../backups/core/ladder.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { faultCorrupt, faultEmpty } from '../../../backups/core/fault.ts';
import { SQLITE_TABLES } from './dialect.ts';
import { writePlain } from '../../../backups/commands/stock-command.ts';
import type { RestoredBackup } from '../../../backups/core/restored.ts';
import { withFile, readAt } from '../../../base/files/file-access.ts';
import { askSqlite, faultText, restoreSqlite } from './ask-sqlite.ts';
import { checkSqliteHeader, readFileVersion, usesWriteAheadLog } from './sqlite-header.ts';
import { hasLostCommits } from './sqlite-log.ts';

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
