/**
 * A private copy of an SQLite database with the files that belong to it. One that was copied while it was in use is whole only together
 * with its rollback journal (`-journal`) or its write-ahead log (`-wal`); SQLite puts it in order when it opens the copy.
 */
import { copyFileSync, existsSync, fstatSync, ftruncateSync, openSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { withFile, readAt } from '../../../base/files/file-access.ts';

/** Ends a journal that names another file (SQLite, pager.c: aJournalMagic). */
const JOURNAL_MAGIC = 'd9d505f920a163d7';
/** Page number, length, checksum and magic around the name. */
const AROUND_NAME = 20;
const LONGEST_NAME = 64 * 1024;

/** Into a folder of its own; the original is only read. @returns the copy's path */
export function copySqliteFiles(path: string, folder: string): string {
  const copy = join(folder, 'copy.sqlite');
  copyFileSync(path, copy);
  if (existsSync(`${path}-wal`)) copyFileSync(`${path}-wal`, `${copy}-wal`);
  if (existsSync(`${path}-journal`)) copyJournal(path, copy);
  return copy;
}

/**
 * A transaction over several databases names a file that is common to them, by its whole path: while that is there, the transaction is
 * not complete. SQLite would look for it there and remove it, so the copy's journal does not name it any more.
 */
function copyJournal(path: string, copy: string): void {
  const journal = `${copy}-journal`;
  copyFileSync(`${path}-journal`, journal);
  const common = withFile(openSync(journal, 'r+'), takeCommonFile);
  if (common !== null && !existsSync(join(dirname(path), basename(common)))) rmSync(journal);
}

/** @returns the name that stood at the end, or null */
function takeCommonFile(file: number): string | null {
  const { size } = fstatSync(file);
  if (size < AROUND_NAME) return null;
  const end = readAt(file, size - 16, 16);
  const length = end.readUInt32BE(0);
  if (end.toString('hex', 8) !== JOURNAL_MAGIC || length === 0 || length > Math.min(LONGEST_NAME, size - AROUND_NAME))
    return null;
  const name = readAt(file, size - 16 - length, length).toString('utf8');
  ftruncateSync(file, size - AROUND_NAME - length);
  return name;
}
