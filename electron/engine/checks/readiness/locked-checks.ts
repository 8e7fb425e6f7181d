/** A locked credential store says nothing about a system, so a check that it stopped keeps its last result. */
import { factsOf } from '../../../contract/backup-facts.ts';
import type { CheckResult, ProbeResult, ReadinessReport } from '../../../contract/readiness.ts';
import { readinessStateOf, severityOf } from './build-readiness-report.ts';

export type CheckAttempt = ProbeResult & Pick<CheckResult, 'id'>;

/** Returns the sentence about the lock, if one has stopped the check. */
export const lockOf = ({ evidence }: Pick<CheckResult, 'evidence'>): string | undefined => factsOf(evidence).store_lock;

/**
 * Tells the caller which checks did not run, although the audit log keeps their last results. A known failure stays.
 * @param attempts Those that no lock has stopped are ignored.
 */
export function withLockedChecks(
  report: ReadinessReport,
  attempts: readonly Pick<CheckResult, 'id' | 'summary' | 'evidence'>[],
): ReadinessReport {
  const stopped = attempts.filter((attempt) => lockOf(attempt) !== undefined);
  if (stopped.length === 0) return report;
  const checks = report.checks.map((check): CheckResult => {
    const attempt = stopped.find(({ id }) => id === check.id);
    if (attempt === undefined || check.outcome === 'overridden') return check;
    const { summary, evidence } = attempt;
    if (check.outcome === 'fail')
      return { ...check, evidence: { ...check.evidence, store_lock: lockOf(attempt) ?? '' } };
    const severity = severityOf(check, 'unknown');
    return { ...check, outcome: 'unknown', severity, summary, evidence, remedy: null, duration_ms: null };
  });
  return { ...report, checks, state: report.state === 'NOT_READY' ? report.state : readinessStateOf(checks) };
}
