/** What the restore steps of one run share, so that together they list a repository once. */
import type { ToolOutcome } from '../../base/tool/tool.ts';

/** The results are decrypted, so they only last while steps keep asking. A long transfer can lie between two steps. */
const KEPT_MS = 30 * 60_000;

export type JointAnswers<Value> = WeakMap<JointRead, Map<string, Promise<Value>>>;

export class JointRead {
  /** See `SharedReads`. */
  readonly outputs = new Map<string, ToolOutcome>();
  #expiry: NodeJS.Timeout | undefined;
  readonly #shelves = new Set<{ clear(): void }>();

  /**
   * Asks a question once for all steps. A failure is never shared, because the step that asked may have been cancelled.
   * @param answers It belongs to the asking module, which so knows the type.
   */
  async once<Value>(
    answers: JointAnswers<Value>,
    key: string,
    ask: () => Promise<Value>,
    isShared: (answer: Value) => boolean = () => true,
  ): Promise<Value> {
    clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => this.#forget(), KEPT_MS).unref();
    const known = answers.get(this) ?? new Map<string, Promise<Value>>();
    answers.set(this, known);
    this.#shelves.add(known);
    const earlier = known.get(key);
    if (earlier !== undefined) {
      const [result] = await Promise.allSettled([earlier]);
      if (result.status === 'fulfilled' && isShared(result.value)) return result.value;
    }
    const answer = ask();
    known.set(key, answer);
    return answer;
  }

  #forget(): void {
    this.outputs.clear();
    for (const shelf of this.#shelves) shelf.clear();
  }
}
