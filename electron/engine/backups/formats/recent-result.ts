/** Shares the listing of a snapshot between the steps that each restore one folder from it. */

/** A listing can be large, so only the last one is kept, and not for long. */
const KEPT_MS = 120_000;

export class RecentResult<T> {
  #kept: { key: string; result: Promise<T> } | null = null;
  #expiry: NodeJS.Timeout | undefined;

  /** @param key It must identify the content. The caller must have opened the repository with its own password. */
  async of(key: string, read: () => Promise<T>): Promise<T> {
    const kept = this.#kept;
    try {
      // The step that began the read may have been cancelled.
      if (kept?.key === key) return await kept.result.catch(() => this.#start(key, read));
      return await this.#start(key, read);
    } finally {
      clearTimeout(this.#expiry);
      this.#expiry = setTimeout(() => (this.#kept = null), KEPT_MS).unref();
    }
  }

  #start(key: string, read: () => Promise<T>): Promise<T> {
    this.#kept = { key, result: read() };
    return this.#kept.result;
  }
}
