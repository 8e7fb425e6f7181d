/** An incomplete backup is better than none, so a difference from production never keeps a run from starting. */
import { ComparedEvidence } from '../../../contract/backup-comparison.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import { blocksRecovery } from '../../audit-log/service-status/dependencies.ts';
import { readinessStateOf } from './build-readiness-report.ts';
import { NO_DATA_FOUND } from '../../../contract/prerequisites.ts';

/** A check that fails only because of differences, or that found no data, keeps its result but is no longer a blocker. */
export function waiveDifferences(report: ReadinessReport): ReadinessReport {
  const waived = report.checks.filter((check) => failsOnlyByDifferences(check) || onlyFoundNoData(check));
  if (waived.length === 0) return report;
  const checks = report.checks.map((check): CheckResult =>
    waived.includes(check) ? { ...check, severity: 'warning' } : check,
  );
  const isBlocked = report.missing_runbooks !== undefined || report.dependencies.some(blocksRecovery);
  return { ...report, checks, state: isBlocked ? 'NOT_READY' : readinessStateOf(checks) };
}

function failsOnlyByDifferences({ outcome, evidence }: CheckResult): boolean {
  if (outcome !== 'fail') return false;
  const otherwise = ComparedEvidence.safeParse(evidence).data?.without_differences;
  return otherwise !== undefined && otherwise.outcome !== 'fail';
}

function onlyFoundNoData({ evidence: { open_reasons: reasons } }: CheckResult): boolean {
  if (!Array.isArray(reasons) || !reasons.includes(NO_DATA_FOUND)) return false;
  return reasons.every((reason) => reason === NO_DATA_FOUND || reason === 'warn');
}
