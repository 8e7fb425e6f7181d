/** Prints each command, its output and its result while a stage runs. */
import type { StepProgress } from '../../engine/recovery/run/state/view-step.ts';
import { plainText } from '../../engine/base/tool/terminal-text.ts';
import { formatStepLines } from '../run-text.ts';
import { indent, showCommands, type TerminalPrompt } from './terminal-prompt.ts';

const LINE_FEED = 10;
/** Flush a partial line once it exceeds this size, because progress bars never print a newline. */
const HELD_BYTES = 4096;

export class StageProgress {
  readonly #at: Pick<TerminalPrompt, 'terminal' | 'questions' | 'isBrief'>;
  readonly #shownStates = new Map<string, string>();
  /** Buffered output after the last newline, keyed by running step. */
  readonly #held = new Map<string, Buffer>();
  #looked = '';

  constructor(at: Pick<TerminalPrompt, 'terminal' | 'questions' | 'isBrief'>) {
    this.#at = at;
  }

  /** @param withCommands If false, a step that starts is printed without its commands. */
  showChange(step: StepProgress, withCommands: boolean): void {
    const { id, looked } = step;
    if (step.state === 'running' && looked !== undefined && looked.words !== this.#looked) {
      this.#looked = looked.words;
      this.#at.questions.say(indent(looked.words, '      '));
    }
    if (this.#shownStates.get(id) === step.state) return;
    this.#shownStates.set(id, step.state);
    this.#print(this.#held.get(id));
    this.#held.delete(id);
    if (step.off_path !== true && step.state !== 'waiting' && step.state !== 'pending')
      this.#showStep(step, withCommands);
  }

  showOutput(step: string, bytes: Uint8Array): void {
    const before = this.#held.get(step);
    if (before === undefined) return;
    const all = Buffer.concat([before, bytes]);
    const whole = all.lastIndexOf(LINE_FEED) + 1;
    const end = all.length - whole > HELD_BYTES ? all.length : whole;
    this.#print(all.subarray(0, end));
    this.#held.set(step, all.subarray(end));
  }

  #showStep(step: StepProgress, withCommands: boolean): void {
    if (step.state === 'running' && this.#at.isBrief === true) return;
    const rows = formatStepLines(this.#at.terminal, { ...step, id: step.title });
    // After a failure, the next prompt shows the reason.
    for (const row of step.waiting_for === null ? rows : rows.slice(0, 1)) this.#at.questions.say(`  ${row}`);
    // A simulated step has no output, so its commands are all there is to show.
    if (step.simulated && step.walked === undefined && withCommands && (step.rows ?? step.commands).length > 0)
      showCommands({ questions: this.#at.questions }, step, '      ');
    if (step.state !== 'running') return;
    if (withCommands) showCommands(this.#at, step, '      ');
    this.#held.set(step.id, Buffer.alloc(0));
  }

  #print(bytes: Buffer | undefined): void {
    const text = bytes === undefined ? '' : plainText(bytes).trimEnd();
    if (text !== '') this.#at.questions.print(indent(text, '      │ '));
  }
}
