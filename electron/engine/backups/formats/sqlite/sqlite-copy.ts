/**
 * Makes a private copy of an SQLite database and its sidecar files. A database that was copied while in use is only
 * consistent together with its rollback journal (`-journal`) or WAL (`-wal`). SQLite runs recovery when it opens the
 * copy.
 */
import { copyFileSync, existsSync, fstatSync, ftruncateSync, openSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { withFile, readAt } from '../../../base/files/file-access.ts';

/** Terminates a journal that references a super-journal. See aJournalMagic in SQLite's pager.c. */
const JOURNAL_MAGIC = 'd9d505f920a163d7';
/** Combined size of the page number, length, checksum and magic around the super-journal name. */
const AROUND_NAME = 20;
const MAX_NAME_LENGTH = 64 * 1024;

/** Returns the path of the copy in `folder`. The original is never modified. */
export function copySqliteFiles(path: string, folder: string): string {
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
