/** A backup that predates a check may lack the table or canary that the check queries, and still be valid. */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { RestoredQuery } from '../contents/count-tables.ts';
import { isNoSuchObject } from '../core/without-values.ts';
import { QueryFailed, NoSuchFile } from '../core/restored.ts';

/**
 * Matches a count of a folder, a collection or a single value. An SQL table that exists but is empty is always a fault.
 */
const COUNTS_PRESENCE = /^count |\bWHERE\s+(?:[\w.]|"[^"]*"|`[^`]*`)+\s*=\s*(?:'(?:[^']|'')*'|\d+)[\s;]*$/iu;

export async function isSubjectAbsent({ query, number, stdout }: QueryAssertion, ask: RestoredQuery): Promise<boolean> {
  try {
    const answer = await ask(query);
    if (query.startsWith('read ')) return !answer.includes(stdout?.contains ?? '');
    if (answer === '') return COUNTS_PRESENCE.test(query) && stdout?.equals !== '';
    return answer === '0' && (number?.min ?? number?.equals ?? 0) > 0 && COUNTS_PRESENCE.test(query);
  } catch (thrown) {
    if (thrown instanceof QueryFailed) return thrown instanceof NoSuchFile || isNoSuchObject(thrown);
    throw thrown;
  }
}
