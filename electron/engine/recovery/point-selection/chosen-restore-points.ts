/** Pure functions that derive a run's readiness and audit log data from its selected restore points. */
import { WORST_FIRST } from '../../../contract/restore-test-tree.ts';
import {
  type ChosenRestorePoint,
  type RestorePointSlot,
  warnOfNewerMatch,
  warnOfSuspectSlot,
} from '../../../contract/restore-points.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import { readinessStateOf } from '../../checks/readiness/build-readiness-report.ts';
import { blocksRecovery } from '../../audit-log/service-status/dependencies.ts';
import type { RestorePointOffer } from './offer-restore-points.ts';
import { toMark } from './test-results.ts';
import { isReadyToRun } from '../../../contract/vocabulary.ts';
import { listBestCopies } from './best-locations.ts';
import { type Finding, isOpen, ownerOf, nameSubjects } from '../../../contract/findings.ts';
import { pluralize } from '../../../contract/wording.ts';
import { createFinding } from '../../findings/create-finding.ts';

export function toSlot(offer: RestorePointOffer): RestorePointSlot {
  const {
    name,
    title,
    called,
    before,
    covered,
    suspicions,
    fetch_access,
    check,
    copies,
    chosen,
    problem,
    found,
    location,
  } = offer;
  return {
    name,
    title,
    called,
    before,
    covered,
    suspicions,
    fetch_access,
    check,
    copies,
    chosen,
    problem,
    found,
    location,
  };
}

export function asChosen({ name: slot, title, copies, chosen }: RestorePointSlot): ChosenRestorePoint | null {
  if (chosen === null) return null;
  const {
    value: _,
    location: _location,
    files_bytes: _files,
    database_bytes: _database,
    restore_sizes: _sizes,
    ...copy
  } = chosen;
  const newer = listBestCopies(copies).filter(({ made_at }) => Date.parse(made_at) > Date.parse(copy.made_at));
  const failed = newer.filter(({ standing }) => standing === 'failed');
  const proven = newer.filter(({ proven_at }) => proven_at !== null);
  const suspect = newer.filter((one) => one.suspect !== undefined);
  const counts = {
    newer: newer.length,
    newer_failed: failed.length,
    newer_proven: proven.length,
    ...(suspect.length === 0 ? {} : { newer_suspect: suspect.length }),
  };
  const warning = warnOfNewerMatch({ title, copies }, chosen);
  const findings = copy.findings && { findings: fitIntoEvent(copy.name, copy.findings) };
  return { ...copy, ...findings, slot, title, ...counts, ...(warning === null ? {} : { newer_match: warning }) };
}

const FINDINGS_BYTES = 10_000;

/** The test's findings come first, because a rebuild's own comparison finds the differences again. */
function fitIntoEvent(name: string, all: readonly Finding[]): Finding[] {
  const kept = all.toSorted((a, b) => Number(a.code === 'backup-differs') - Number(b.code === 'backup-differs'));
  while (Buffer.byteLength(JSON.stringify(kept)) > FINDINGS_BYTES) kept.pop();
  const rest = all.filter((finding) => !kept.includes(finding) && isOpen(finding));
  const [worst] = rest;
  if (worst === undefined) return kept;
  const subject = `${pluralize(rest.length, 'more finding', 'more findings')} about backup ${name}`;
  const text = `${subject}: ${nameSubjects(rest)}.`;
  return [...kept, createFinding(ownerOf(worst), { code: worst.code, level: worst.level, subject, text })];
}

/** Pins the selected restore points, so that a backup that arrives later is not restored instead. */
export function pinnedValues(offers: readonly RestorePointOffer[]): Record<string, string> {
  return Object.fromEntries(
    offers.flatMap(({ name, chosen, mayPin }) => (chosen === null || !mayPin ? [] : [[name, chosen.value]])),
  );
}

const rankOf = ({ outcome, expired }: CheckResult): number =>
  Math.min(
    WORST_FIRST.findIndex((one) => one === outcome),
    expired ? 1 : Infinity,
  );

/**
 * Adjusts the readiness report to the selected restore points. A check result for a different restore point does not
 * apply.
 * @param idOf Maps a check of a called runbook to the corresponding check in the report.
 */
export function judgeByRestorePoints(
  report: ReadinessReport,
  offers: readonly RestorePointOffer[],
  idOf: (check: string) => string | undefined,
): ReadinessReport {
  if (offers.length === 0) return report;
  const judging = offers.map((offer) => ({ offer, ids: offer.checks.map(idOf) }));
  const checks = report.checks.map((check) => {
    if (check.override !== null || 'dead' in check.evidence) return check;
    const results = judging
      .filter(({ ids }) => ids.includes(check.id))
      .map(({ offer }) => ofChosenRestorePoint(check, offer));
    return results.toSorted((a, b) => rankOf(a) - rankOf(b))[0] ?? check;
  });
  const isBlocked = report.missing_runbooks !== undefined || report.dependencies.some(blocksRecovery);
  const state = isBlocked ? 'NOT_READY' : readinessStateOf(checks);
  // A suspect backup needs a reason even if its check is optional or overridden.
  const isSuspect = offers.some((offer) => warnOfSuspectSlot(offer) !== undefined);
  return { ...report, checks, state: isSuspect && isReadyToRun(state) ? 'NEEDS_VERIFICATION' : state };
}

function ofChosenRestorePoint(
  check: CheckResult,
  { chosen, mark, isChosen, obstacle, problem }: RestorePointOffer,
): CheckResult {
  const { checked_at: at, evidence, summary, id } = check;
  if (obstacle !== null) {
    const outcome = obstacle === 'open' ? 'unknown' : 'fail';
    return { ...check, outcome, summary: problem ?? '', evidence: {}, expired: false, remedy: null };
  }
  if (chosen?.suspect !== undefined && chosen.standing !== 'failed')
    return { ...check, outcome: 'unknown', summary: chosen.suspect, evidence: {}, expired: false, remedy: null };
  if (chosen === null || at === null) return check;
  const own = toMark(evidence, { at, outcome: 'pass', summary, check: id });
  if (isChosen(own) && (mark === null || Date.parse(mark.at) <= Date.parse(at))) return check;
  // That a dump does not fit on this laptop is no reason to doubt it.
  const isOnlyUnloaded = mark?.evidence['not_loaded'] === true && !mark.isDoubted;
  if (mark === null || (chosen.standing === 'none' && !isOnlyUnloaded)) {
    const unproven = `Backup ${chosen.name} is not verified. ${chosen.note}`.trim();
    return { ...check, outcome: 'unknown', summary: unproven, evidence: {}, expired: false, remedy: null };
  }
  const outcome =
    chosen.standing === 'failed' || (mark.fault === 'too-old' && isChosen(own))
      ? 'fail'
      : mark.outcome === 'pass'
        ? 'pass'
        : 'warn';
  return {
    ...check,
    outcome,
    summary: mark.summary,
    evidence: mark.evidence,
    checked_at: mark.at,
    expired: chosen.standing === 'outdated',
  };
}
