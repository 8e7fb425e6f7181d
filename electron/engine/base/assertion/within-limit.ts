/**
 * Runs synchronous work on the engine's thread with a 1-second timeout, as protection against catastrophic
 * backtracking.
 */
import { createContext, Script, type Context } from 'node:vm';

const LIMIT_MS = 1_000;
/**
 * The work is called from a vm script, because V8 can interrupt anything a script calls, even a running regular
 * expression.
 */
const contextObject: { work: () => void } = { work: () => undefined };
let prepared: { script: Script; sandbox: Context } | undefined;

export type TimeLimitedResult<T> = { done: true; value: T } | { done: false };

/**
 * Runs `work` until it completes or times out. Exceptions from `work` propagate.
 * @param work Must have no side effects. It gets a second attempt, because a busy laptop can stall the first.
 */
export function runWithTimeLimit<T>(work: () => T, limitMs = LIMIT_MS): TimeLimitedResult<T> {
  const first = runOnce(work, limitMs);
  return first.done ? first : runOnce(work, limitMs);
}

function runOnce<T>(work: () => T, limitMs: number): TimeLimitedResult<T> {
  let result: TimeLimitedResult<T> = { done: false };
  prepared ??= { script: new Script('work()'), sandbox: createContext(contextObject) };
  const before = contextObject.work;
  contextObject.work = () => {
    result = { done: true, value: work() };
  };
  try {
    prepared.script.runInContext(prepared.sandbox, { timeout: limitMs });
    return result;
  } catch (error) {
    // The timeout can also arrive just after the work has ended.
    if (isTimeout(error)) return result;
    throw error;
  } finally {
    contextObject.work = before;
  }
}

/** The error is created in the script's realm, so `instanceof Error` does not work. */
function isTimeout(error: unknown): boolean {
  return (
    typeof error === 'object' && error !== null && 'code' in error && error.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT'
  );
}
