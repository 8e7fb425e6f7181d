/** Journal subscribers. They are notified of each append in order, after it is durable. */
import type { JournalEvent } from './journal.ts';

type Listener = (events: readonly JournalEvent[]) => void;

export class EventListeners {
  readonly #listeners = new Set<Listener>();
  readonly #undelivered: (readonly JournalEvent[])[] = [];
  #delivering = false;

  /** Returns a function that unsubscribes. */
  add(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  deliver(events: readonly JournalEvent[]): void {
    if (events.length > 0) this.#undelivered.push(events);
    // A listener may append. Its events are queued until all listeners have received the current batch.
    if (this.#delivering) return;
    this.#delivering = true;
    try {
      for (let batch = this.#undelivered.shift(); batch !== undefined; batch = this.#undelivered.shift())
        this.#notify(batch);
    } finally {
      this.#delivering = false;
    }
  }

  /**
   * A listener's error is raised as an uncaught exception, because the append is already durable and must not appear to
   * fail.
   */
  #notify(events: readonly JournalEvent[]): void {
    for (const listener of this.#listeners) {
      try {
        listener(events);
      } catch (fault) {
        queueMicrotask(() => {
          throw fault;
        });
      }
    }
  }
}
