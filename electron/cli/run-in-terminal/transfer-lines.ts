/** Prints the progress of transfers. Each line names its step, because several run at once. */
import { TRANSFER_LINE, WAITING_FOR_HOST } from '../../contract/transfer-progress.ts';
import { toOneLine } from '../printable.ts';
import type { Questions } from './questions.ts';

const EVERY_MS = 10_000;
const LONGEST_LINE = 100;

export class TransferLines {
  readonly #questions: Pick<Questions, 'print'>;
  readonly #shownAt = new Map<string, number>();

  constructor(questions: Pick<Questions, 'print'>) {
    this.#questions = questions;
  }

  /** Returns false if the output is not a progress line, which the engine always publishes by itself. */
  show(step: string, output: Uint8Array, title: string): boolean {
    if (output.length > LONGEST_LINE) return false;
    const line = Buffer.from(output).toString().trimEnd();
    if (line === WAITING_FOR_HOST) this.#shownAt.delete(step);
    else if (!TRANSFER_LINE.test(line)) return false;
    const now = performance.now();
    if (now - (this.#shownAt.get(step) ?? -Infinity) < EVERY_MS) return true;
    // The first line has no time left yet, so the second follows at once.
    this.#shownAt.set(step, this.#shownAt.has(step) ? now : -Infinity);
    this.#questions.print(`      ${toOneLine(`${title}: ${line}`)}`);
    return true;
  }
}
