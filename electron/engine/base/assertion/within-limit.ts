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

/** Runs `work` until it completes or times out. Exceptions from `work` propagate. */
export function runWithTimeLimit<T>(work: () => T, limitMs = LIMIT_MS): TimeLimitedResult<T> {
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
    if (isTimeout(error)) return { done: false };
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
