/** npm passes Ctrl-C on, so it comes twice. Only a later one ends the process at once. */
const REPEAT_MS = 3_000;

/** While `work` runs, these signals ask it to stop in an orderly way and do not end the process. */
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
  } finally {
    release();
  }
}
