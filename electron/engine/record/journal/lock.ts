/** One writer for a data folder. The lock is the operating system's, so that a killed process cannot keep it. */
import { EngineError } from '../../../contract/errors.ts';
import Database from 'better-sqlite3';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';

export interface DataFolderLock {
  release(): void;
}

/**
 * Holds `DIR/lock`, an empty SQLite file under an exclusive transaction: the one portable file lock that Node can take
 * without native code of our own. `DIR/lock.pid` only names the holder, by its number and its command; it decides nothing.
 *
 * @throws EngineError `locked` when another Blackstart holds it, `disk` when the folder cannot be written
 */
export function lockDataFolder(dir: string): DataFolderLock {
  return withDiskErrors('taking the lock on the data folder', () => {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    const db = new Database(join(dir, 'lock'), { timeout: 0 });
    try {
      db.pragma('journal_mode = MEMORY');
      db.exec('BEGIN EXCLUSIVE');
      writeFileSync(join(dir, 'lock.pid'), `${process.pid}\n${ownCommand()}\n`, { mode: 0o600 });
    } catch (thrown) {
      db.close();
      throw lockError(dir, thrown);
    }
    return { release: () => db.close() };
  });
}

function lockError(dir: string, thrown: unknown): unknown {
  if (!(thrown instanceof Database.SqliteError)) return thrown;
  if (thrown.code.startsWith('SQLITE_BUSY')) {
    const [, pid = null, command = ''] = /^(\d+)(?:\n([a-z-]*))?/u.exec(tryReadText(join(dir, 'lock.pid')) ?? '') ?? [];
    const who = pid === null ? '' : command === '' ? ` (process ${pid})` : ` ("blackstart ${command}", process ${pid})`;
    const hint =
      command === ''
        ? 'Use the other Blackstart window, or close it first.'
        : 'Wait until it has ended, or stop it with Ctrl C. You can resume a run that you stop.';
    return new EngineError('locked', `Another Blackstart${who} holds the data folder ${dir}.`, {
      hint,
      cause: thrown,
    });
  }
  if (thrown.code === 'SQLITE_NOTADB')
    return new EngineError('refused', `The lock file ${join(dir, 'lock')} is damaged.`, {
      hint: 'Delete it. It contains no data.',
      cause: thrown,
    });
  return thrown;
}

/** The verb of a command line, and nothing for the window's engine: what follows it is nobody else's business. */
function ownCommand(): string {
  return process.argv.slice(2).find((word) => /^[a-z][a-z-]*$/u.test(word)) ?? '';
}
