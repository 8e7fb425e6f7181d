/**
 * Decides whether Enter may trigger the primary action. To stop a held key from running two steps, a new action ignores
 * Enter until the key has been released and 500 ms have passed. If typing enabled the action, an early Enter is treated
 * as intentional and runs after the delay.
 */
const SETTLE_MS = 500;

export class EnterGuard {
  #id: string | null = null;
  #since = -Infinity;
  #down = false;
  #released = true;
  /** Time of the last typing or selection since Enter was last pressed. */
  #typed = -Infinity;
  #byTyping = false;
  #early: { id: string; wait: number } | null = null;

  /**
   * @param id ID of the current primary action, or null if there is none.
   * @param now Monotonic time in milliseconds.
   */
  setAction(id: string | null, now: number): void {
    if (id === this.#id) return;
    this.#id = id;
    this.#since = now;
    this.#released = !this.#down;
    this.#byTyping = now - this.#typed < SETTLE_MS;
  }

  /** Records that the user typed in a field or changed a selection. */
  noteTyping(now: number): void {
    this.#typed = now;
  }

  /** Handles an Enter keydown. Returns true if the action may run. */
  acceptsEnter(now: number, repeated: boolean): boolean {
    this.#down = true;
    this.#typed = -Infinity;
    this.#early = null;
    if (repeated || !this.#released || this.#id === null) return false;
    this.#released = false;
    const wait = this.#since + SETTLE_MS - now;
    if (wait > 0 && this.#byTyping) this.#early = { id: this.#id, wait };
    return wait <= 0;
  }

  /** The action that an early Enter was meant for and the remaining delay in milliseconds, or null if there is none. */
  get earlyPress(): { id: string; wait: number } | null {
    return this.#early;
  }

  /** Milliseconds until Enter is accepted, or null while there is no action or the key must first be released. */
  delayAt(now: number): number | null {
    return this.#id === null || !this.#released ? null : Math.max(0, this.#since + SETTLE_MS - now);
  }

  isCurrent(id: string): boolean {
    return this.#id === id;
  }

  /** Call this on Enter keyup, and on window blur, because the keyup event will then never arrive. */
  handleEnterUp(): void {
    this.#down = false;
    this.#released = true;
  }
}
