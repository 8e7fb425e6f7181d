/** Marks the recorded results that a wrong clock affects, now or when they were recorded. No side effects. */
import { isVerified } from '../../../contract/nightly.ts';
import type { CheckResult, Evidence } from '../../../contract/readiness.ts';
import { MAX_CLOCK_SKEW_MS } from '../../../contract/wrong-clock.ts';
import type { ClockStatus } from '../../audit-log/journal/judge-clock.ts';

export const isBlamedOnClock = (evidence: Evidence): boolean => 'clock_offset_ms' in evidence;

/** @param seq The audit log entry of the result. */
export function withClockStatus(
  check: CheckResult,
  seq: number,
  { wrong, corrected }: ClockStatus,
  now: number,
): CheckResult {
  const { checked_at: at, expires_at: expires, expired, outcome, evidence } = check;
  if (at === null || expires === null || outcome === 'overridden') return check;
  const isBlamed = isBlamedOnClock(evidence);
  if (wrong !== null) {
    const isValid = Date.parse(expires) > now - wrong.offsetMs;
    const depends = expired ? isValid && isVerified(outcome) : isBlamed;
    return depends ? { ...check, depends_on_clock: true, remedy: null } : check;
  }
  const wasWrong =
    corrected.some(({ since, before }) => seq >= since && seq < before) || Date.parse(at) > now + MAX_CLOCK_SKEW_MS;
  const isOtherFailure = outcome === 'fail' && evidence['fault'] !== 'too-old';
  if (!isBlamed && (!wasWrong || !expired || isOtherFailure)) return check;
  return {
    ...check,
    outcome: 'unknown',
    depends_on_clock: true,
    summary: "The last result was recorded while this laptop's clock was in doubt. Run the checks again.",
    remedy: null,
  };
}
