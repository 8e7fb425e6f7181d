/** One clock for the whole page: it ticks on the full second, so that all numbers change together. */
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

/** Milliseconds since 1970, to the second. */
export function useNow(): number {
  return useSyncExternalStore(subscribe, () => now);
}

/** The time zone's name; null where its time is UTC's, which is found out without the tables of all zones. */
export function timeZoneName(instant: number): string | null {
  return new Date(instant).getTimezoneOffset() === 0 ? null : Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Milliseconds that the exercise clock shows. @param received when the view came, on the clock of `now` */
export function exerciseNow(
  { h_ms, speed }: Pick<ExerciseClockView, 'h_ms' | 'speed'>,
  received: number,
  now: number,
): number {
  return h_ms + Math.floor((Math.max(0, now - received) * speed) / 1000);
}
