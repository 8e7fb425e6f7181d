/** Combines the check results of a system's runbooks. No side effects. */
import { isFailedBackup } from '../../../contract/failed-backup.ts';
import type { UnavailableDependency } from '../../../contract/service-status.ts';
import type { PrerequisiteState } from '../../../contract/prerequisites.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { ReadinessState } from '../../../contract/vocabulary.ts';
import { pluralize, toSentence } from '../../../contract/wording.ts';
import { describeMissingRunbook } from '../../checks/readiness/build-readiness-report.ts';
import { blocksRecovery } from '../../audit-log/service-status/dependencies.ts';
import { isOnCluster } from '../../../contract/system.ts';

/** A restore in place inherits the snapshot checks, but only those of the rebuild count. */
export function withoutRepeatedChecks(
  report: ReadinessReport,
  runbook: Runbook,
  all: readonly Runbook[],
): ReadinessReport {
  if (isRebuild(runbook) || !all.some(isRebuild)) return report;
  const checks = report.checks.filter(({ kind }) => kind !== 'snapshot');
  if (!all.some(({ system }) => isOnCluster(system?.definition.snapshot))) return { ...report, checks };
  // A template gives a namespace runbooks that require no check, such as a manual failover. They can never be verified.
  const isIdle = report.state === 'NEEDS_VERIFICATION' && !checks.some(({ severity }) => severity === 'blocker');
  return { ...report, checks, state: isIdle ? 'READY' : report.state };
}

/** The combined result of the checks that a system's runbooks require, including those outside the five prerequisites. */
export interface RequiredChecks {
  /** `warning` means that a check was overridden. */
  state: Exclude<PrerequisiteState, 'not-needed'>;
  summary: string;
}

const WORST_FIRST: readonly ReadinessState[] = ['NOT_READY', 'NEEDS_VERIFICATION', 'READY_WITH_OVERRIDES', 'READY'];

export const STATE_OF_READINESS: Readonly<Record<ReadinessState, RequiredChecks['state']>> = {
  NOT_READY: 'failed',
  NEEDS_VERIFICATION: 'not-checked',
  READY_WITH_OVERRIDES: 'warning',
  READY: 'ok',
};

export function compareWorstFirst(a: ReadinessReport, b: ReadinessReport): number {
  return WORST_FIRST.indexOf(a.state) - WORST_FIRST.indexOf(b.state);
}

/** @param reports Worst first. */
export function judgeRequiredChecks(reports: readonly ReadinessReport[]): RequiredChecks {
  const [worst] = reports;
  if (worst === undefined) return { state: 'not-checked', summary: 'The runbook has errors.' };
  return { state: STATE_OF_READINESS[worst.state], summary: summariseChecks(reports) };
}

/** Summarises all of a system's runbooks in one sentence. The worst problem takes precedence. */
function summariseChecks(reports: readonly ReadinessReport[]): string {
  const checks = distinctChecks(reports);
  const blockers = checks.filter(({ severity }) => severity === 'blocker');
  const failed = blockers.find(({ outcome, expired }) => outcome === 'fail' && !expired) ?? checks.find(isFailedBackup);
  const [missing] = reports.flatMap(({ missing_runbooks: ids = [] }) => ids);
  if (missing !== undefined) return describeMissingRunbook(missing);
  const blocked = reports.flatMap(({ dependencies }) => dependencies).find(blocksRecovery);
  if (blocked !== undefined) return describeBlockingDependency(blocked);
  if (failed !== undefined) return toSentence(`${failed.title}: ${failed.summary}`);
  if (blockers.length === 0)
    return 'No required check verifies that a recovery would work. Add one (severity: blocker) to the runbook.';
  const never = blockers.filter(({ checked_at }) => checked_at === null);
  if (never.length === blockers.length)
    return blockers.length === 1
      ? 'The required check has not run yet.'
      : `None of the ${blockers.length} required checks has run yet.`;
  const unproven = blockers.filter(({ outcome, expired }) => outcome === 'unknown' || expired);
  if (unproven.length > 0)
    return `${pluralize(unproven.length, 'check needs', 'checks need')} to run, starting with “${unproven[0]?.title ?? ''}”.`;
  const overridden = checks.find(({ outcome }) => outcome === 'overridden');
  if (overridden !== undefined)
    return `“${overridden.title}” was overridden by ${overridden.override?.by ?? 'an unknown user'}.`;
  if (checks.some(({ outcome }) => outcome === 'fail' || outcome === 'unknown')) return 'All required checks passed.';
  return checks.length === 1 ? 'The check passed.' : `All ${checks.length} checks passed.`;
}

/** Counts a called runbook's check once, unless the call's parameters produce a different result. */
export function distinctChecks(reports: readonly ReadinessReport[]): CheckResult[] {
  const keyOf = (runbook: string, { id, outcome, checked_at }: CheckResult): string =>
    [runbook, id.split('/').at(-1), outcome, checked_at].join(' ');
  const own = new Set(
    reports.flatMap(({ runbook, checks }) =>
      checks.flatMap((one) => (one.runbook === undefined ? keyOf(runbook.id, one) : [])),
    ),
  );
  return reports.flatMap(({ checks }) =>
    checks.filter((one) => one.runbook === undefined || !own.has(keyOf(one.runbook, one))),
  );
}

function describeBlockingDependency({ on, because, dependents }: UnavailableDependency): string {
  const stuck = dependents.filter(({ vital, otherwise }) => vital && otherwise === null);
  return `${on} ${because === 'marked' ? 'is marked as down' : 'is assumed to be down'}, and “${stuck[0]?.title ?? ''}”${stuck.length > 1 ? ` and ${pluralize(stuck.length - 1, 'other', 'others')} depend` : ' depends'} on it.`;
}
