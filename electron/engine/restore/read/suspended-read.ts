/** Keeps one read of a backup open, and passes its files to several tests. */
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { copySecrets } from '../../base/secrets/secret-store.ts';
import { removeWhenKilled } from '../../base/tool/remove-when-killed.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import { type OpenBackupFile, Reading, type ReadTask } from '../../backups/core/reading.ts';
import type { KeptRead } from '../../backups/core/shared-reads.ts';
import type { StreamedAccess } from '../../backups/core/restored-files.ts';

export type Read = (task: ReadTask) => Promise<CheckVerdict | null>;

/** A format removes its files when `use` returns, so `use` waits here until the read is released. */
export class SuspendedRead implements KeptRead {
  users = 0;
  readonly #reading: Reading;
  readonly #stop = new AbortController();
  readonly #released = Promise.withResolvers<null>();
  readonly #opened = Promise.withResolvers<OpenBackupFile>();
  readonly #ended: Promise<CheckVerdict | null>;
  readonly #isDownloadedFirst: boolean;
  #streamed: StreamedAccess | undefined;
  #deferred: OpenBackupFile['deferred'];

  constructor(task: ReadTask, read: Read) {
    this.#reading = new Reading(task.spec, task.context);
    this.#isDownloadedFirst = ['zip', '7z', 'borg'].includes(task.spec.engine);
    this.#ended = this.#run(task, read);
  }

  get diskBytes(): number {
    const {
      size = 0,
      restored_bytes: restored = 0,
      database_bytes: loaded = 0,
      fetch_ms: fetchMs,
    } = this.#reading.facts;
    if (this.#streamed === undefined) return Math.max(size, restored, loaded);
    return this.#streamed.diskBytes() + (this.#isDownloadedFirst && fetchMs !== undefined ? size : 0);
  }

  trim(): void {
    this.#streamed?.trim();
  }

  get isReleased(): boolean {
    return this.#stop.signal.aborted;
  }

  /** A streamed backup fetches files on demand, so the read needs secrets that outlive the test that started it. */
  async #run(task: ReadTask, read: Read): Promise<CheckVerdict | null> {
    const secrets = copySecrets(task.context.secrets);
    const redactor = createRedactor(secrets.all(), task.context.env);
    const context = { ...task.context, secrets, redactor, signal: this.#stop.signal };
    const use = async (copy: OpenBackupFile): Promise<void> => {
      // The restore was not possible. The reader reports why after this returns.
      if (copy.restored === null && copy.dump === undefined) return;
      this.#streamed = copy.restored?.files?.streamed;
      this.#deferred = copy.deferred;
      this.#opened.resolve(copy);
      await this.#released.promise;
    };
    try {
      return await removeWhenKilled(context, () => read({ ...task, context, reading: this.#reading, use }));
    } finally {
      redactor.forget();
      secrets.forgetAll();
    }
  }

  /** Reads what an addition has deferred. If that fails, the read is released, and the test starts over. */
  async complete({ context }: ReadTask): Promise<void> {
    this.users += 1;
    const isRead = await this.#deferred?.complete(context);
    this.users -= 1;
    if (isRead === false) await this.release();
  }

  /** A fault of the backup is the same for every test. After any other error, the next test reads again. */
  async serve(task: ReadTask): Promise<CheckVerdict | null> {
    const { signal } = task.context;
    const cancel = (): void => this.#stop.abort(signal.reason);
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel);
    this.users += 1;
    try {
      const result = await this.#wait(task.reading);
      if (result === null || 'outcome' in result) return result;
      await task.use(result);
      // The next test may have the disk space or the server to load this dump.
      if (result.restored === null) this.#stop.abort();
      return null;
    } finally {
      this.users -= 1;
      signal.removeEventListener('abort', cancel);
      if (this.isReleased && this.users === 0) await this.release();
    }
  }

  async #wait(reading: Reading): Promise<OpenBackupFile | CheckVerdict | null> {
    try {
      const result = await Promise.race([this.#ended, this.#opened.promise]);
      if (result !== null && 'outcome' in result) this.#stop.abort();
      return result;
    } catch (thrown) {
      this.#stop.abort(thrown);
      throw thrown;
    } finally {
      reading.adopt(this.#reading);
    }
  }

  async release(): Promise<void> {
    this.#stop.abort();
    this.#released.resolve(null);
    await Promise.allSettled([this.#ended]);
  }
}
