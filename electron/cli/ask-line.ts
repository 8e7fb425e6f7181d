/** A question of a command that is not a run. */
import { EngineError } from '../contract/errors.ts';
import { QuestionCancelled, Questions } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';

/** @returns without blanks at its ends @throws EngineError `waiting` at Ctrl-C and Ctrl-D */
export async function askLine({ io }: Pick<Session, 'io'>, question: string): Promise<string> {
  try {
    return (await new Questions(io).line(question)).trim();
  } catch (thrown) {
    if (!(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('waiting', 'You left the question without an answer.', {
      hint: 'To see where things stand, run: blackstart escrow status',
    });
  }
}

/** Says what was wrong with an answer, and asks again. */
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
