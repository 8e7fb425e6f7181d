/** Provides wall-clock time, uptime and the boot ID. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { hostname, uptime } from 'node:os';

export interface Clock {
  /** Returns wall-clock Unix time in milliseconds. */
  now(): number;
  /** Returns milliseconds since boot, including time spent suspended. */
  uptime(): number;
  /** Changes at every boot. */
  bootId(): string;
  /** Resolves after `ms`, or earlier if `signal` aborts. Never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/**
 * Linux provides a boot ID. Other platforms use the boot time, rounded to ten seconds to tolerate clock adjustments.
 */
function readBootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    const bootedAt = Math.round((Date.now() / 1000 - uptime()) / 10);
    const hex = createHash('sha256').update(`${hostname()}\n${bootedAt}`).digest('hex');
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20, 32)}`;
  }
}

/** Maximum delay of a Node timer. A longer delay would fire immediately. */
const MAX_MS = 2 ** 31 - 1;

async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  for (let left = ms; left > 0 && signal?.aborted !== true; left -= MAX_MS)
    await sleepOnce(Math.min(left, MAX_MS), signal);
}

function sleepOnce(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) {
      resolve();
      return;
    }
    const finish = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    signal?.addEventListener('abort', finish);
  });
}

/** The boot ID is read once, because it cannot change during the life of this process. */
export function systemClock(): Clock {
  const boot = readBootId();
  return {
    now: () => Date.now(),
    // os.uptime includes time spent suspended, but process.hrtime does not.
    uptime: () => Math.round(uptime() * 1000),
    bootId: () => boot,
    sleep,
  };
}
