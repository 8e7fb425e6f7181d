/**
 * Treats disk errors (full, read-only, failing) as transient and retries the write until it succeeds. An error is
 * reported once, displayed while it persists, and journaled after it clears.
 */
import { EngineError, toEnvelope } from '../../../../contract/errors.ts';
import type { Clock } from '../../../base/platform/clock.ts';

/** Delay between retries after a disk error. */
export const DISK_RETRY_MS = 2_000;

export class DiskRetry {
  readonly #clock: Clock;
  readonly #tell: (thrown: unknown) => void;
  #since: number | null = null;
  #said: string | null = null;

  /** @param tell Called on the first error, and again only if the error message changes. */
  constructor(clock: Clock, tell: (thrown: unknown) => void) {
    this.#clock = clock;
    this.#tell = tell;
  }

  /** A description of the current disk error, or null if writes succeed. */
  get problem(): string | null {
    return this.#said === null
      ? null
      : `${this.#said} No acknowledged data was lost. The run is paused and will resume automatically when the disk is writable again.`;
  }

  /** Tracks a disk error. Returns false for any other error, which is not reported here. */
  noteDiskError(thrown: unknown): boolean {
    if (!(thrown instanceof EngineError) || thrown.code !== 'disk') return false;
    const said = toEnvelope(thrown).message;
    this.#since ??= this.#clock.uptime();
    if (said === this.#said) return true;
    this.#said = said;
    this.#tell(new EngineError('disk', this.problem ?? said, { cause: thrown }));
    return true;
  }

  /** Returns the audit log message for a disk error that has cleared, or null if there was none. */
  describeRecovery(): string | null {
    if (this.#since === null) return null;
    return `Writes to the audit log failed for ${Math.max(1, Math.round((this.#clock.uptime() - this.#since) / 1000))} s: ${this.#said ?? ''} No acknowledged data was lost.`;
  }

  reset(): void {
    this.#since = null;
    this.#said = null;
  }

  /**
   * Retries `act` after disk errors until it succeeds. Other errors are rethrown.
   * @param giveUp Called after each disk error. If it returns true, or if `signal` aborts, the error is thrown.
   */
  async retry<T>(act: () => T | Promise<T>, giveUp: () => boolean, signal?: AbortSignal): Promise<T> {
    const isOver = (): boolean => giveUp() || (signal?.aborted ?? false);
    for (;;) {
      try {
        return await act();
      } catch (thrown) {
        if (!this.noteDiskError(thrown) || isOver()) throw thrown;
        await this.#clock.sleep(DISK_RETRY_MS, signal);
        if (isOver()) throw thrown;
      }
    }
  }
}
