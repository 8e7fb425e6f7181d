/**
 * Decides how much of a query result can be shown. This depends on the query, not the value: a salary looks like a
 * count, and a birthday like an age.
 */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import { parseStoredTime } from '../../base/assertion/stored-time.ts';
import type { BackupFault } from '../../../contract/readiness.ts';
import { isNoSuchObject } from '../../backups/core/without-values.ts';
import type { QueryFailed } from '../../backups/core/restored.ts';

/** Matches file and document counts, and SQL that selects only a single count. */
const COUNT_QUERY =
  /^\s*(?:(?:count|size)\s|select\s+count\s*\((?:[^()]|\([^()]*\))*\)(?:::\w+)?(?:\s+as\s+\w+)?\s+from\b(?!.*(?:\bunion\b|;\s*\S)))/isu;

export function describeAnswer({ query, max_age: maxAge }: QueryAssertion, answer: string, ok: boolean): string {
  if (answer === '' || answer === '\\N') return 'nothing';
  const isCount = COUNT_QUERY.test(query) && /^\d+$/u.test(answer);
  const isAge = (maxAge !== undefined || /^\s*newest\s/u.test(query)) && parseStoredTime(answer) !== null;
  if (isCount || isAge) return answer;
  return ok ? 'the expected value' : 'a different value';
}

/** Classifies an unexpected result. Returns `empty` if there are no rows or the queried table does not exist. */
export function faultOfAnswer(answer: string | QueryFailed): BackupFault {
  const isNothing = typeof answer === 'string' ? ['', '0', '\\N'].includes(answer) : isNoSuchObject(answer);
  return isNothing ? 'empty' : 'wrong-content';
}
