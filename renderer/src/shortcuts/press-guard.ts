/**
 * Lets one press of a key or a mouse button do one thing.
 *
 * To stop a held key from running two steps, a new primary action ignores Enter until the key has been released and
 * 500 ms have passed. If typing enabled the action, an early Enter is treated as intentional and runs after the delay.
 *
 * Only the first click of a double click counts. The system counts clicks by time and position, whatever has appeared
 * under the pointer meanwhile, so a quick click on another control still works.
 */
const SETTLE_MS = 500;

export class PressGuard {
  #id: string | null = null;
  #since = -Infinity;
  #down = false;
  #released = true;
  /** Time of the last typing or selection since Enter was last pressed. */
  #typed = -Infinity;
  #byTyping = false;
  #early: { id: string; wait: number } | null = null;
  #repeatedClickAt = -Infinity;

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

  /** @param count The number of this click in its series. */
  noteMouseDown(count: number, now: number): void {
    this.#repeatedClickAt = count > 1 ? now : -Infinity;
  }

  /** @param count It is 0 for a click that a key makes, or that a menu makes up when it has missed the real one. */
  acceptsClick(count: number, now: number): boolean {
    return count === 0 ? now - this.#repeatedClickAt >= SETTLE_MS : count === 1;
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
