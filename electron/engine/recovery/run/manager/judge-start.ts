/** Evaluates a run before it starts. For a live run, readiness reflects the restore points that it would use. */
import { warnOfSuspectSlot } from '../../../../contract/restore-points.ts';
import { isFailedBackup } from '../../../../contract/failed-backup.ts';
import type { ReadinessReport, CheckResult } from '../../../../contract/readiness.ts';
import type { StartOutlook } from '../../../../contract/run-methods.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { ReadinessState } from '../../../../contract/vocabulary.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { checksNamed } from '../../../checks/readiness/plan-checks.ts';
import { judgeByRestorePoints, pinnedValues } from '../../point-selection/chosen-restore-points.ts';
import type { RunToRestore } from '../../point-selection/restore-point-uses.ts';
import type { RestorePointListings, RestorePointOffer } from '../../point-selection/offer-restore-points.ts';
import { findLaptopShortage, type RecoverySizes } from '../../../rebuild/restored-sizes.ts';
import { freeBytes } from '../../../base/files/file-access.ts';
import { factsOf } from '../../../../contract/backup-facts.ts';
import { readinessStateOf } from '../../../checks/readiness/build-readiness-report.ts';
import { SAME_TIME_MS } from '../../point-selection/test-results.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import {
  createRunSnapshot,
  type FreezeContext,
  freezeRunbook,
  paramsOfScope,
  type StartContext,
  type StartRequest,
} from './start.ts';
import { allSpecs, canIsolateRehearsal } from './sandbox-resources.ts';
import { sizesOfRun } from './run-sizes.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { isOnlyPlan } from '../../../../contract/plan-only.ts';

export interface StartJudgement {
  state: ReadinessState;
  report: ReadinessReport | undefined;
  offers: RestorePointOffer[];
  sizes: RecoverySizes;
  /** Set if this laptop lacks the disk space for a live run. */
  shortage: string | null;
  /** See `StartOutlook.is_untested`. */
  isUntested: boolean;
  /** The runbook is only a plan, and has no check that could speak against the start. */
  isUncheckedPlan: boolean;
  /** The supplied parameters plus the resolved restore points. */
  params: Record<string, string>;
}

export async function judgeStart(
  deps: RunManagerDeps,
  sources: StartContext,
  runbook: Runbook,
  { mode, params }: StartRequest,
  listings?: RestorePointListings,
): Promise<StartJudgement> {
  const own = paramsOfScope(params, '');
  const offers =
    mode === 'live'
      ? ((await deps.offerRestorePoints?.(snapshotAvailableRunbooks(sources, runbook, params), { listings })) ?? [])
      : [];
  // A backup check always examines the latest restore point, regardless of the selection.
  const isCopy = (name: string): boolean => offers.some((offer) => offer.name === name && offer.chosen !== null);
  const checkedWith = Object.fromEntries(Object.entries(own).filter(([name]) => !isCopy(name)));
  const checked = deps.checked?.(runbook, checkedWith);
  const plan = offers.some(({ checks }) => checks.some((id) => id.includes('/')))
    ? deps.planChecks?.(runbook, checkedWith)
    : undefined;
  const idOf = (check: string) => (plan === undefined ? check : checksNamed(plan, check)[0]?.id);
  const report =
    checked === undefined ? undefined : waiveClock(judgeByRestorePoints(checked, offers, idOf), checked, offers);
  const sizes = sizesOfRun(deps, runbook, offers);
  const shortage = mode === 'live' && sizes.laptop > 0 ? findLaptopShortage(sizes, freeBytes(deps.dataDir)) : null;
  const isSelfVerifying = runbook.system !== undefined && (offers.length > 0 || isRebuild(runbook));
  return {
    state: shortage === null ? (report?.state ?? deps.readiness(runbook, own)) : 'NOT_READY',
    sizes,
    shortage,
    isUntested: mode === 'live' && shortage === null && isSelfVerifying && isOnlyUntested(report, checked, offers),
    isUncheckedPlan: shortage === null && isUncheckedPlan(runbook, report),
    report,
    offers,
    params: { ...params, ...pinnedValues(offers) },
  };
}

/** A step stops by itself at a missing program, so it does not matter if nobody has looked for the programs yet. */
function isUncheckedPlan({ system }: Runbook, report: ReadinessReport | undefined): boolean {
  if (report?.state !== 'NEEDS_VERIFICATION' || !isOnlyPlan(system, report.checks)) return false;
  return report.checks
    .filter(({ severity }) => severity === 'blocker')
    .every(({ kind, outcome, checked_at }) => kind === 'tool' && (checked_at === null || outcome === 'pass'));
}

