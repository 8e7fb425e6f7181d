import { EngineError } from '../contract/errors.ts';

/** Thrown if the user cancels a prompt or the answer is no longer needed. */
export class QuestionCancelled extends Error {
  override readonly name = 'QuestionCancelled';
}

/** Turns a cancelled prompt into EngineError `waiting`, so it is not reported as a bug. Other errors are unchanged. */
export function asEngineError(thrown: unknown): unknown {
  return thrown instanceof QuestionCancelled
    ? new EngineError('waiting', 'The prompt was cancelled.', {
        reason: 'prompt-cancelled',
        hint: 'Run the command again to continue.',
      })
    : thrown;
}
