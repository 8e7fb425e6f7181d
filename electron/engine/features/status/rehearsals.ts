/** Finds the rehearsals and recoveries that show whether a system starts from its prerequisites. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import {
  hasFailedComparison,
  hasProcedure,
  isComplete,
  type RecoveryTime,
  recoveryTimeOf,
  type RunCoverage,
} from '../../../contract/recovery-time.ts';
import { isMeasuredRecovery, type RunSummary } from '../../../contract/run/summary.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Acceptances } from '../../findings/acceptances.ts';
import type { NightlyRehearsal } from '../../rebuild/nightly-rehearsals.ts';
import { hasOpenChecks, judgeChecks } from '../../../contract/health-results.ts';

export interface Attempt {
  at: string;
  /**
   * - `different`: the comparison found a difference that nobody has accepted.
   * - `partial`: it found none, but not every step ran.
   * - `unconfirmed`: every step ran, but neither the comparison nor a health check has shown that the data is there.
   * - `unchecked`: every step ran, but a health check has no result.
   * - `outdated`: no runbook has that procedure any more.
   */
  result: 'passed' | 'different' | 'partial' | 'unconfirmed' | 'unchecked' | 'outdated' | 'failed';
  coverage: RunCoverage;
  time: RecoveryTime | null;
}

/**
 * Returns the attempts, latest first.
 * @param hasSnapshots If true, only a rebuild counts, because a restore in place does not use the snapshot.
 * @param runbooks The system's valid runbooks.
 * @param settled The live rebuilds whose differences a person has fixed. That neither stands against a recovery nor shows one.
 */
export function listAttempts(
  runs: readonly RunSummary[],
  nightly: readonly NightlyRehearsal[],
  hasSnapshots: boolean,
  runbooks: readonly Pick<Runbook, 'system'>[],
  acceptances: Acceptances = new Map(),
  settled: readonly string[] = [],
): Attempt[] {
  const ofRuns = runs.flatMap((run) => {
    const { coverage, mode, state, left_behind: leftBehind } = run;
    if (coverage === undefined) return [];
    // A live rebuild carries its failed check as a finding of the new site, which a person can accept.
    const hasCheckFailed = judgeChecks(coverage.health) === 'failed' && !(mode === 'live' && coverage.is_rebuild);
    if (hasSnapshots && !coverage.is_rebuild && !hasCheckFailed) return [];
    // A live rebuild can fail because of its target. Only a rebuild selects a snapshot.
    const hasRebuildFailed = coverage.failed_step !== null && coverage.snapshot !== null;
    const hasFailed = hasCheckFailed || (mode === 'rehearsal' && hasRebuildFailed);
    // A difference is judged again below, because it can be accepted later.
    const lacksData = run.flaws?.includes('incomplete') === true && !hasFailedComparison(coverage);
    const hasEnded = state === 'succeeded' && leftBehind === undefined && !lacksData;
    const at = run.finished_at ?? run.declared_at ?? '';
    const attempts = toAttempt({ at, coverage, time: recoveryTimeOf(run), hasFailed, hasEnded }, acceptances);
    return attempts.filter(({ result }) => result !== 'different' || !settled.includes(run.id));
  });
  const ofNights = nightly.flatMap(({ at, outcome, coverage, seconds }) => {
    // A rehearsal that only failed because of a difference counts as soon as that is accepted.
    const hasFailed = outcome === 'fail' && (coverage.failed_step !== null || !hasFailedComparison(coverage));
    const time = { ...coverage, seconds, rto_s: null };
    return toAttempt({ at, coverage, time, hasFailed, hasEnded: true }, acceptances);
  });
  const isOutdated = ({ result, coverage }: Attempt): boolean =>
    result !== 'failed' && coverage.procedure !== undefined && !runbooks.some((one) => hasProcedure(one, coverage));
  return [...ofRuns, ...ofNights]
    .map((one): Attempt => (isOutdated(one) ? { ...one, result: 'outdated' } : one))
    .toSorted((a, b) => compareCodeUnits(b.at, a.at));
}

/** Returns the ids of the differences that nobody has accepted. */
export function listOpenDifferences({ comparison }: RunCoverage, acceptances: Acceptances): string[] {
  return [...(comparison?.not_ready ?? []), ...(comparison?.at_risk ?? [])].filter((id) => !acceptances.has(id));
}

export const isFullyCompared = ({ comparison }: RunCoverage): boolean => comparison?.uncompared.length === 0;

/** A difference can be accepted, or its acceptance withdrawn, after the run. */
function judgeAgain<T extends RunCoverage>(coverage: T, acceptances: Acceptances): T {
  const { comparison } = coverage;
  if (comparison === undefined) return coverage;
  const has_failed = comparison.not_ready.some((id) => !acceptances.has(id));
  return { ...coverage, comparison: { ...comparison, has_failed } };
}

interface RecordedAttempt extends Omit<Attempt, 'result'> {
  hasFailed: boolean;
  hasEnded: boolean;
}

function toAttempt(recorded: RecordedAttempt, acceptances: Acceptances): Attempt[] {
  const { at, hasFailed, hasEnded } = recorded;
  const coverage = judgeAgain(recorded.coverage, acceptances);
  if (hasFailed) return [{ at, coverage, result: 'failed', time: null }];
  const hasRunInFull = hasEnded && isComplete(coverage) && coverage.untested_steps === 0;
  const time = hasRunInFull && recorded.time !== null ? judgeAgain(recorded.time, acceptances) : null;
  if (listOpenDifferences(coverage, acceptances).length > 0) return [{ at, coverage, time, result: 'different' }];
  if (!hasRunInFull) return coverage.comparison === undefined ? [] : [{ at, coverage, time, result: 'partial' }];
  if (hasOpenChecks(coverage.health)) return [{ at, coverage, time, result: 'unchecked' }];
  const isConfirmed = coverage.is_content_verified || isFullyCompared(coverage);
  return [{ at, coverage, time, result: isConfirmed ? 'passed' : 'unconfirmed' }];
}

/** The time of a complete rebuild takes precedence over a later run that only restored the data. */
export function chooseRecoveryTime(
  runs: readonly RunSummary[],
  rebuilds: readonly Attempt[],
  ofKit: RecoveryTime | null = null,
): RecoveryTime | null {
  const latest = runs.find(isMeasuredRecovery);
  return rebuilds.find(({ time }) => time !== null)?.time ?? (latest === undefined ? ofKit : recoveryTimeOf(latest));
}
