/** Derives a runbook's readiness state from its check results and their age. No side effects. */
import { listUnsafeRehearsals } from '../../runbooks/format/drafts/unsafe-rehearsals.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import type { CheckBlock, ProbeOf } from '../../../contract/check.ts';
import type { CheckResult, ProbeResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { UnavailableDependency } from '../../../contract/service-status.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import type { ReadinessState } from '../../../contract/vocabulary.ts';
import { findDownDependencies, blocksRecovery } from '../../audit-log/service-status/dependencies.ts';
import type { CheckScope } from './check-scopes.ts';
import type { CheckPlan, PlannedCheck } from './plan-checks.ts';
import { findRecorded, type RecordedChecks } from './recorded-checks.ts';
import { isNotTheBackupsFault } from '../../backups/core/outcome.ts';
import { findAlarm } from '../../../contract/comparison.ts';
import { isFailedBackup } from '../../../contract/failed-backup.ts';
import { type ClockStatus, RIGHT_CLOCK } from '../../audit-log/journal/judge-clock.ts';
import { withClockStatus } from './with-clock-status.ts';
import { warnOfClock } from '../../../contract/wrong-clock.ts';
import { withSandboxData } from './sandbox-restores.ts';
import { isOnlyPlan } from '../../../contract/plan-only.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { symptomRelevance } from './symptom-relevance.ts';

/** A result this far in the future was recorded with a different clock setting, so its age is unknown. */
const AHEAD_MS = 120_000;

/** Updates the result of a `snapshot` check with what is known now. Returns null if it no longer describes the system. */
export type ReviseResult = (probe: ProbeOf<'snapshot'>, result: ProbeResult, now: number) => ProbeResult | null;

/**
 * @param now Unix time in milliseconds.
 * @param down The services that are marked as down on this laptop.
 * @param more Warnings from outside the runbook, such as open action items.
 */
export function buildReadinessReport(
  plan: CheckPlan,
  recorded: RecordedChecks,
  now: number,
  down: readonly string[],
  more: readonly string[] = [],
  revise: ReviseResult = (_probe, result) => result,
  clock: ClockStatus = RIGHT_CLOCK,
): ReadinessReport {
  const { runbook, missing } = plan;
  const results = plan.checks.map((check) => ({
    scope: check.scope,
    result: failIfServiceDown(resultOf(check, recorded, now, revise, clock), check.block, down),
  }));
  const checks = results.map(({ scope, result }) => {
    const beside = results.filter((one) => one.scope === scope).map((one) => one.result);
    const completed = withSandboxData(result, beside, recorded.sandboxRestores);
    return asSeenByCaller(rankSuspects(completed, scope.runbook, beside), scope);
  });
  const dependencies = downDependenciesOf(plan, down);
  const isBlocked = missing.length > 0 || dependencies.some(blocksRecovery);
  const ofClock = clock.wrong === null ? null : warnOfClock(clock.wrong);
  return {
    runbook: { id: runbook.front.id, sha256: runbook.sha256 },
    state: isBlocked ? 'NOT_READY' : readinessStateOf(checks),
    checks,
    dependencies,
    ...(missing.length === 0 ? {} : { missing_runbooks: missing }),
    ...(ofClock === null ? {} : { wrong_clock: ofClock }),
    warnings: [
      ...(ofClock === null ? [] : [ofClock]),
      ...missing.map(describeMissingRunbook),
      ...warningsOf(plan, now),
      ...more,
    ],
  };
}

export function describeMissingRunbook(id: string): string {
  return `The called runbook ${id} is missing or has errors. A run cannot start without it.`;
}

function asSeenByCaller(result: CheckResult, { call, prefix, runbook }: CheckScope): CheckResult {
  if (call === null) return result;
  const title = `${call.step.title}: ${result.title}`;
  return { ...result, id: `${prefix}${result.id}`, runbook: runbook.front.id, title };
}

/** Lists each service once, with all of its dependents in this runbook and in the runbooks that it must call. */
function downDependenciesOf({ scopes }: CheckPlan, down: readonly string[]): UnavailableDependency[] {
  const merged = new Map<string, UnavailableDependency>();
  for (const { runbook, prefix } of scopes.filter(({ isNeeded }) => isNeeded))
    for (const found of findDownDependencies(runbook, down)) {
      const before = merged.get(found.on) ?? { ...found, dependents: [] };
      const dependents = found.dependents.map((one) => ({ ...one, id: `${prefix}${one.id}` }));
      merged.set(found.on, { ...before, dependents: [...before.dependents, ...dependents] });
    }
  return [...merged.values()];
}

/** An earlier result is not valid while the check's service is down. An override still applies. */
function failIfServiceDown(result: CheckResult, block: CheckBlock, marked: readonly string[]): CheckResult {
  const down = (block.needs_alive ?? []).filter((name) => marked.includes(name));
  if (down.length === 0 || result.override !== null) return result;
  return {
    ...result,
    outcome: 'fail',
    expired: false,
    summary: `Depends on ${down.join(' and ')} (marked as down).`,
    evidence: { ...result.evidence, dead: down, found_before: result.outcome },
  };
}

/**
 * Returns the first state that applies:
 * - NOT_READY if a blocker failed, every backup failed, or a backup shows signs of ransomware.
 * - NEEDS_VERIFICATION if a blocker is unknown, expired or has never run, or if there are no blockers.
 * - READY_WITH_OVERRIDES if any check is overridden.
 * - READY otherwise.
 */
export function readinessStateOf(
  checks: readonly Pick<CheckResult, 'severity' | 'outcome' | 'expired' | 'checked_at' | 'kind' | 'evidence'>[],
): ReadinessState {
  const failed = checks.filter(isFailedBackup);
  const isOnlyBackup = failed.length > 0 && failed.length === checks.filter(({ kind }) => kind === 'backup').length;
  if (isOnlyBackup || failed.some(({ evidence }) => findAlarm(evidence) !== undefined)) return 'NOT_READY';
  const blockers = checks.filter((check) => check.severity === 'blocker');
  if (blockers.some((check) => check.outcome === 'fail')) return 'NOT_READY';
  if (
    blockers.length === 0 ||
    blockers.some((check) => check.outcome === 'unknown' || check.expired || check.checked_at === null)
  )
    return 'NEEDS_VERIFICATION';
  return checks.some((check) => check.outcome === 'overridden') ? 'READY_WITH_OVERRIDES' : 'READY';
}

/** A clock that may be ahead must not end the validity of a result. */
const earliestTime = (now: number, { wrong }: ClockStatus): number => now - Math.max(0, wrong?.offsetMs ?? 0);

function resultOf(
  check: PlannedCheck,
  recorded: RecordedChecks,
  now: number,
  revise: ReviseResult,
  clock: ClockStatus,
): CheckResult {
  const { block } = check;
  const { result: last, override } = findRecorded(recorded, check);
  const revised = block.kind === 'snapshot' && last !== null ? revise(block, last, earliestTime(now, clock)) : last;
  const result = last && revised && { ...last, ...revised };
  const isOutdated = last !== null && result === null;
  const current: CheckResult = {
    id: block.id,
    title: block.title,
    kind: block.kind,
    severity: severityOf(block, result?.outcome),
    remedy: remedyOf(block, result),
    suspects: block.suspects ?? [],
    ...ageOf(override?.at ?? result?.at ?? null, block.expires, now),
    override,
    outcome: override === null ? (result?.outcome ?? 'unknown') : 'overridden',
    summary:
      result?.summary ??
      (isOutdated
        ? 'The last result is out of date. Run the checks again.'
        : 'Not checked yet for this version of the runbook.'),
    evidence: result?.evidence ?? {},
    duration_ms: result?.duration_ms ?? null,
  };
  return withClockStatus(current, last?.seq ?? 0, clock, now);
}

/** A check's own remedy assumes a bad backup. For a problem on this laptop, the summary already has the fix. */
function remedyOf(
  { kind, remedy }: CheckBlock,
  result: Pick<CheckResult, 'outcome' | 'evidence'> | null,
): string | null {
  if (result?.outcome === 'unknown' && isNotTheBackupsFault(kind, result.evidence)) return null;
  if (kind !== 'backup' || result === null || factsOf(result.evidence).fault !== 'wrong-key') return remedy ?? null;
  const update = 'If the key or password was changed, update it on this laptop.';
  return remedy === undefined ? update : `${update} ${remedy}`;
}

/** A system without a certificate or a known cipher can still be rebuilt. */
export function severityOf(
  { kind, severity }: Pick<CheckResult, 'kind' | 'severity'>,
  outcome?: CheckResult['outcome'],
): CheckResult['severity'] {
  return kind === 'snapshot' && outcome === 'unknown' ? 'warning' : severity;
}

function ageOf(
  since: string | null,
  expiry: string,
  now: number,
): Pick<CheckResult, 'checked_at' | 'expires_at' | 'expired'> {
  if (since === null) return { checked_at: null, expires_at: null, expired: false };
  const expires = addPeriod(new Date(since), expiry);
  return {
    checked_at: since,
    expires_at: expires.toISOString(),
    expired: expires.getTime() <= now || Date.parse(since) > now + AHEAD_MS,
  };
}

/** Returns warnings, which do not affect the readiness state. */
function warningsOf({ runbook, checks }: CheckPlan, now: number): string[] {
  const { front } = runbook;
  const warnings = listUnsafeRehearsals(runbook).map(({ message, fix }) => `${message} ${fix}`);
  const reviewed = new Date(`${front.reviewed}T00:00:00Z`);
  if (front.review_every !== undefined && addPeriod(reviewed, front.review_every).getTime() < now) {
    warnings.push(
      `The runbook review is overdue. It was last reviewed on ${front.reviewed}, and a review is due every ${front.review_every}.`,
    );
  }
  if (reviewed.getTime() > now) warnings.push(`The runbook review date (${front.reviewed}) is in the future.`);
  if (front.draft === true)
    warnings.push('The runbook is a draft. Add an RTO, an RPO and contacts, then remove "draft: true".');
  else if (front.targets?.rto === undefined)
    warnings.push('The runbook has no RTO (recovery time objective). Add one, for example “targets: { rto: 4h }”.');
  const blocks = checks.map(({ block }) => block);
  if (!blocks.some(({ severity }) => severity === 'blocker') && !isOnlyPlan(runbook.system, blocks))
    warnings.push(
      'The runbook has no required check to verify that a recovery would work. Add one with “severity: blocker”.',
    );
  return warnings;
}

type Symptom = Runbook['symptoms'][number];

/** For comparison, a match on the fault itself scores up to 7. */
const CHECK_WEIGHTS = { for: 3, against: -3 } as const;

/**
 * Ranks the suspected causes of a failed check, using its result and the results of the checks linked to each suspect.
 * The sort is stable, so suspects without evidence keep the author's order.
 * @param results The results of all of the runbook's checks.
 */
export function rankSuspects(
  check: CheckResult,
  runbook: Pick<Runbook, 'symptoms'>,
  results: readonly CheckResult[],
): CheckResult {
  if (check.outcome !== 'fail' || check.suspects.length < 2) return check;
  const { fault } = factsOf(check.evidence);
  const weights = new Map(
    check.suspects.map((id) => {
      const symptom = runbook.symptoms.find((one) => one.id === id);
      return [
        id,
        symptom === undefined
          ? 0
          : (fault === undefined ? 0 : symptomRelevance(symptom, fault)) + linkedCheckWeight(symptom, check, results),
      ];
    }),
  );
  return { ...check, suspects: check.suspects.toSorted((a, b) => (weights.get(b) ?? 0) - (weights.get(a) ?? 0)) };
}

/** A symptom can reference a check. It is more likely if that check failed, and less likely if it passed. */
function linkedCheckWeight(symptom: Symptom, { id }: CheckResult, results: readonly CheckResult[]): number {
  const other =
    symptom.check === undefined || symptom.check === id ? undefined : results.find((one) => one.id === symptom.check);
  if (other === undefined || other.expired) return 0;
  if (other.outcome === 'fail') return CHECK_WEIGHTS.for;
  return other.outcome === 'pass' ? CHECK_WEIGHTS.against : 0;
}
