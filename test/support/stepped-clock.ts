/** A fake clock that only moves when a test advances it. `sleep` resolves when its deadline is reached. */
import type { Clock } from '../../electron/engine/base/platform/clock.ts';

export interface SteppedClock extends Clock {
  /** Advances both clocks and resolves the sleeps that are due, in order. */
  pass(ms: number): Promise<void>;
  /** Simulates suspend: both clocks advance, but timers are paused, as they are in Node. */
  suspend(ms: number): void;
  /** Shifts only the wall clock. */
  jump(ms: number): void;
}

export function steppedClock(at = Date.parse('2026-12-10T14:00:00.000Z')): SteppedClock {
  const state = { wall: at, up: 60_000 };
  const sleepers = new Set<{ until: number; wake: () => void }>();
  return {
    now: () => state.wall,
    uptime: () => state.up,
    bootId: () => 'boot-1',
    sleep: (ms, signal) =>
      new Promise((resolve) => {
        const sleeper = {
          until: state.up + ms,
          wake: () => {
            sleepers.delete(sleeper);
            resolve();
          },
        };
        if (ms <= 0 || signal?.aborted === true) return resolve();
        sleepers.add(sleeper);
        signal?.addEventListener('abort', sleeper.wake, { once: true });
      }),
    suspend(ms) {
      state.wall += ms;
      state.up += ms;
      for (const sleeper of sleepers) sleeper.until += ms;
    },
    jump: (ms) => void (state.wall += ms),
    async pass(ms) {
      const end = state.up + ms;
      await settle(); // Let pending code call `sleep` before time advances.
      for (;;) {
        const next = [...sleepers].filter(({ until }) => until <= end).sort((a, b) => a.until - b.until)[0];
        const step = (next?.until ?? end) - state.up;
        state.wall += step;
        state.up += step;
        if (next === undefined) return;
        next.wake();
        await settle();
      }
    },
  };
}

/** Flushes microtasks so that woken sleepers can run. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 50; turn += 1) await Promise.resolve();
}
