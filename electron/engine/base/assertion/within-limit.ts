/**
 * Runs synchronous work on the engine's thread for about 1 second of CPU time, as protection against catastrophic
 * backtracking. Time spent waiting for a processor does not count, so the result is the same on a busy laptop.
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
 * @param work Must have no side effects. V8 only has a wall-clock timeout, so work that was stalled is restarted.
 */
export function runWithTimeLimit<T>(work: () => T, limitMs = LIMIT_MS): TimeLimitedResult<T> {
  for (let wallMs = Math.ceil(limitMs * 1.25); ; wallMs *= 2) {
    const before = cpuTimeMs();
    const result = runOnce(work, wallMs);
    if (result.done || cpuTimeMs() - before >= limitMs) return result;
  }
}

function cpuTimeMs(): number {
  // Before 22.19, Node only reports the sum of all threads.
  const { user, system } = Object.hasOwn(process, 'threadCpuUsage') ? process.threadCpuUsage() : process.cpuUsage();
  return (user + system) / 1000;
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
