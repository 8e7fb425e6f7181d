/** Matches runbook regular expressions: ECMAScript syntax, flags `mu`, unanchored, with a limit on CPU time. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { errorMessage } from '../../../contract/error-message.ts';
import { runWithTimeLimit } from './within-limit.ts';

/** `groups[0]` is the entire match. */
export type PatternResult =
  | { kind: 'match'; groups: (string | null)[]; index: number }
  | { kind: 'none' }
  | { kind: 'timeout' }
  | { kind: 'invalid'; message: string };

export async function matchPattern(pattern: string, text: string): Promise<PatternResult> {
  // Matching blocks this thread, so a series of slow patterns must leave room for other work.
  await nextTurn();
  try {
    const expression = new RegExp(pattern, 'mu');
    const found = runWithTimeLimit(() => expression.exec(text));
    if (!found.done) return { kind: 'timeout' };
    if (found.value === null) return { kind: 'none' };
    const groups = Array.from(found.value, (group: string | undefined) => group ?? null);
    return { kind: 'match', groups, index: found.value.index };
  } catch (error) {
    return { kind: 'invalid', message: errorMessage(error) };
  }
}
