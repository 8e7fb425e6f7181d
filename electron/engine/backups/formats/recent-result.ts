/** Shares the listing of a snapshot between the steps that each restore one folder from it. */

/** An addition needs its listing again for the rehearsal, and a recovery after the software has been installed. */
const KEPT_MS = 30 * 60_000;
/** A listing can be large, so only a few are kept. Several servers are rebuilt side by side. */
const MAX_KEPT = 4;

export class RecentResult<T> {
  readonly #kept = new Map<string, Promise<T>>();
  #expiry: NodeJS.Timeout | undefined;

  /** @param key It must identify the content. The caller must have opened the repository with its own password. */
  async of(key: string, read: () => Promise<T>): Promise<T> {
    const kept = this.#kept.get(key);
    try {
      // The step that began the read may have been cancelled.
      if (kept !== undefined) return await kept.catch(() => this.#start(key, read));
      return await this.#start(key, read);
    } finally {
      clearTimeout(this.#expiry);
      this.#expiry = setTimeout(() => this.#kept.clear(), KEPT_MS).unref();
    }
  }

  #start(key: string, read: () => Promise<T>): Promise<T> {
    const result = read();
    this.#kept.set(key, result);
    for (const earlier of [...this.#kept.keys()].slice(0, -MAX_KEPT)) this.#kept.delete(earlier);
    return result;
  }
}
