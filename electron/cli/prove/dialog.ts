/** Prompts with a default that Enter accepts. Each throws QuestionCancelled if the user cancels. */
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { toOneLine } from '../printable.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';

export class Dialog {
  readonly session: Session;
  readonly #questions: Questions;
  readonly #signal: AbortSignal;

  constructor(session: Session, signal: AbortSignal) {
    this.session = session;
    this.#questions = new Questions(session.io);
    this.#signal = signal;
  }

  say(text: string): void {
    this.#questions.say(toOneLine(text));
  }

  /** Call this after a long operation, so stray keystrokes do not answer the next prompt. */
  discardTypedLines(): Promise<void> {
    return this.#questions.discardTypedLines();
  }

  async ask(question: string): Promise<string> {
    return (await this.#questions.line(toOneLine(question), this.#signal)).trim();
  }

  askHidden(question: string): Promise<string> {
    return this.#questions.hidden(question, this.#signal);
  }

  agrees(question: string, proposed = true): Promise<boolean> {
    const at = { questions: this.#questions, signal: this.#signal };
    return askYesOrNo(at, toOneLine(question), proposed ? 'yes' : 'no');
  }

  /**
   * Entering `-` clears the value.
   * @param problemOf returns an error message to prompt again, or null to accept the answer
   */
  async askValue(label: string, proposed: string, problemOf: (text: string) => string | null): Promise<string> {
    for (;;) {
      const typed = await this.ask(proposed === '' ? `${label}: ` : `${label} [${proposed}]: `);
      const answer = typed === '' ? proposed : typed === '-' ? '' : typed;
      const problem = problemOf(answer);
      if (problem === null) return answer;
      this.say(problem);
    }
  }
}
