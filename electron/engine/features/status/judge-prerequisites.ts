/** Lists the findings about the five prerequisites, and derives the state of each from them. No side effects. */
import { factsOf } from '../../../contract/backup-facts.ts';
import {
  forEachPrerequisite,
  type Prerequisite,
  type PrerequisiteResult,
  type Prerequisites,
  type PrerequisiteState,
  prerequisiteOf,
} from '../../../contract/prerequisites.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import type { BackupTests } from './judge-backup-tests.ts';
import {
  describeFinding,
  type Finding,
  type FindingCode,
  type FindingLevel,
  isOpen,
  worstFirst,
} from '../../../contract/findings.ts';
import { type Acceptances, applyAcceptances } from '../../findings/acceptances.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import { aboutCheck, findingsOfCheck } from '../../findings/of-check.ts';

export interface PrerequisiteFacts {
  system: string;
  comparisons: { acceptances: Acceptances };
  checks: readonly CheckResult[];
  backups: BackupTests;
  /** The reasons that a person gave. */
  notNeeded: Partial<Record<Prerequisite, string>>;
}

const UNCHECKED: Readonly<Record<Prerequisite, string>> = {
  backups: 'No backup has been restored in a test.',
  keys: 'No check shows that the application’s keys are available and decrypt its data.',
  tls: 'No certificate is stored on this laptop.',
  images: 'No images or programs are stored on this laptop.',
  config: 'No configuration is stored on this laptop.',
};

const IF_ATTACKED = 'Unless this change was intended, isolate the server and protect the older backups.';

const LEVELS: Partial<Record<PrerequisiteState, FindingLevel>> = { failed: 'not-ready', warning: 'at-risk' };
const STATES: Partial<Record<FindingLevel, PrerequisiteState>> = { 'not-ready': 'failed', 'at-risk': 'warning' };

export function listPrerequisiteFindings(facts: PrerequisiteFacts): Finding[] {
  const { system, checks, notNeeded } = facts;
  const ofChecks = checks.flatMap((check) =>
    prerequisiteOf(check) === undefined ? [] : findingsOfCheck(system, check),
  );
  return withBackupTests(facts, ofChecks).filter(
    ({ level, prerequisite }) => level === 'not-ready' || prerequisite === undefined || !(prerequisite in notNeeded),
  );
}

/** A check names the cause, so it comes first among equals. Only an attack is more important. */
function withBackupTests({ system, backups, checks }: PrerequisiteFacts, ofChecks: readonly Finding[]): Finding[] {
  const { problem, ransomware, missing = [] } = backups;
  const create = ({ state, summary }: PrerequisiteResult, code: FindingCode, more: Partial<Finding> = {}): Finding =>
    createFinding(system, {
      code,
      level: LEVELS[state] ?? 'not-checked',
      prerequisite: 'backups',
      text: summary,
      action: actionFor(system, 'open', `${state === 'failed' ? 'Fix' : 'Review'} the backups of`),
      ...more,
    });
  const others = [
    ...missing.map((result) => create(result, 'backup-missing', { subject: result.path, is_shared: true })),
    ...ofChecks,
  ];
  if (problem === null) return others;
  if (ransomware !== undefined) {
    const { accept_id: id } = ransomware;
    const test = checks.find(({ evidence }) => evidence['comparison'] === id);
    const signs = factsOf(test?.evidence ?? {}).changes_text;
    const evidence = signs === undefined ? IF_ATTACKED : `${signs} ${IF_ATTACKED}`;
    const alarm = create(problem, 'ransomware', {
      ...(id !== null && { id, can_accept: true }),
      evidence,
      brief: `${problem.summary} ${evidence}`,
      action: actionFor(system, 'open', 'Investigate the changes in'),
    });
    return [alarm, ...others];
  }
  if (problem.code === 'suspect' || problem.code === 'after-attack')
    return [
      create(problem, 'suspect-backup', { is_shared: true }),
      ...others.filter(({ code }) => code !== 'ransomware'),
    ];
  const ofTests = create(problem, 'backup-test');
  const isExplained = others.some(
    ({ code, level, can_accept }) =>
      level === ofTests.level && (code === 'backup-changed' || (code === 'backup-test' && can_accept !== true)),
  );
  return isExplained ? others : [...others, ofTests];
}

/** @param findings Worst first. */
export function judgePrerequisites(
  facts: PrerequisiteFacts,
  findings = worstFirst(listPrerequisiteFindings(facts)),
): Prerequisites {
  return forEachPrerequisite((prerequisite) => {
    const [worst, ...others] = findings.filter((finding) => finding.prerequisite === prerequisite && isOpen(finding));
    if (worst === undefined) return judgeWithoutFindings(prerequisite, facts);
    const more = others.filter(({ level }) => level in STATES).length;
    const summary = `${describeFinding(worst)}${more === 0 ? '' : ` (${more} more)`}`;
    return { state: STATES[worst.level] ?? 'not-checked', summary };
  });
}

function judgeWithoutFindings(prerequisite: Prerequisite, facts: PrerequisiteFacts): PrerequisiteResult {
  const { system, checks, backups, notNeeded, comparisons } = facts;
  const reason = notNeeded[prerequisite];
  if (reason !== undefined) return { state: 'not-needed', summary: toSentence(reason) };
  const own = checks.filter((check) => prerequisiteOf(check) === prerequisite);
  const unneeded = own.find(({ evidence }) => evidence['is_not_needed'] === true);
  if (unneeded !== undefined && own.length === 1) return { state: 'not-needed', summary: unneeded.summary };
  const isSound = (check: CheckResult): boolean =>
    own.includes(check) || !applyAcceptances(findingsOfCheck(system, check), comparisons.acceptances).some(isOpen);
  const proof = checks.find((check) => isSufficient(check, prerequisite) && isSound(check));
  if (proof === undefined) return { state: 'not-checked', summary: UNCHECKED[prerequisite] };
  if (prerequisite === 'backups' && backups.latest !== '') return { state: 'ok', summary: backups.latest };
  if (prerequisite === 'keys' && proof.kind === 'backup')
    return { state: 'ok', summary: 'The key decrypted values from the restored data.' };
  const shown = own.find(({ kind }) => kind === 'snapshot') ?? proof;
  return { state: 'ok', summary: aboutCheck(shown, shown.summary) };
}

/** A backup that merely exists, or key shares that are merely held, do not show that anything can be restored. */
function isSufficient(check: CheckResult, prerequisite: Prerequisite): boolean {
  const level = check.kind === 'backup' ? factsOf(check.evidence).level : undefined;
  if (prerequisite === 'backups') return isRestoredLevel(level);
  if (prerequisite === 'keys' && level === 'key-proven') return true;
  return prerequisiteOf(check) === prerequisite && check.kind !== 'escrow';
}
