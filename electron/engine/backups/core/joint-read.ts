/** What the restore steps of one run share, so that together they list a repository once. */
import type { ToolOutcome } from '../../base/tool/tool.ts';

/** The results may be large and are decrypted, so they only last while steps keep asking. */
const KEPT_MS = 60_000;

export class JointRead {
  /** See `SharedReads`. */
  readonly outputs = new Map<string, ToolOutcome>();
  #expiry: NodeJS.Timeout | undefined;
  readonly #forgetters = new Set<() => void>();

  /** Returns what a module keeps for this read. `shelves` belongs to that module, which so knows the type. */
  shelf<Value>(shelves: WeakMap<JointRead, Map<string, Value>>): Map<string, Value> {
    clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => this.#forget(), KEPT_MS).unref();
    const known = shelves.get(this);
    if (known !== undefined) return known;
    const shelf = new Map<string, Value>();
    shelves.set(this, shelf);
    this.#forgetters.add(() => shelf.clear());
    return shelf;
  }

  #forget(): void {
    this.outputs.clear();
    for (const forget of this.#forgetters) forget();
  }
}
