/** Asking the person at the terminal for a secret. Questions go to stderr, so that stdout stays the answer's. */
import { EngineError } from '../contract/errors.ts';
import { QuestionCancelled, Questions } from './run-in-terminal/questions.ts';
import type { ProcessContext } from './terminal.ts';

/** Asks one line without showing what is typed. @throws EngineError `waiting` at Ctrl-C and Ctrl-D */
export async function askHidden(io: ProcessContext, question: string): Promise<string> {
  try {
    return await new Questions(io).hidden(question);
  } catch (thrown) {
    if (!(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('waiting', 'You left the question without an answer.', {
      hint: 'To answer it, run the command again.',
    });
  }
}
