/** The state of a runbook from what its checks found, and when. Pure. */
import type { CheckBlock } from '../../../contract/check.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import type { ReadinessState } from '../../../contract/vocabulary.ts';
import { findDownDependencies, blocksRecovery } from '../../record/outage/dependencies.ts';
import { type RecordedChecks, recordedCheckKey } from './recorded-checks.ts';
import { isNotTheBackupsFault } from '../examine/probe.ts';
import { rankSuspects } from './rank-suspects.ts';

/** A result this much ahead of the clock was recorded under another clock, and its age cannot be told. */
const AHEAD_MS = 120_000;

/**
 * @param now milliseconds since 1970
 * @param down what is marked as down on this laptop
 * @param more warnings that do not come from the runbook: open findings
 */
export function buildReadinessReport(
  runbook: Runbook,
  recorded: RecordedChecks,
  now: number,
  down: readonly string[],
  more: readonly string[] = [],
): ReadinessReport {
  const results = runbook.checks.map(({ block }) =>
    failIfServiceDown(resultOf(runbook, block, recorded, now), block, down),
  );
  const checks = results.map((check) => rankSuspects(check, runbook, results));
  const dependencies = findDownDependencies(runbook, down);
  const state = dependencies.some(blocksRecovery) ? 'NOT_READY' : readinessStateOf(checks);
  return {
    runbook: { id: runbook.front.id, sha256: runbook.sha256 },
    state,
    checks,
    dependencies,
    warnings: [...warningsOf(runbook, now), ...more],
  };
}

/** What a check found before says nothing while the thing that it examined cannot be reached; an override stands. */
function failIfServiceDown(result: CheckResult, block: CheckBlock, marked: readonly string[]): CheckResult {
  const down = (block.needs_alive ?? []).filter((name) => marked.includes(name));
  if (down.length === 0 || result.override !== null) return result;
  return {
    ...result,
    outcome: 'fail',
    expired: false,
    summary: `Needs ${down.join(' and ')}, which is marked as down.`,
    evidence: { ...result.evidence, dead: down, found_before: result.outcome },
  };
}

/**
 * A blocker failed → NOT_READY; else a blocker unknown, expired or never run, or no blockers at all → NEEDS_VERIFICATION;
 * else any override → READY_WITH_OVERRIDES; else READY.
 */
export function readinessStateOf(
  checks: readonly Pick<CheckResult, 'severity' | 'outcome' | 'expired' | 'checked_at'>[],
): ReadinessState {
  const blockers = checks.filter((check) => check.severity === 'blocker');
  if (blockers.some((check) => check.outcome === 'fail')) return 'NOT_READY';
  if (
    blockers.length === 0 ||
    blockers.some((check) => check.outcome === 'unknown' || check.expired || check.checked_at === null)
  )
    return 'NEEDS_VERIFICATION';
  return checks.some((check) => check.outcome === 'overridden') ? 'READY_WITH_OVERRIDES' : 'READY';
}

function resultOf(runbook: Runbook, block: CheckBlock, recorded: RecordedChecks, now: number): CheckResult {
  const { result, override } = recorded.get(recordedCheckKey(runbook.front.id, runbook.sha256, block.id)) ?? {
    result: null,
    override: null,
  };
  return {
    id: block.id,
    title: block.title,
    kind: block.kind,
    severity: block.severity,
    // it is written for a bad backup; the summary says what to do about the laptop
    remedy:
      result?.outcome === 'unknown' && isNotTheBackupsFault(block.kind, result.evidence)
        ? null
        : (block.remedy ?? null),
    suspects: block.suspects ?? [],
    ...ageOf(override?.at ?? result?.at ?? null, block.expires, now),
    override,
    outcome: override === null ? (result?.outcome ?? 'unknown') : 'overridden',
    summary: result?.summary ?? 'Not checked yet on this version of the runbook.',
    evidence: result?.evidence ?? {},
    duration_ms: result?.duration_ms ?? null,
  };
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

/** What does not decide the state but should be known. */
function warningsOf(runbook: Runbook, now: number): string[] {
  const { front } = runbook;
  const warnings: string[] = [];
  const reviewed = new Date(`${front.reviewed}T00:00:00Z`);
  if (front.review_every !== undefined && addPeriod(reviewed, front.review_every).getTime() < now) {
    warnings.push(
      `The review of the runbook is overdue: the last one was on ${front.reviewed}, and one is due every ${front.review_every}.`,
    );
  }
  if (reviewed.getTime() > now) warnings.push(`The review date of the runbook, ${front.reviewed}, is in the future.`);
  if (front.draft === true) warnings.push('The runbook is a draft. Add targets and people, then remove "draft: true".');
  else if (front.targets?.rto === undefined)
    warnings.push('The runbook has no target for the recovery time. Add one, such as “targets: { rto: 4h }”.');
  if (!runbook.checks.some(({ block }) => block.severity === 'blocker'))
    warnings.push(
      'The runbook has no check that must pass, so nothing proves that a recovery would work. Add one, with “severity: blocker”.',
    );
  return warnings;
}
