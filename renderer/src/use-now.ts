/** A shared clock that ticks on each full second, so that all timers on the page update together. */
import { useSyncExternalStore } from 'react';
import type { ExerciseClockView } from '../../electron/contract/tabletop/view.ts';

const listeners = new Set<() => void>();
let timer: ReturnType<typeof setTimeout> | null = null;
let now = Date.now();

function tick(): void {
  now = Date.now();
  timer = setTimeout(tick, 1000 - (now % 1000));
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  if (timer === null) tick();
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0 || timer === null) return;
    clearTimeout(timer);
    timer = null;
  };
}

/** Returns the current time in epoch milliseconds, updated once per second. */
export function useNow(): number {
  const read = (): number => now;
  return useSyncExternalStore(subscribe, read, read);
}

/**
 * Returns the exercise time in milliseconds.
 * @param received When the view was received, on the same clock as `now`.
 */
export function exerciseNow(
  { h_ms, speed }: Pick<ExerciseClockView, 'h_ms' | 'speed'>,
  received: number,
  now: number,
): number {
  return h_ms + Math.floor((Math.max(0, now - received) * speed) / 1000);
}
