/** A wrong clock must not block a recovery, so a check that only the clock keeps from passing counts as a warning. */
import { factsOf } from '../../../../contract/backup-facts.ts';
import { warnOfSuspectSlot } from '../../../../contract/copies.ts';
import type { CheckResult, ReadinessReport } from '../../../../contract/readiness.ts';
import { readinessStateOf } from '../../../checks/readiness/build-readiness-report.ts';
import type { RestorePointOffer } from '../../point-selection/offer-restore-points.ts';
import { SAME_TIME_MS } from '../../point-selection/proof-marks.ts';

/**
 * @param report The report for the selected restore points.
 * @param recorded The same report before it was adjusted to them.
 */
export function waiveClock(
  report: ReadinessReport,
  recorded: ReadinessReport,
  offers: readonly RestorePointOffer[],
): ReadinessReport {
  const { wrong_clock: warning, state } = report;
  if (warning === undefined || state !== 'NEEDS_VERIFICATION') return report;
  if (offers.some((offer) => warnOfSuspectSlot(offer) !== undefined)) return report;
  const checks = report.checks.map((check): CheckResult => {
    const own = recorded.checks.find(({ id }) => id === check.id);
    if (own?.depends_on_clock !== true || check.outcome === 'fail') return check;
    if (check.outcome !== 'unknown')
      return { ...check, outcome: 'warn', expired: false, summary: `${check.summary} ${warning}` };
    const isAboutSelection = check === own || offers.some((offer) => hasTested(own, offer));
    return isAboutSelection && own.outcome === 'unknown' ? { ...own, outcome: 'warn' } : check;
  });
  return { ...report, checks, state: readinessStateOf(checks) };
}

/** A file's change time cannot be compared with the time of the test, so the backup is identified by its own date. */
function hasTested({ evidence }: CheckResult, { chosen, obstacle }: RestorePointOffer): boolean {
  const { path, made_at: madeAt = '', changes } = factsOf(evidence);
  if (chosen === null || obstacle !== null || changes !== undefined) return false;
  return chosen.source === path && Math.abs(Date.parse(chosen.made_at) - Date.parse(madeAt)) < SAME_TIME_MS;
}
