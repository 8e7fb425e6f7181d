/**
 * Keeps a Vault's unseal key in memory for an hour after a run has obtained it. A recovery needs it for each secret in
 * the snapshot and for the unsealing, and the custodians should only have to come once.
 */
import type { FoundSecret } from '../../audit-log/credentials/recovery-key-access.ts';

const HOLD_MS = 60 * 60_000;

export class HeldKeys {
  readonly #held = new Map<string, FoundSecret & { timer: NodeJS.Timeout }>();

  has(key: string): boolean {
    return this.#held.has(key);
  }

  /** Keeps a copy. */
  put(key: string, found: FoundSecret): void {
    this.#forget(key);
    const timer = setTimeout(() => this.#forget(key), HOLD_MS).unref();
    this.#held.set(key, { ...found, bytes: Buffer.from(found.bytes), timer });
  }

  /** Returns a copy, which the caller must zero. */
  get(key: string): FoundSecret | undefined {
    const held = this.#held.get(key);
    return held && { kind: 'found', source: held.source, bytes: Buffer.from(held.bytes) };
  }

  forgetAll(): void {
    for (const key of this.#held.keys()) this.#forget(key);
  }

  #forget(key: string): void {
    const held = this.#held.get(key);
    clearTimeout(held?.timer);
    held?.bytes.fill(0);
    this.#held.delete(key);
  }
}