/** Returns the first thing that keeps the run from being ready, or null. */
export function describeDoubt({ report, offers }: Pick<StartJudgement, 'report' | 'offers'>): string | null {
  const [suspect] = offers.flatMap((offer) => warnOfSuspectSlot(offer) ?? []);
  const check =
    report?.checks.find(
      ({ severity, outcome, expired }) =>
        severity === 'blocker' && (outcome === 'fail' || outcome === 'unknown' || expired),
    ) ?? report?.checks.find(isFailedBackup);
  if (suspect !== undefined || check === undefined) return suspect ?? null;
  if (check.expired) return `“${check.title}” has expired.`;
  return `“${check.title}” ${check.outcome === 'fail' ? 'failed' : 'has no result'}: ${check.summary}`;
}

/** Returns undefined if running checks cannot help, or only a person can confirm those that have no result. */
export function findUnchecked(report: ReadinessReport | undefined): StartOutlook['unchecked'] {
  if (report?.state !== 'NEEDS_VERIFICATION') return undefined;
  const checks = report.checks
    .filter(({ severity, kind, checked_at }) => severity === 'blocker' && kind !== 'attest' && checked_at === null)
    .map(({ id }) => id);
  return checks.length === 0 ? undefined : { checks, params: report.params ?? {} };
}

/** A run stops by itself at a bad backup or snapshot, or a missing key or program. An author's own check may guard more. */
const ESTABLISHED_IN_RUN: ReadonlySet<CheckResult['kind']> = new Set([
  'backup',
  'snapshot',
  'tool',
  'escrow',
  'known-answer',
]);

/**
 * Returns true if results are missing or have expired, as on a laptop that was switched off, and nothing that is known
 * speaks against the start.
 * @param recorded The report before it was adjusted to the selected restore points.
 */
function isOnlyUntested(
  report: ReadinessReport | undefined,
  recorded: ReadinessReport | undefined,
  offers: RestorePointOffer[],
): boolean {
  if (report?.state !== 'NEEDS_VERIFICATION' || !offers.every(isUndoubted)) return false;
  const lacksResult = (check: CheckResult): boolean => {
    if (check.outcome !== 'unknown') return check.expired && (check.outcome === 'pass' || check.outcome === 'warn');
    const isAboutOtherBackup = recorded?.checks.includes(check) === false;
    return check.checked_at === null || isAboutOtherBackup;
  };
  const missing = report.checks.filter((check) => ESTABLISHED_IN_RUN.has(check.kind) && lacksResult(check));
  const checks = report.checks.filter((check) => !missing.includes(check));
  return (
    missing.some(({ severity }) => severity === 'blocker') &&
    describeDoubt({ report: { ...report, checks }, offers }) === null
  );
}

function isUndoubted({ obstacle, chosen, mark, isVerifiedInRun }: RestorePointOffer): boolean {
  if (obstacle !== null || chosen === null) return false;
  if (chosen.standing === 'proven') return true;
  return isVerifiedInRun && chosen.standing !== 'failed' && mark?.isDoubted !== true;
}

/** Tolerates a missing called runbook. Readiness reports it, and starting the run fails. */
export function snapshotAvailableRunbooks(
  sources: FreezeContext,
  runbook: Runbook,
  given: StartRequest['params'],
): RunToRestore {
  const options = { mode: 'live', runDir: '', given } as const;
  return (
    attempt(() => createRunSnapshot(sources, runbook, options, {})) ?? {
      root: freezeRunbook(sources, runbook, { ...options, given: paramsOfScope(given, '') }),
      calls: {},
    }
  );
}

/** Returns true if a rehearsal would start a database server that this laptop cannot isolate. */
export function startsUnisolatedServer(
  { processEnv, dataDir }: RunManagerDeps,
  sources: StartContext,
  runbook: Runbook,
  { mode, params }: StartRequest,
): boolean {
  if (mode !== 'rehearsal' || canIsolateRehearsal(processEnv, dataDir)) return false;
  const snapshot = attempt(() => createRunSnapshot(sources, runbook, { mode, runDir: '', given: params }, {}));
  return (
    snapshot !== null && Object.values(allSpecs(snapshot)).some(({ kind }) => kind === 'postgres' || kind === 'mariadb')
  );
}

/**
 * A wrong clock must not block a recovery, so a check that only the clock keeps from passing counts as a warning.
 * @param report The report for the selected restore points.
 * @param recorded The same report before it was adjusted to them.
 */
function waiveClock(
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
