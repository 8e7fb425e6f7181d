/** Limits how many pieces of asynchronous work run at a time. */

export class Slots {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  get isFull(): boolean {
    return this.#free === 0;
  }

  /**
   * Resolves to a function that releases the slot. Further calls of it do nothing.
   * @param signal Ends the wait without a slot, so that cancelled work can report its cancellation at once.
   */
  async take(signal: AbortSignal): Promise<() => void> {
    let isHeld = await this.#awaitSlot(signal);
    return () => {
      if (isHeld) this.#handOver();
      isHeld = false;
    };
  }

  async #awaitSlot(signal: AbortSignal): Promise<boolean> {
    if (signal.aborted) return false;
    if (!this.isFull) {
      this.#free -= 1;
      return true;
    }
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const admit = (): void => resolve(true);
    const giveUp = (): void => {
      if (this.#waiting.delete(admit)) resolve(false);
    };
    this.#waiting.add(admit);
    signal.addEventListener('abort', giveUp);
    return promise.finally(() => signal.removeEventListener('abort', giveUp));
  }

  #handOver(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#free += 1;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
