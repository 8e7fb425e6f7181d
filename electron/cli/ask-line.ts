/** Terminal input helpers for commands that ask questions outside a run. */
import { EngineError } from '../contract/errors.ts';
import { QuestionCancelled } from './question-cancelled.ts';
import { Questions } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';

/**
 * Prompts for one line and returns it trimmed.
 * @throws EngineError `waiting` on Ctrl-C or Ctrl-D
 */
export async function askLine({ io }: Pick<Session, 'io'>, question: string): Promise<string> {
  try {
    return (await new Questions(io).line(question)).trim();
  } catch (thrown) {
    if (!(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('waiting', 'The prompt was cancelled.', {
      hint: 'To see the current state, run: blackstart keys status',
    });
  }
}

/** Repeats the prompt until the answer is valid, printing the error after each attempt. */
export async function untilAccepted<T>({ terminal }: Session, ask: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await ask();
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || !['usage', 'not-found', 'refused', 'bad'].includes(thrown.code))
        throw thrown;
      terminal.progress(thrown.message, ...(thrown.hint === undefined ? [] : [`  ${thrown.hint}`]));
    }
  }
}
