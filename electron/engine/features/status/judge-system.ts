/** Lists the findings of a system. Its verdict is the level of the worst open one. No side effects. */
import { RANSOMWARE } from '../../../contract/comparison.ts';
import type { SystemRow } from '../../../contract/home.ts';
import {
  Prerequisite,
  PREREQUISITE_NOUNS,
  type Prerequisites,
  prerequisiteOf,
  VERDICT_LABELS,
} from '../../../contract/prerequisites.ts';
import { findDoubtfulDependency, findFailedDependency, listUnverifiedDatabases } from './judge-dependencies.ts';
import { judgePrerequisites, listPrerequisiteFindings } from './judge-prerequisites.ts';
import type { Attempt } from './rehearsals.ts';
import { describeStopped } from '../../../contract/snapshot-changes.ts';
import { describeFinding, type Finding, isOpen, mergeFindings, worstFirst } from '../../../contract/findings.ts';
import { applyAcceptances } from '../../findings/acceptances.ts';
import { actionFor, createFinding, type FindingDraft } from '../../findings/create-finding.ts';
import { findingsOfCheck } from '../../findings/of-check.ts';
import { findOpenBlockers, findUnloaded, findUntested } from './find-untested.ts';
import { describeReady, findNotRehearsed, listRehearsalFindings } from './judge-rehearsals.ts';
import type { VerdictFacts } from './verdict-facts.ts';
import { listOutsideFindings } from '../../snapshots/links/outside-findings.ts';
import { describeRehearsals, PLAN_ONLY } from '../../../contract/plan-only.ts';
import { findPlanGap } from './judge-plan.ts';

export type Judgement = Pick<SystemRow, 'findings' | 'prerequisites' | 'verdict' | 'answer' | 'because' | 'fix'>;

const LOCKED_KIT: FindingDraft = {
  code: 'kit-locked',
  level: 'not-checked',
  text: 'The recovery kit must be opened with key shares before its snapshots and secrets can be used.',
  action: { title: 'Open the recovery kit', action: 'open-kit' },
  is_shared: true,
};

export function judgeSystem(given: VerdictFacts): Judgement {
  const facts = withoutStoppedAttempts(given);
  const known = listKnown(facts);
  const prerequisites = judgePrerequisites(facts, known);
  const findings = withNextTest(facts, known, prerequisites);
  return { findings, prerequisites, ...decide(facts, findings.find(isOpen), prerequisites) };
}

/** A recovery does not select the snapshot of a stopped system, so its rehearsal shows nothing. */
function withoutStoppedAttempts(facts: VerdictFacts): VerdictFacts {
  const isOfStopped = ({ coverage }: Attempt): boolean =>
    coverage.snapshot !== null && facts.snapshot?.isStopped?.(coverage.snapshot) === true;
  return { ...facts, attempts: facts.attempts.filter((attempt) => !isOfStopped(attempt)) };
}

function decide(
  facts: VerdictFacts,
  worst: Finding | undefined,
  prerequisites: Prerequisites,
): Omit<Judgement, 'findings' | 'prerequisites'> {
  const { down, backups, snapshot, isRehearsedElsewhere, plan } = facts;
  if (down !== null) {
    const alarm = (backups.ransomware ?? backups.suspicion) === undefined ? '' : prerequisites.backups.summary;
    return { verdict: 'down', answer: down.answer, because: `${down.because} ${alarm}`.trim(), fix: null };
  }
  if (plan !== undefined && worst?.level !== 'not-ready' && worst?.level !== 'at-risk') {
    // A rehearsal of a plan tests none of its backups, so it never makes the system Ready.
    const because = `Its backups are not tested. ${describeRehearsals(plan)}`;
    return { verdict: 'not-checked', answer: PLAN_ONLY, because, fix: worst?.action ?? null };
  }
  const verdict = worst === undefined || worst.level === 'note' ? 'ready' : worst.level;
  const label = verdict === 'not-rehearsed' && isRehearsedElsewhere ? 'Not rehearsed here' : VERDICT_LABELS[verdict];
  const hasFallback = prerequisites.backups.state === 'failed' && backups.ransomware === undefined;
  const sentences = [
    worst === undefined ? describeReady(facts) : describeFinding(worst),
    hasFallback ? backups.latest : '',
    describeStopped(snapshot?.stopped),
  ];
  return {
    verdict,
    answer: backups.ransomware === undefined ? label : RANSOMWARE,
    because: sentences.filter((sentence) => sentence !== '').join(' '),
    fix: worst?.action ?? null,
  };
}

const toFindings = ({ system }: VerdictFacts, ...drafts: (FindingDraft | null)[]): Finding[] =>
  drafts.flatMap((draft) => (draft === null ? [] : createFinding(system, draft)));

