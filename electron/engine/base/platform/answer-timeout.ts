/**
 * Timeouts for an answer from another process. After this process has stalled, a plain timer fires before the answer
 * that arrived meanwhile is read. These count the time in slices, so a stall of any length uses up only one.
 */
const SLICES = 10;
/** Maximum delay of a Node timer. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Like `setTimeout`. Cancel it with `clearTimeout`. */
export function setAnswerTimeout(onTimeout: () => void, ms: number): NodeJS.Timeout {
  const sliceMs = Math.min(Math.ceil(ms / SLICES), MAX_TIMER_MS);
  let slicesLeft = SLICES;
  const timer = setInterval(() => {
    slicesLeft -= 1;
    if (slicesLeft > 0) return;
    clearInterval(timer);
    onTimeout();
  }, sliceMs);
  return timer;
}

/** Like `AbortSignal.timeout`. */
export function answerTimeoutSignal(ms: number): AbortSignal {
  const timeout = new AbortController();
  setAnswerTimeout(() => timeout.abort(new DOMException('The operation timed out', 'TimeoutError')), ms).unref();
  return timeout.signal;
}

/** Returns the result of `work`, or null after the timeout. The work is not cancelled. */
export async function waitAtMost<T>(work: Promise<T>, ms: number): Promise<T | null> {
  const timeout = Promise.withResolvers<null>();
  const timer = setAnswerTimeout(() => timeout.resolve(null), ms);
  try {
    return await Promise.race([work, timeout.promise]);
  } finally {
    clearTimeout(timer);
  }
}
