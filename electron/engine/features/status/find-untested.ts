/** Finds what must be tested next. Each test depends on those before it, so only the first is a finding. */
import {
  type Fix,
  NO_DATA_FOUND,
  Prerequisite,
  PREREQUISITE_LABELS,
  PREREQUISITE_NOUNS,
  type Prerequisites,
} from '../../../contract/prerequisites.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import { systemName } from '../../../contract/wording.ts';
import { TARGET_CHECK_PREFIX } from '../../runbooks/system-file/derived-checks.ts';
import { ONLY_PROVIDER_SNAPSHOT } from '../../../contract/outside-server.ts';
import { CHECK_CLOCK } from '../../../contract/wrong-clock.ts';
import { awaitsSandbox, needsVelero } from '../../checks/readiness/sandbox-restores.ts';
import { actionFor, type FindingDraft } from '../../findings/create-finding.ts';
import type { VerdictFacts } from './verdict-facts.ts';

function untested(text: string, action: Fix | null, level: FindingDraft['level'] = 'not-checked'): FindingDraft {
  return { code: 'not-checked', level, subject: 'Checks', text, action };
}

export function findUntested(facts: VerdictFacts, prerequisites: Prerequisites): FindingDraft | null {
  return findWrongClock(facts) ?? findUntestable(facts) ?? findUnchecked(facts, prerequisites);
}

/** A plan may have no required check at all. */
export function findOpenBlockers({ system, required, checks }: VerdictFacts): FindingDraft | null {
  const lacksResult = checks.some(
    ({ severity, outcome, expired }) => severity === 'blocker' && (outcome === 'unknown' || expired),
  );
  return lacksResult ? untested(required.summary, actionFor(system, 'check')) : null;
}

function findWrongClock({ dependsOnClock }: VerdictFacts): FindingDraft | null {
  if (dependsOnClock !== true) return null;
  const text = "Its results cannot be judged while this laptop's clock may be wrong. A recovery is still possible.";
  return { ...untested(text, { title: CHECK_CLOCK, action: 'open' }), code: 'wrong-clock', is_shared: true };
}

/** Running the checks again would not help. */
export function findUnloaded(facts: VerdictFacts): FindingDraft | null {
  const { checks, backups, snapshot, hasSandbox, isInCluster } = facts;
  const check = checks.find((result) => awaitsSandbox(result) && !needsVelero(result));
  if (check === undefined || snapshot === undefined || (isInCluster === true && hasSandbox !== true)) return null;
  if (backups.problem?.state === 'warning' || facts.sandboxObstacle != null) return null;
  return describeUnloaded(facts, check);
}

function describeUnloaded(
  { system, hasSandbox, bootsOwnSoftware }: VerdictFacts,
  { evidence }: CheckResult,
): FindingDraft {
  if (evidence['not_started'] === true) {
    const text =
      'No server has been started on the latest copy of the data directory. If scheduled, the nightly run verifies each new copy in a rehearsal.';
    return untested(text, actionFor(system, 'rehearse'), 'at-risk');
  }
  if (bootsOwnSoftware === true) {
    const text =
      'The latest dump was read in full, but not loaded. If scheduled, the nightly run verifies each new dump in a rehearsal.';
    return untested(text, actionFor(system, 'rehearse'), 'at-risk');
  }
  const remedy =
    hasSandbox === true
      ? 'If scheduled, the nightly run verifies each new dump in a rehearsal, which uploads all data to the sandbox.'
      : 'A rehearsal on a sandbox server verifies it.';
  const action = actionFor(system, hasSandbox === true ? 'rehearse' : 'choose-sandbox');
  return untested(`The latest dump is too large to load on this laptop. ${remedy}`, action, 'at-risk');
}

/** This laptop cannot find such data or read such a backup, so running the checks again would not help. */
function findUntestable({ system, checks, lacksSandbox, sandboxObstacle }: VerdictFacts): FindingDraft | null {
  const current = checks.filter(({ expired }) => !expired);
  const withoutData = current.find(({ evidence }) => evidence['reason'] === NO_DATA_FOUND);
  if (withoutData !== undefined) return untested(withoutData.summary, actionFor(system, 'open', 'Name the data of'));
  const ofProvider = current.find(({ evidence }) => evidence['reason'] === ONLY_PROVIDER_SNAPSHOT);
  if (ofProvider !== undefined)
    return untested(ofProvider.summary, actionFor(system, 'add-backup', 'Add a database dump for'));
  if (!current.some(needsVelero)) return null;
  if (sandboxObstacle != null)
    return untested(
      `The latest Velero backup is not verified, and no sandbox can restore it. ${sandboxObstacle}`,
      null,
    );
  return untested(
    'The latest Velero backup is not verified until a rehearsal has restored it in a sandbox, and has found its data.',
    actionFor(system, lacksSandbox ? 'add-sandbox' : 'rehearse'),
  );
}

function findUnchecked(facts: VerdictFacts, prerequisites: Prerequisites): FindingDraft | null {
  const { system, required, snapshot, checks } = facts;
  const unchecked = Prerequisite.options.find((one) => prerequisites[one].state === 'not-checked');
  const check = actionFor(system, 'check');
  if (unchecked === 'backups') {
    const action = checks.some(({ kind }) => kind === 'backup')
      ? actionFor(system, 'check', 'Test the backups of')
      : actionFor(system, 'open', 'Add a backup check for');
    const brief = 'Its backups have no current result.';
    return { ...untested(prerequisites.backups.summary, action), brief };
  }
  const open = required.state === 'not-checked' ? required.summary : '';
  if (unchecked === undefined) return open === '' ? null : untested(open, check);
  const text = `${PREREQUISITE_LABELS[unchecked]} not checked. ${prerequisites[unchecked].summary}`;
  if (prerequisites.backups.state === 'not-needed') return untested(text, check);
  if (snapshot !== undefined) {
    const verify = actionFor(system, 'check', `Verify the ${PREREQUISITE_NOUNS[unchecked]} of`);
    return untested(text, snapshot.latest === null ? actionFor(system, 'refresh') : verify, 'data-only');
  }
  const inPlace = `Backups restore, but only to an existing server. ${open || describeTargets(checks)}`.trim();
  const add: Fix = { title: `Add a snapshot of ${systemName(system)} to recover it without its server`, action: 'add' };
  return untested(inPlace, open === '' ? add : check, 'data-only');
}

/** Target checks are only warnings, but a restore in place depends on them. */
function describeTargets(checks: readonly CheckResult[]): string {
  const targets = checks.filter(({ id, kind }) => kind === 'command' && id.startsWith(TARGET_CHECK_PREFIX));
  const open = targets.find(({ outcome, expired }) => outcome !== 'pass' || expired);
  if (open === undefined) return '';
  const isUntested = open.checked_at === null || open.expired;
  return `Target ${open.id.slice(TARGET_CHECK_PREFIX.length)} ${isUntested ? 'is not checked' : 'was not reachable'}.`;
}
