/** Reads a restore point of a file repository once, and passes the same files to every test that asks for it. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { proxyPasswordSecrets } from '../../base/secrets/proxy-secrets.ts';
import { copySecrets } from '../../base/secrets/secret-store.ts';
import { removeWhenKilled } from '../../base/tool/remove-when-killed.ts';
import type { Verdict } from '../core/outcome.ts';
import { type OpenCopy, Reading, type ReadTask } from '../core/reading.ts';
import type { KeptRead, SharedReads } from '../core/shared-reads.ts';
import { isListed } from '../core/spec.ts';
import { isFileRepository } from '../formats/formats.ts';

type Read = (task: ReadTask) => Promise<Verdict | null>;

/** Returns a verdict if there is nothing to read, or null otherwise. */
export async function readShared(task: ReadTask, reads: SharedReads, read: Read): Promise<Verdict | null> {
  const { spec, reading } = task;
  const key = JSON.stringify([spec.at, spec.endpoint, spec.restore?.set, spec.full_size]);
  if (reads.find(key) === undefined) await reads.makeRoom();
  // The listing has shown that this test's own key opens the repository.
  if (!isFileRepository(spec.engine) || !isListed(spec) || !reading.wants('restored')) return read(task);
  const kept = reads.find(key);
  if (kept instanceof SuspendedRead && !kept.isReleased) return kept.serve(task);
  const started = new SuspendedRead(task, read);
  reads.keep(key, started);
  return started.serve(task);
}

/** A format removes its files when `use` returns, so `use` waits here until the read is released. */
class SuspendedRead implements KeptRead {
  users = 0;
  readonly #reading: Reading;
  readonly #stop = new AbortController();
  readonly #released = Promise.withResolvers<null>();
  readonly #opened = Promise.withResolvers<OpenCopy>();
  readonly #ended: Promise<Verdict | null>;

  constructor(task: ReadTask, read: Read) {
    this.#reading = new Reading(task.spec, task.context);
    this.#ended = this.#run(task, read);
  }

  get facts(): BackupFacts {
    return this.#reading.facts;
  }

  get isReleased(): boolean {
    return this.#stop.signal.aborted;
  }

  /** A streamed backup fetches files on demand, so the read needs secrets that outlive the test that started it. */
  async #run(task: ReadTask, read: Read): Promise<Verdict | null> {
    const secrets = copySecrets(task.context.secrets);
    const redactor = createRedactor([...secrets.all(), ...proxyPasswordSecrets(task.context.env)]);
    const context = { ...task.context, secrets, redactor, signal: this.#stop.signal };
    const use = async (copy: OpenCopy): Promise<void> => {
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

  /** A fault of the backup is the same for every test. After any other error, the next test reads again. */
  async serve(task: ReadTask): Promise<Verdict | null> {
    const { signal } = task.context;
    const cancel = (): void => this.#stop.abort(signal.reason);
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel);
    this.users += 1;
    try {
      const result = await this.#wait(task.reading);
      if (result === null || 'outcome' in result) return result;
      await task.use(result);
      return null;
    } finally {
      this.users -= 1;
      signal.removeEventListener('abort', cancel);
      if (this.isReleased && this.users === 0) await this.release();
    }
  }

  async #wait(reading: Reading): Promise<OpenCopy | Verdict | null> {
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
