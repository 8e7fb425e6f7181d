/** Derives the findings from the result of a check. */
import { z } from 'zod';
import { ComparedEvidence } from '../../contract/backup-comparison.ts';
import { findAlarm } from '../../contract/comparison.ts';
import { type Finding, type FindingLevel, Observation } from '../../contract/findings.ts';
import { type Fix, PREREQUISITE_NOUNS, prerequisiteOf } from '../../contract/prerequisites.ts';
import { WORST_FIRST } from '../../contract/restore-test-tree.ts';
import { BackupFault, type CheckResult, type Evidence } from '../../contract/readiness.ts';
import { toSentence } from '../../contract/wording.ts';
import { actionFor, createFinding, type FindingDraft } from './create-finding.ts';
import { findingsOfComparison } from './of-comparison.ts';

export const LEVELS: Readonly<Record<Observation['outcome'], FindingLevel>> = {
  fail: 'not-ready',
  warn: 'at-risk',
  unknown: 'not-checked',
  pass: 'note',
};

const Observations = z.array(Observation).catch([]);

type Observed = Observation & Pick<FindingDraft, 'id' | 'brief'>;

export const aboutCheck = ({ kind, title }: CheckResult, text: string): string =>
  toSentence(kind === 'snapshot' ? text : `${title}: ${text}`);

export function actionOf(evidence: Evidence): Pick<Observation, 'action'> {
  if ('uncovered' in evidence) return { action: 'add-backup' };
  return evidence['is_fixed_by_refresh'] === true ? { action: 'refresh' } : {};
}

/** What an expired result has found stays open until the check runs again. */
export function findingsOfCheck(system: string, check: CheckResult): Finding[] {
  const { outcome, override, severity, evidence } = check;
  const compared = 'production_comparison' in evidence ? ComparedEvidence.safeParse(evidence).data : undefined;
  const doubt = outcome === 'fail' ? null : whyNotCurrent(check);
  const observed: Observed[] = doubt === null ? [] : [{ outcome: 'unknown', text: doubt }];
  if (check.checked_at !== null && check.depends_on_clock !== true)
    observed.push(...listObservations(check, compared?.without_differences));
  const findings = [
    ...observed.map((observation) => toFinding(system, check, observation)),
    ...(compared === undefined ? [] : findingsOfComparison(system, compared.production_comparison)),
  ];
  if (severity === 'blocker' && override === null) return findings;
  return findings.map((finding) => (finding.level === 'not-ready' ? { ...finding, level: 'at-risk' } : finding));
}

function whyNotCurrent({ checked_at, depends_on_clock, outcome, summary, expired }: CheckResult): string | null {
  if (checked_at === null) return 'The check has not run yet';
  if (depends_on_clock !== true) return expired ? 'The last result has expired' : null;
  return outcome === 'unknown'
    ? summary
    : "The age of the last result is unknown, because this laptop's clock may be wrong";
}

/** The summary stands in for observations that an earlier release did not record, or that do not explain the outcome. */
function listObservations(
  check: CheckResult,
  withoutDifferences?: Pick<CheckResult, 'outcome' | 'summary'>,
): Observed[] {
  const { override, evidence, expired } = check;
  const isReplaced = check.outcome === 'pass' || check.outcome === 'overridden' || 'dead' in evidence;
  const { outcome, summary } = isReplaced ? check : (withoutDifferences ?? check);
  if (outcome === 'overridden')
    return expired
      ? []
      : [{ outcome: 'warn', text: `Overridden by ${override?.by ?? ''} (${override?.reason ?? ''})` }];
  const recorded = 'observations' in evidence ? Observations.parse(evidence['observations']) : [];
  const notes = recorded.filter((one) => one.outcome === 'pass' && one.code !== undefined);
  if (outcome === 'pass') return notes;
  const problems = recorded.filter((one) => one.outcome !== 'pass');
  const worst = WORST_FIRST.find((wanted) => problems.some((one) => one.outcome === wanted));
  const change = identifyChange(check);
  if (worst === outcome && change === null) return [...problems, ...notes];
  const brief = check.kind === 'snapshot' ? {} : { brief: describeWithoutData(check) };
  const whole = { outcome, text: summary, ...actionOf(evidence), ...brief, ...change };
  const { changes_text: changes } = evidence;
  // A warning about the backup itself often names the cause of its changes.
  if (outcome === 'warn' && worst === outcome && typeof changes === 'string')
    return [...problems, { ...whole, text: changes }, ...notes];
  return [whole, ...notes];
}

/** A change since the previous backup has the id that `prove --accept` takes. */
function identifyChange({ outcome, evidence }: CheckResult): Pick<Observed, 'id' | 'code'> | null {
  const { comparison: id } = evidence;
  const identity = typeof id === 'string' ? { id } : {};
  if (findAlarm(evidence) !== undefined) return { ...identity, code: 'ransomware' };
  return outcome === 'warn' && 'changes' in evidence ? { ...identity, code: 'backup-changed' } : null;
}

function describeWithoutData(check: CheckResult): string {
  const { changes_text: changes } = check.evidence;
  if (check.outcome === 'warn' && typeof changes === 'string') return aboutCheck(check, changes);
  const fault = BackupFault.safeParse(check.evidence['fault']).data?.replaceAll('-', ' ');
  if (check.outcome === 'fail') return aboutCheck(check, fault === undefined ? 'Failed' : `Failed (${fault})`);
  return aboutCheck(check, check.outcome === 'warn' ? 'Passed with a warning' : 'Not verified');
}

function toFinding(system: string, check: CheckResult, { outcome, text, action, subject, ...own }: Observed): Finding {
  const prerequisite = prerequisiteOf(check);
  const isOfBackup = check.kind === 'backup';
  const general = prerequisite === undefined ? 'required-check' : isOfBackup ? 'backup-test' : 'prerequisite';
  const noun = prerequisite === undefined ? 'checks' : PREREQUISITE_NOUNS[prerequisite];
  const actions: Record<Observation['outcome'], Fix | null> = {
    fail: actionFor(system, 'open', `Fix the ${noun} of`),
    warn: actionFor(system, 'open', `Review the ${noun} of`),
    unknown: actionFor(system, 'check'),
    pass: null,
  };
  const isDecidable = own.id !== undefined || (outcome === 'warn' && check.outcome !== 'overridden');
  const draft: FindingDraft = {
    ...own,
    code: outcome === 'unknown' ? 'not-checked' : (own.code ?? general),
    level: LEVELS[outcome],
    ...(subject !== undefined && { subject: `${check.title}: ${subject}` }),
    ...(prerequisite && { prerequisite }),
    text: aboutCheck(check, text),
    since: check.checked_at,
    action: action === undefined ? actions[outcome] : actionFor(system, action),
    ...(isDecidable && { can_accept: true }),
  };
  const { path } = check.evidence;
  // A corrupt repository fails the tests of all of its systems in the same way.
  if (isOfBackup && outcome === 'fail' && own.id === undefined && typeof path === 'string')
    return createFinding(system, { ...draft, is_shared: true }, `${path} ${text}`);
  return createFinding(system, draft);
}
