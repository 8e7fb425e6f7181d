/** Runs asynchronous work one piece at a time for each key. */

/** @param signal Ends the wait, so that cancelled work can report its cancellation at once. */
export type TakeTurn = <T>(key: string, work: () => Promise<T>, signal?: AbortSignal) => Promise<T>;

export function createTurns(): TakeTurn {
  const queues = new Map<string, Promise<unknown>>();
  return (key, work, signal) => {
    const before = queues.get(key) ?? Promise.resolve();
    const result = endOfWait(before, signal).then(work);
    const queue: Promise<unknown> = Promise.allSettled([before, result]).then(
      () => queues.get(key) === queue && queues.delete(key),
    );
    queues.set(key, queue);
    return result;
  };
}

function endOfWait(before: Promise<unknown>, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      signal?.removeEventListener('abort', end);
      resolve();
    };
    signal?.addEventListener('abort', end);
    if (signal?.aborted === true) end();
    void before.then(end);
  });
}
