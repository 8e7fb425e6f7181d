/**
 * How processes share a data folder. All may append to the journal, in turn. Only the holder of the lock may change anything
 * else, or work on a run. The locks are the operating system's, so that a killed process cannot keep one: each is an empty
 * SQLite file under a transaction, the one portable file lock that Node can take without native code of our own.
 */
import Database from 'better-sqlite3';
import { accessSync, constants, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, withDiskErrors } from '../../base/files/durable-file.ts';
import { tryReadText, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** Others wait for a `moment`, such as one change in the window. They do not wait for a `command` or a `run`. */
export type LockPurpose = 'command' | 'run' | 'moment';

const MOMENT_MS = 60_000;
const LOOK_MS = 50;

export class FolderLock {
  readonly #dir: string;
  readonly #files: Database.Database[] = [];
  readonly #turn: Database.Database;
  readonly #change: Database.Database;
  readonly #recoveries: (() => void)[] = [];
  readonly #holds = new Set<{ purpose: LockPurpose }>();

  /** @throws EngineError `locked` while an older version writes, `disk` when the folder cannot be written */
  constructor(dir: string) {
    this.#dir = dir;
    try {
      withDiskErrors('opening the data folder', () => createPrivateFolder(dir));
      // Older versions take this file for themselves and expect no other writer. Reading it keeps them out, and us while they write.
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

  /** No other process appends while `work` runs. */
  inTurn<T>(work: () => T): T {
    if (!this.#turn.open) throw new Error('The journal is closed.');
    if (this.#turn.inTransaction) return work();
    if (!this.#begin(this.#turn))
      throw new EngineError('disk', 'Another Blackstart has stopped in the middle of writing to the journal.', {
        hint: 'Let that process continue, or end it.',
      });
    try {
      return work();
    } finally {
      if (this.#turn.inTransaction) this.#turn.exec('ROLLBACK');
    }
  }

  /** @returns what lets go of it; null while another process holds it for a moment. EngineError `locked` while one holds it for longer */
  tryHold(purpose: LockPurpose): (() => void) | null {
    const hold = { purpose };
    const release = (): void => {
      if (!this.#holds.delete(hold)) return;
      if (!this.isHeld) this.#change.exec('ROLLBACK');
      else if (purpose !== 'moment') this.#nameHolder();
    };
    // In a turn, so that nobody reads the name of the former holder.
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

  /** The same, and waits for a moment to end. The process does nothing else meanwhile. */
  hold(purpose: LockPurpose): () => void {
    for (let waited = 0; waited < MOMENT_MS; waited += LOOK_MS) {
      const release = this.tryHold(purpose);
      if (release !== null) return release;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOOK_MS);
    }
    throw this.#readHolder().refusal;
  }

  /** The same for a process that has to go on answering. */
  async holdWhenFree(purpose: LockPurpose): Promise<() => void> {
    for (let waited = 0; waited < MOMENT_MS; waited += LOOK_MS) {
      const release = this.tryHold(purpose);
      if (release !== null) return release;
      await delay(LOOK_MS);
    }
    throw this.#readHolder().refusal;
  }

  /** @param recover runs whenever this process has just got the lock: the former holder may have crashed */
  onTaken(recover: () => void): void {
    this.#recoveries.push(recover);
    if (this.isHeld) recover();
  }

  close(): void {
    this.#holds.clear();
    for (const file of this.#files.splice(0)) file.close();
  }

  #open(name: string, timeout: number): Database.Database {
    return withDiskErrors('taking the lock on the data folder', () => {
      const file = new Database(join(this.#dir, name), { timeout });
      this.#files.push(file);
      accessSync(file.name, constants.W_OK); // SQLite would open it only to read, and then keep nobody out.
      return file;
    });
  }

  /** @returns false when another process is in the way */
  #begin(file: Database.Database, statement = 'PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE'): boolean {
    return withDiskErrors('taking the lock on the data folder', () => {
      try {
        file.exec(statement);
        return true;
      } catch (cause) {
        const code = cause instanceof Database.SqliteError ? cause.code : '';
        if (code.startsWith('SQLITE_BUSY')) return false;
        if (code !== 'SQLITE_NOTADB') throw cause;
        throw new EngineError('refused', `The lock file ${file.name} is damaged.`, {
          hint: 'Delete it. It contains no data.',
          cause,
        });
      }
    });
  }

  /** Written over the old text, so that it also works on a full disk. Without it, others only do not wait. */
  #nameHolder(): void {
    const purpose = [...this.#holds].find((hold) => hold.purpose !== 'moment')?.purpose ?? 'moment';
    // Only the verb of a command line: what follows it is nobody else's business. The window's engine has none.
    const verb = process.argv.slice(2).find((word) => /^[a-z][a-z-]*$/u.test(word)) ?? '';
    const text = `${process.pid}\n${verb}\n${purpose}\n`.padEnd(80);
    const open = (): number => openSync(join(this.#dir, 'lock.pid'), constants.O_WRONLY | constants.O_CREAT, 0o600);
    attempt(() => withFile(open(), (file) => writeSync(file, text, 0)));
  }

  #readHolder(): { isBrief: boolean; refusal: EngineError } {
    const note = tryReadText(join(this.#dir, 'lock.pid')) ?? '';
    const [, pid, verb = '', purpose] = /^(\d+)(?:\n([a-z-]*))?(?:\n([a-z]+))?/u.exec(note) ?? [];
    const who = pid === undefined ? '' : ` (${verb === '' ? 'the window' : `"blackstart ${verb}"`}, process ${pid})`;
    const hint =
      verb !== ''
        ? 'Wait until it has ended, or stop it with Ctrl C. You can resume a run that you stop.'
        : purpose === 'run'
          ? 'A run is under way there. Finish or abort it in the window, then try again.'
          : 'Wait until it has finished its work, then try again.';
    const message = `Another Blackstart${who} holds the data folder ${this.#dir}.`;
    return { isBrief: purpose === 'moment', refusal: new EngineError('locked', message, { hint }) };
  }
}
