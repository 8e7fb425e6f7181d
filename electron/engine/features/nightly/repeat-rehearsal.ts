/** Decides whether the nightly run rehearses a snapshot again. No side effects. */
import { DAY_MS } from '../../../contract/wording.ts';
import { isCurrent } from '../status/judge-rehearsals.ts';
import { type Attempt, isFullyCompared } from '../status/rehearsals.ts';

/** A rehearsal is repeated before it expires, because the laptop may miss some nights. */
const RENEW_EARLY_MS = 7 * DAY_MS;
/** A system that has passed its health check may have a part that can never be compared. */
const COMPARE_AGAIN_MS = 7 * DAY_MS;

/** Each new backup may have fixed a failure or a difference, so those are rehearsed every night. */
export function needsRepeating(last: Attempt, now: number, hasBaseline: () => boolean): boolean {
  const { result, coverage, at } = last;
  if (result !== 'passed' && result !== 'unconfirmed') return true;
  if (!isCurrent(last, now) || !isCurrent(last, now + RENEW_EARLY_MS)) return true;
  if (isFullyCompared(coverage) || !hasBaseline()) return false;
  if (result === 'unconfirmed' || coverage.comparison?.has_baseline !== true) return true;
  return now - Date.parse(at) > COMPARE_AGAIN_MS;
}
