import { EngineError } from '../contract/errors.ts';

/**
 * npm forwards Ctrl-C, so the signal arrives twice. Only a signal after this grace period terminates the process
 * immediately.
 */
const REPEAT_MS = 3_000;

export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** While `work` runs, these signals trigger a graceful abort instead of terminating the process. */
export async function interruptible<T>(
  signals: readonly NodeJS.Signals[],
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const release = (): void => signals.forEach((signal) => process.off(signal, interrupt));
  const interrupt = (): void => {
    stop.abort();
    setTimeout(release, REPEAT_MS).unref();
  };
  for (const signal of signals) process.on(signal, interrupt);
  try {
    return await work(stop.signal);
  } catch (thrown) {
    if (!stop.signal.aborted || thrown !== stop.signal.reason) throw thrown;
    throw new EngineError('waiting', 'The command was interrupted.', { hint: 'Run it again to finish.' });
  } finally {
    release();
  }
}