function listKnown(facts: VerdictFacts): Finding[] {
  const { snapshot, stored = [], dependencies = [], comparisons } = facts;
  const unmet = listUnmetNeeds(facts);
  // A check repeats the needs that were unmet when it ran.
  const checked = listPrerequisiteFindings(facts).filter(({ text }) => !unmet.some((need) => need.text === text));
  const ofPrerequisites = Prerequisite.options.flatMap((one) =>
    [...checked, ...unmet].filter(({ prerequisite }) => prerequisite === one),
  );
  const all = [
    ...toFindings(facts, findUnloaded(facts)),
    ...ofPrerequisites,
    ...listRequiredChecks(facts, ofPrerequisites),
    ...listRehearsalFindings(facts),
    // Without snapshots, a system's own tests come first.
    ...toFindings(facts, findShortage(facts), snapshot === undefined ? null : findFailedDependency(dependencies)),
    ...listOutsideFindings(facts.system, facts.links),
    ...stored,
  ];
  const related = all.filter((finding) => facts.isUnrelated?.(finding) !== true);
  return mergeFindings(applyAcceptances(related, comparisons.acceptances));
}

/** One finding replaces those of all checks without a result. A failure must be fixed before anything is tested. */
function withNextTest(facts: VerdictFacts, known: readonly Finding[], prerequisites: Prerequisites): Finding[] {
  const { system, lockedSystems = [], dependencies = [], links, rpoSeconds, plan } = facts;
  const found = known.filter(
    ({ level, prerequisite }) =>
      level !== 'not-checked' || prerequisite === undefined || prerequisites[prerequisite].state === 'warning',
  );
  if (lockedSystems.includes(system)) {
    // These checks need the secrets in the kit.
    const others = found.filter(({ code }) => code !== 'prerequisite' && code !== 'required-check');
    return worstFirst([
      ...toFindings(facts, LOCKED_KIT),
      ...(prerequisites.backups.state === 'failed' ? found : others),
    ]);
  }
  if (found.some((finding) => finding.level === 'not-ready' && isOpen(finding))) return found;
  if (plan !== undefined) {
    const ofPlan = toFindings(
      facts,
      findPlanGap(system, plan),
      findOpenBlockers(facts),
      findFailedDependency(dependencies),
    );
    return worstFirst([...found, ...ofPlan]);
  }
  const differs = found.some((finding) => ['rebuild-differs', 'not-started'].includes(finding.code) && isOpen(finding));
  const next =
    findUntested(facts, prerequisites) ??
    (differs ? null : findNotRehearsed(facts)) ??
    findFailedDependency(dependencies) ??
    findDoubtfulDependency(dependencies, links?.covered ?? [], rpoSeconds);
  return worstFirst([...found, ...toFindings(facts, next)]);
}

/** A reason under `not_needed` does not waive these, and neither does an override. */
function listUnmetNeeds({ system, links, dependencies = [] }: VerdictFacts): Finding[] {
  const { covered = [], unmet = [] } = links ?? {};
  return [...listUnverifiedDatabases(covered, dependencies), ...unmet].map(({ prerequisite, outcome, text }) =>
    createFinding(system, {
      code: 'unmet-need',
      level: outcome === 'fail' ? 'not-ready' : 'not-checked',
      prerequisite,
      text,
      action: actionFor(system, 'open', `Fix the ${PREREQUISITE_NOUNS[prerequisite]} of`),
    }),
  );
}

/** A runbook can also be blocked without a failed check, such as by a service that is marked as down. */
function listRequiredChecks({ system, checks, required }: VerdictFacts, others: readonly Finding[]): Finding[] {
  const own = checks
    .filter((check) => prerequisiteOf(check) === undefined)
    .filter(({ outcome, severity, expired }) =>
      outcome === 'fail' ? severity === 'blocker' : outcome === 'overridden' && !expired,
    )
    .flatMap((check) => findingsOfCheck(system, check));
  if (required.state !== 'failed' && required.state !== 'warning') return own;
  const level = required.state === 'failed' ? 'not-ready' : 'at-risk';
  if ([...others, ...own].some((finding) => finding.level === level && isOpen(finding))) return own;
  const action = actionFor(system, 'open', 'Fix what blocks a recovery of');
  const brief = 'A required check has not passed.';
  return [...own, createFinding(system, { code: 'required-check', level, text: required.summary, brief, action })];
}

function findShortage({ shortages }: VerdictFacts): FindingDraft | null {
  if (shortages?.recovery == null) return null;
  return {
    code: 'laptop-disk',
    level: 'not-ready',
    subject: 'Disk space',
    text: shortages.recovery,
    action: { title: 'Free up disk space on this laptop', action: 'open' },
  };
}
