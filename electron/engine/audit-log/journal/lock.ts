/**
 * Coordinates processes that share a data folder. Any process can append to the journal, one at a time. Only the holder
 * of the folder lock can change anything else or work on a run. The locks are OS file locks, so they are released when
 * a process is killed. Each is a transaction on an empty SQLite file, which is the only portable file lock available in
 * Node without custom native code.
 */
import Database from 'better-sqlite3';
import { accessSync, constants, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, withDiskErrors } from '../../base/files/durable-file.ts';
import { tryReadText, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';

/**
 * Other processes wait for a `moment` lock, such as a single change in the window. They fail immediately on a `command`
 * or `run` lock.
 */
export type LockPurpose = 'command' | 'run' | 'moment';

const MOMENT_MS = 60_000;
const POLL_MS = 50;

export class FolderLock {
  readonly #dir: string;
  readonly #files: Database.Database[] = [];
  readonly #turn: Database.Database;
  readonly #change: Database.Database;
  readonly #recoveries: (() => void)[] = [];
  readonly #holds = new Set<{ purpose: LockPurpose }>();

  /** @throws EngineError `locked` if an older version is writing, or `disk` if the folder is not writable */
  constructor(dir: string) {
    this.#dir = dir;
    try {
      withDiskErrors('opening the data folder', () => createPrivateFolder(dir));
      // Older versions lock this file exclusively and assume that they are the only writer. A read lock excludes them,
      // and fails while one is writing.
      if (!this.#begin(this.#open('lock', 0), 'BEGIN; SELECT * FROM sqlite_schema')) throw this.#readHolder().refusal;
      this.#turn = this.#open('lock.append', MOMENT_MS);
      this.#change = this.#open('lock.change', 0);
    } catch (thrown) {
      this.close();
      throw thrown;
    }
  }

  get isHeld(): boolean {
    return this.#holds.size > 0;
  }

  /** Runs `work` under the append lock, so no other process can append. */
  inTurn<T>(work: () => T): T {
    if (!this.#turn.open) throw new Error('The journal is closed.');
    if (this.#turn.inTransaction) return work();
    if (!this.#begin(this.#turn))
      throw new EngineError('disk', 'Another Blackstart process has stalled while writing to the audit log.', {
        hint: 'Resume or terminate that process.',
      });
    try {
      return work();
    } finally {
      if (this.#turn.inTransaction) this.#turn.exec('ROLLBACK');
    }
  }

  /**
   * @returns a release function, or null if another process holds a short-lived lock
   * @throws EngineError `locked` if another process holds a long-lived lock
   */
  tryHold(purpose: LockPurpose): (() => void) | null {
    const hold = { purpose };
    const release = (): void => {
      if (!this.#holds.delete(hold)) return;
      if (!this.isHeld) this.#change.exec('ROLLBACK');
      else if (purpose !== 'moment') this.#nameHolder();
    };
    // Take the append lock, so no other process reads the previous holder's details.
    return this.inTurn(() => {
      const wasHeld = this.isHeld;
      if (!wasHeld && !this.#begin(this.#change)) {
        const { isBrief, refusal } = this.#readHolder();
        if (isBrief) return null;
        throw refusal;
      }
      this.#holds.add(hold);
      if (!wasHeld || purpose !== 'moment') this.#nameHolder();
      try {
        if (!wasHeld) for (const recover of this.#recoveries) recover();
      } catch (thrown) {
        release();
        throw thrown;
      }
      return release;
    });
  }

  /** Like `tryHold`, but blocks the process until a short-lived lock is released. */
  hold(purpose: LockPurpose): () => void {
    for (let waited = 0; waited < MOMENT_MS; waited += POLL_MS) {
      const release = this.tryHold(purpose);
      if (release !== null) return release;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
    }
    throw this.#readHolder().refusal;
  }

  /** Like `hold`, but waits asynchronously, so the process stays responsive. */
  async holdWhenFree(purpose: LockPurpose): Promise<() => void> {
    for (let waited = 0; waited < MOMENT_MS; waited += POLL_MS) {
      const release = this.tryHold(purpose);
      if (release !== null) return release;
      await delay(POLL_MS);
    }
    throw this.#readHolder().refusal;
  }

  /** @param recover called whenever this process acquires the lock, because the previous holder may have crashed */
  onTaken(recover: () => void): void {
    this.#recoveries.push(recover);
    if (this.isHeld) recover();
  }

  close(): void {
    this.#holds.clear();
    for (const file of this.#files.splice(0)) file.close();
  }

  #open(name: string, timeout: number): Database.Database {
    return withDiskErrors('locking the data folder', () => {
      const file = new Database(join(this.#dir, name), { timeout });
      this.#files.push(file);
      accessSync(file.name, constants.W_OK); // SQLite would fall back to read-only mode and not lock anything.
      return file;
    });
  }

  /** Returns false if another process holds the lock. */
  #begin(file: Database.Database, statement = 'PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE'): boolean {
    return withDiskErrors('locking the data folder', () => {
      try {
        file.exec(statement);
        return true;
      } catch (cause) {
        const code = cause instanceof Database.SqliteError ? cause.code : '';
        if (code.startsWith('SQLITE_BUSY')) return false;
        if (code !== 'SQLITE_NOTADB') throw cause;
        throw new EngineError('refused', `The lock file ${file.name} is corrupt.`, {
          hint: 'Delete the file. It contains no data.',
          cause,
        });
      }
    });
  }

  /**
   * Overwrites the file in place, so this also works on a full disk. If it fails, other processes just do not wait for
   * the lock.
   */
  #nameHolder(): void {
    const purpose = [...this.#holds].find((hold) => hold.purpose !== 'moment')?.purpose ?? 'moment';
    // Record only the command name, because the arguments may be sensitive. The window's engine has no command name.
    const verb = process.argv.slice(2).find((word) => /^[a-z][a-z-]*$/u.test(word)) ?? '';
    const text = `${process.pid}\n${verb}\n${purpose}\n`.padEnd(80);
    const open = (): number => openSync(join(this.#dir, 'lock.pid'), constants.O_WRONLY | constants.O_CREAT, 0o600);
    attempt(() => withFile(open(), (file) => writeSync(file, text, 0)));
  }

  #readHolder(): { isBrief: boolean; refusal: EngineError } {
    const note = tryReadText(join(this.#dir, 'lock.pid')) ?? '';
    const [, pid, verb = '', purpose] = /^(\d+)(?:\n([a-z-]*))?(?:\n([a-z]+))?/u.exec(note) ?? [];
    const who = pid === undefined ? '' : ` (${verb === '' ? 'the window' : `"blackstart ${verb}"`}, PID ${pid})`;
    const hint =
      verb !== ''
        ? 'Wait for it to finish, or stop it with Ctrl C. A stopped run can be resumed.'
        : purpose === 'run'
          ? 'A run is in progress. Finish or abort it in the window, then try again.'
          : 'Wait for it to finish, then try again.';
    const message = `The data folder ${this.#dir} is locked by another Blackstart process${who}.`;
    return { isBrief: purpose === 'moment', refusal: new EngineError('locked', message, { hint }) };
  }
}
