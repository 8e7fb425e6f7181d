/**
 * Tells the window when the ages in its views, and the states that depend on them, must be computed again.
 *
 * A long timer would not do, because timers stop while the laptop sleeps. Polling the wall clock notices a resume or a
 * clock change within a second. It runs in the engine, because a hidden window's timers are throttled.
 */
import type { Clock } from '../base/platform/clock.ts';
import type { EventPublisher } from './serve-page.ts';

const POLL_MS = 1_000;
/** Ages are displayed in whole minutes. */
const MAX_AGE_MS = 30_000;

/** Returns a function that stops watching. */
export function watchClock(clock: Pick<Clock, 'now'>, publisher: Pick<EventPublisher, 'emit'>): () => void {
  let published = clock.now();
  const timer = setInterval(() => {
    const now = clock.now();
    if (Math.abs(now - published) < MAX_AGE_MS) return;
    published = now;
    publisher.emit({ event: 'clock.changed' });
  }, POLL_MS).unref();
  return () => clearInterval(timer);
}
