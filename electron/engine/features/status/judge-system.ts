/** Decides the verdict of a system from its five prerequisites and its rehearsals. No side effects. */
import { RANSOMWARE } from '../../../contract/comparison.ts';
import type { SystemRow } from '../../../contract/home.ts';
import {
  type Fix,
  NO_DATA_FOUND,
  Prerequisite,
  PREREQUISITE_LABELS,
  type Prerequisites,
  type PrerequisiteState,
  SNAPSHOT_CHECK_PREFIX,
  VERDICT_LABELS,
} from '../../../contract/prerequisites.ts';
import { listUncomparedUrls } from '../../../contract/production-comparison.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import { DAY_MS, formatAgo, pluralize, systemName, toSentence } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { TARGET_CHECK_PREFIX } from '../../runbooks/system-file/derived-checks.ts';
import type { SystemLinks } from '../../snapshots/links/link-systems.ts';
import type { Downtime } from './downtime.ts';
import {
  findDoubtfulDependency,
  findFailedDependency,
  listUnverifiedDatabases,
  withUnmetNeeds,
  type JudgedDependency,
} from './judge-dependencies.ts';
import { judgePrerequisites, type PrerequisiteFacts } from './judge-prerequisites.ts';
import { ONLY_PROVIDER_SNAPSHOT } from '../../../contract/outside-server.ts';
import type { SnapshotFacts } from './read-laptop-facts.ts';
import { type Attempt, isFullyCompared, listOpenDifferences } from './rehearsals.ts';
import type { RequiredChecks } from './system-checks.ts';
import { CHECK_CLOCK } from '../../../contract/wrong-clock.ts';
import { describeDifference, isOpenDifference } from '../../../contract/production-comparison.ts';
import { type ComparisonReader, selectCompared } from './rebuild-comparison.ts';
import { backupComparisonOf } from '../../../contract/backup-comparison.ts';
import { describeOutsideRoute } from '../../snapshots/links/describe-need.ts';
import type { Shortages } from './judge-capacity.ts';
import { awaitsSandbox, needsVelero } from '../../checks/readiness/sandbox-restores.ts';
import { describeStopped } from '../../../contract/snapshot-changes.ts';

const REHEARSAL_VALID_DAYS = 90;
/** A rehearsal this far in the future was recorded with a different clock setting, so its age is unknown. */
const AHEAD_MS = 120_000;

const WEAK_HEALTH_CHECK =
  'The health check may pass without restored data. In the system’s settings, expect a text from the data that is not in the URL. Then rehearse again.';
const NO_HEALTH_CHECK =
  'The rebuild started, but only a complete comparison or a health check (in the system’s settings) can show that it has its data.';

export interface VerdictFacts extends PrerequisiteFacts {
  system: string;
  required: RequiredChecks;
  /** Undefined if the system has no snapshots. */
  snapshot: SnapshotFacts | undefined;
  isFromLocalFile: boolean;
  hasHealthCheck: boolean;
  isInCluster?: boolean;
  /** It runs in a cluster and names no other one, so a rehearsal can only restore its data. */
  lacksSandbox: boolean;
  /** Why no sandbox cluster can run the system. */
  sandboxObstacle?: string | null;
  hasSandbox?: boolean;
  shortages?: Shortages | undefined;
  /** The systems of an imported kit that has not been opened yet. */
  lockedSystems?: readonly string[] | undefined;
  /** Latest first. */
  attempts: readonly Attempt[];
  /** On the laptop that packed the imported kit. */
  isRehearsedElsewhere?: boolean;
  comparisons: ComparisonReader;
  /** This laptop's clock may be wrong, and a check result depends on it. */
  dependsOnClock?: boolean;
  links?: Pick<SystemLinks, 'covered' | 'unmet' | 'outside_routes'> | undefined;
  rpoSeconds?: number | null;
  dependencies?: readonly JudgedDependency[];
  down: Downtime | null;
  now: number;
}

export type Judgement = Pick<SystemRow, 'prerequisites' | 'verdict' | 'answer' | 'because' | 'fix'>;
type Finding = Pick<Judgement, 'verdict' | 'because' | 'fix'>;

const NOUNS: Readonly<Record<Prerequisite, string>> = {
  backups: 'backups',
  keys: 'keys',
  tls: 'TLS certificate',
  images: 'images',
  config: 'config',
};

function listUnmet(facts: VerdictFacts): SystemLinks['unmet'] {
  const { covered = [], unmet = [] } = facts.links ?? {};
  const unverified = listUnverifiedDatabases(covered, facts.dependencies ?? []);
  return [...unverified, ...unmet];
}

/** A recovery does not select the snapshot of a stopped system, so its rehearsal shows nothing. */
function withoutStoppedAttempts(facts: VerdictFacts): VerdictFacts {
  const isOfStopped = ({ coverage }: Attempt): boolean =>
    coverage.snapshot !== null && facts.snapshot?.isStopped?.(coverage.snapshot) === true;
  return { ...facts, attempts: facts.attempts.filter((attempt) => !isOfStopped(attempt)) };
}

export function judgeSystem(given: VerdictFacts): Judgement {
  const facts = withoutStoppedAttempts(given);
  const prerequisites = withUnmetNeeds(judgePrerequisites(facts), listUnmet(facts));
  const { down, backups } = facts;
  const alarm = (backups.ransomware ?? backups.suspicion) === undefined ? '' : prerequisites.backups.summary;
  const differences = findDifferences(facts);
  const found: Finding =
    down === null
      ? (findLockedKit(facts, prerequisites) ??
        findFailure(facts, prerequisites) ??
        findShortage(facts) ??
        (differences?.verdict === 'not-ready' ? differences : null) ??
        // Without snapshots, a system's own findings come first.
        (facts.snapshot === undefined ? null : findFailedDependency(facts.dependencies ?? [])) ??
        findWrongClock(facts) ??
        findUnloaded(facts) ??
        findRisk(facts, prerequisites) ??
        differences ??
        findUnrehearsedChange(facts) ??
        findUntestable(facts) ??
        findUnchecked(facts, prerequisites) ??
        judgeRehearsals(facts))
      : { verdict: 'down', because: `${down.because} ${alarm}`.trim(), fix: null };
  const answer = down?.answer ?? (backups.ransomware === undefined ? labelOf(found, facts) : RANSOMWARE);
  const because = `${found.because} ${describeStopped(facts.snapshot?.stopped)}`.trim();
  return { ...found, because, prerequisites, answer };
}

const labelOf = ({ verdict }: Finding, { isRehearsedElsewhere }: VerdictFacts): string =>
  verdict === 'not-rehearsed' && isRehearsedElsewhere === true ? 'Not rehearsed here' : VERDICT_LABELS[verdict];

const firstIn = (prerequisites: Prerequisites, state: PrerequisiteState): Prerequisite | undefined =>
  Prerequisite.options.find((one) => prerequisites[one].state === state);

const refresh = (name: string): Fix => ({ title: `Refresh the snapshot of ${name}`, action: 'refresh' });

/** A summary names no command, because the window has a button for it. */
function fixOfCheck(
  { system, checks }: VerdictFacts,
  prerequisite: Prerequisite,
  outcome: 'fail' | 'warn',
): Fix | null {
  const name = systemName(system);
  const check = checks.find((one) => one.id === `${SNAPSHOT_CHECK_PREFIX}${prerequisite}` && one.outcome === outcome);
  if (check === undefined) return null;
  const { evidence } = check;
  if ('uncovered' in evidence) return { title: `Add the missing backups of ${name}`, action: 'add-backup' };
  if (evidence['is_fixed_by_refresh'] === true) return refresh(name);
  const differs = backupComparisonOf([check])?.rows.some(isOpenDifference) === true;
  return differs ? { title: `Review the differences of ${name}`, action: 'compare' } : null;
}

/** A backup that failed its test is worse news, and opening the kit would not fix it. */
function findLockedKit({ system, lockedSystems = [] }: VerdictFacts, { backups }: Prerequisites): Finding | null {
  if (!lockedSystems.includes(system) || backups.state === 'failed') return null;
  return {
    verdict: 'not-checked',
    because: 'The recovery kit must be opened with key shares before its snapshots and secrets can be used.',
    fix: { title: 'Open the recovery kit', action: 'open-kit' },
  };
}

function findFailure(facts: VerdictFacts, prerequisites: Prerequisites): Finding | null {
  const { required, backups, snapshot, attempts, now } = facts;
  const name = systemName(facts.system);
  const notReady = (because: string, title: string, action: Fix['action'] = 'open'): Finding => ({
    verdict: 'not-ready',
    because: because.trim(),
    fix: snapshot?.latest === null ? refresh(name) : { title, action },
  });
  const failed = firstIn(prerequisites, 'failed');
  if (failed !== undefined) {
    const fallback = failed === 'backups' && backups.ransomware === undefined ? backups.latest : '';
    const finding = notReady(`${prerequisites[failed].summary} ${fallback}`, `Fix the ${NOUNS[failed]} of ${name}`);
    return { ...finding, fix: fixOfCheck(facts, failed, 'fail') ?? finding.fix };
  }
  if (required.state === 'failed') return notReady(required.summary, `Fix what blocks a recovery of ${name}`);
  const attempt = findFailedRehearsal(attempts);
  if (attempt === undefined) return null;
  const { snapshot: id, failed_step: step } = attempt.coverage;
  const because = `The rehearsal of snapshot ${id ?? ''} failed ${formatAgo(attempt.at, now)}${step === null ? '' : ` at “${step}”`}.`;
  return notReady(because, `Fix the rebuild of ${name}`, 'rehearse');
}

function findShortage({ shortages }: VerdictFacts): Finding | null {
  if (shortages?.recovery == null) return null;
  return {
    verdict: 'not-ready',
    because: shortages.recovery,
    fix: { title: 'Free up disk space on this laptop', action: 'open' },
  };
}

const chooseSandbox = (system: string): Fix => ({
  title: `Choose a sandbox server for ${systemName(system)}`,
  action: 'choose-sandbox',
});

/** A failure counts until the same snapshot or a newer one passes, and only if no newer one had passed before. */
function findFailedRehearsal(attempts: readonly Attempt[]): Attempt | undefined {
  const idOf = ({ coverage }: Attempt): string => coverage.snapshot ?? '';
  const completed = attempts.filter(({ result, coverage }) => result !== 'failed' && coverage.untested_steps === 0);
  return attempts.find(
    (one) =>
      one.result === 'failed' &&
      !completed.some((other) => idOf(other) > idOf(one) || (idOf(other) === idOf(one) && other.at > one.at)),
  );
}

/** Returns the attempt whose comparison counts for the verdict. */
export function findCompared(facts: Pick<VerdictFacts, 'attempts' | 'comparisons' | 'now'>): Attempt | undefined {
  const current = facts.attempts.filter((attempt) => attempt.result !== 'outdated' && isCurrent(attempt, facts.now));
  return selectCompared(current, facts.comparisons);
}

function findDifferences(facts: VerdictFacts): Finding | null {
  const { system, comparisons } = facts;
  const attempt = findCompared(facts);
  if (attempt?.result !== 'different') return null;
  const { comparison } = attempt.coverage;
  const count = listOpenDifferences(attempt.coverage, comparisons.acceptances).length;
  const worst = comparisons.load(comparison)?.rows.find(isOpenDifference);
  const example = worst === undefined ? '' : ` ${describeDifference(worst)}`;
  return {
    verdict: comparison?.has_failed === true ? 'not-ready' : 'at-risk',
    because: `The rebuild differs from production in ${pluralize(count, 'way', 'ways')}.${example}`,
    fix: { title: `Review the differences of ${systemName(system)}`, action: 'compare' },
  };
}

function findWrongClock({ dependsOnClock }: VerdictFacts): Finding | null {
  if (dependsOnClock !== true) return null;
  return {
    verdict: 'not-checked',
    because: "Its results cannot be judged while this laptop's clock may be wrong. A recovery is still possible.",
    fix: { title: CHECK_CLOCK, action: 'open' },
  };
}

function findRisk(facts: VerdictFacts, prerequisites: Prerequisites): Finding | null {
  const { system, required, snapshot } = facts;
  const name = systemName(system);
  const warned = firstIn(prerequisites, 'warning');
  if (warned === undefined && required.state !== 'warning') return null;
  const title = `Review the ${warned === undefined ? 'overridden checks' : NOUNS[warned]} of ${name}`;
  const ofCheck = warned === undefined ? null : fixOfCheck(facts, warned, 'warn');
  return {
    verdict: 'at-risk',
    because: warned === undefined ? required.summary : prerequisites[warned].summary,
    fix: snapshot?.isBehind === true ? refresh(name) : (ofCheck ?? { title, action: 'open' }),
  };
}

/** "Ready" may rest on an earlier snapshot only while the nightly run can be expected to rehearse the new one. */
function findUnrehearsedChange({ system, attempts, snapshot, shortages, now }: VerdictFacts): Finding | null {
  if (snapshot?.whyUnrehearsed === undefined) return null;
  const { latest, whyUnrehearsed } = snapshot;
  const passed = attempts.filter((one) => one.result === 'passed' && isCurrent(one, now));
  if (passed.length === 0 || passed.some(({ coverage }) => coverage.snapshot === latest)) return null;
  return {
    verdict: 'at-risk',
    because: `Production has changed, and the nightly run could not rehearse the new snapshot ${latest ?? ''}. ${whyUnrehearsed}`,
    fix:
      shortages?.rehearsal == null
        ? { title: `Rehearse the new snapshot of ${systemName(system)}`, action: 'rehearse' }
        : chooseSandbox(system),
  };
}

/** Running the checks again would not help. */
function findUnloaded(facts: VerdictFacts): Finding | null {
  const { system, checks, backups, snapshot, hasSandbox, isInCluster } = facts;
  const check = checks.find((result) => awaitsSandbox(result) && !needsVelero(result));
  if (check === undefined || snapshot === undefined || (isInCluster === true && hasSandbox !== true)) return null;
  if (backups.problem?.state === 'warning' || facts.sandboxObstacle != null) return null;
  const rehearse: Fix = { title: `Rehearse the recovery of ${systemName(system)}`, action: 'rehearse' };
  const remedy =
    hasSandbox === true
      ? 'The nightly run verifies each new dump in a rehearsal, which uploads all data to the sandbox.'
      : 'A rehearsal on a sandbox server verifies it.';
  return {
    verdict: 'at-risk',
    because: `The latest dump is too large to load on this laptop. ${remedy}`,
    fix: hasSandbox === true ? rehearse : chooseSandbox(system),
  };
}

const addSandbox = (system: string): Fix => ({
  title: `Add a sandbox cluster for ${systemName(system)}`,
  action: 'add-sandbox',
});

/** This laptop cannot find such data or read such a backup, so running the checks again would not help. */
function findUntestable({ system, checks, lacksSandbox, sandboxObstacle }: VerdictFacts): Finding | null {
  const current = checks.filter(({ expired }) => !expired);
  const name = systemName(system);
  const verdict = 'not-checked';
  const withoutData = current.find(({ evidence }) => evidence['reason'] === NO_DATA_FOUND);
  if (withoutData !== undefined)
    return { verdict, because: withoutData.summary, fix: { title: `Name the data of ${name}`, action: 'open' } };
  const ofProvider = current.find(({ evidence }) => evidence['reason'] === ONLY_PROVIDER_SNAPSHOT);
  if (ofProvider !== undefined)
    return {
      verdict,
      because: ofProvider.summary,
      fix: { title: `Add a database dump for ${name}`, action: 'add-backup' },
    };
  if (!current.some(needsVelero)) return null;
  if (sandboxObstacle != null)
    return {
      verdict,
      because: `The latest Velero backup is not verified, and no sandbox can restore it. ${sandboxObstacle}`,
      fix: null,
    };
  return {
    verdict,
    because:
      'The latest Velero backup is not verified until a rehearsal has restored it in a sandbox, and has found its data.',
    fix: lacksSandbox ? addSandbox(system) : { title: `Rehearse the recovery of ${name}`, action: 'rehearse' },
  };
}

function findUnchecked(facts: VerdictFacts, prerequisites: Prerequisites): Finding | null {
  const { required, snapshot, checks } = facts;
  const name = systemName(facts.system);
  const unchecked = firstIn(prerequisites, 'not-checked');
  const check: Fix = { title: `Run the checks of ${name}`, action: 'check' };
  if (unchecked === 'backups') {
    const hasBackups = checks.some(({ kind }) => kind === 'backup');
    const fix: Fix = {
      title: `${hasBackups ? 'Test the backups of' : 'Add a backup check for'} ${name}`,
      action: 'check',
    };
    return { verdict: 'not-checked', because: prerequisites.backups.summary, fix };
  }
  const open = required.state === 'not-checked' ? required.summary : '';
  if (unchecked === undefined) return open === '' ? null : { verdict: 'not-checked', because: open, fix: check };
  const because = `${PREREQUISITE_LABELS[unchecked]} not checked. ${prerequisites[unchecked].summary}`;
  if (prerequisites.backups.state !== 'ok') return { verdict: 'not-checked', because, fix: check };
  if (snapshot !== undefined) {
    const fix: Fix = { title: `Verify the ${NOUNS[unchecked]} of ${name}`, action: 'check' };
    return { verdict: 'data-only', because, fix: snapshot.latest === null ? refresh(name) : fix };
  }
  return {
    verdict: 'data-only',
    because: `Backups restore, but only to an existing server. ${open || describeTargets(checks)}`.trim(),
    fix: open === '' ? { title: `Add a snapshot of ${name} to recover it without its server`, action: 'add' } : check,
  };
}

/** Target checks are only warnings, but a restore in place depends on them. */
function describeTargets(checks: readonly CheckResult[]): string {
  const targets = checks.filter(({ id, kind }) => kind === 'command' && id.startsWith(TARGET_CHECK_PREFIX));
  const open = targets.find(({ outcome, expired }) => outcome !== 'pass' || expired);
  if (open === undefined) return '';
  const isUntested = open.checked_at === null || open.expired;
  return `Target ${open.id.slice(TARGET_CHECK_PREFIX.length)} ${isUntested ? 'is not checked' : 'was not reachable'}.`;
}

export function isCurrent({ at }: Attempt, now: number): boolean {
  const age = now - Date.parse(at);
  return age > -AHEAD_MS && age <= REHEARSAL_VALID_DAYS * DAY_MS;
}

function judgeRehearsals(facts: VerdictFacts): Finding {
  const { system, attempts, snapshot, isFromLocalFile, now } = facts;
  const passed = attempts.find((one) => one.result === 'passed' && isCurrent(one, now));
  if (passed === undefined && facts.sandboxObstacle != null)
    return {
      verdict: 'not-rehearsed',
      because: `Only a live rebuild tests the whole recovery. ${facts.sandboxObstacle}`,
      fix: null,
    };
  if (passed === undefined && facts.lacksSandbox)
    return {
      verdict: 'not-rehearsed',
      because: 'A full rehearsal needs a sandbox cluster. Without one, only the data is restored.',
      fix: addSandbox(system),
    };
  if (passed === undefined && facts.shortages?.rehearsal != null)
    return { verdict: 'not-rehearsed', because: facts.shortages.rehearsal, fix: chooseSandbox(system) };
  if (passed === undefined) {
    const fix: Fix = { title: `Rehearse the recovery of ${systemName(system)}`, action: 'rehearse' };
    return { verdict: 'not-rehearsed', because: whyNotRehearsed(facts), fix };
  }
  const { dependencies = [], links } = facts;
  const doubt =
    findFailedDependency(dependencies) ?? findDoubtfulDependency(dependencies, links?.covered ?? [], facts.rpoSeconds);
  if (doubt !== null) return doubt;
  const { scope, snapshot: id } = passed.coverage;
  const how = `${snapshot === undefined ? 'Started' : 'Rebuilt'} in a ${scope === 'live' ? 'live recovery' : 'rehearsal'}`;
  const changed =
    id === null || id === snapshot?.latest ? '' : ` That was snapshot ${id}; production has changed since.`;
  const blind = isFromLocalFile ? ' The snapshot is from a local file, so drift is not checked.' : '';
  const routes = (links?.outside_routes ?? []).map((route) => ` Not compared: ${describeOutsideRoute(route)}.`);
  return {
    verdict: 'ready',
    because: `${how} ${formatAgo(passed.at, now)}, and ${describePass(passed, facts)}${routes.join('')}${changed}${blind}`,
    fix: null,
  };
}

function describePass(passed: Attempt, facts: VerdictFacts): string {
  if (!isFullyCompared(passed.coverage)) return `passed its health check. ${whyNotCompared(passed, facts)}`.trim();
  const accepted = listOpenDifferences(passed.coverage, new Map()).length;
  const urls = listUncomparedUrls(facts.comparisons.load(passed.coverage.comparison)?.rows ?? []);
  const rest = urls.length === 0 ? '' : ` Not compared: ${listSome(urls)}.`;
  if (accepted === 0) return `matched production.${rest}`;
  return `matched production except for ${pluralize(accepted, 'accepted difference', 'accepted differences')}.${rest}`;
}

/** Says how to get the comparison. Returns an empty text for a system without snapshots, which is not rebuilt. */
function whyNotCompared({ coverage }: Attempt, { snapshot, comparisons }: VerdictFacts): string {
  if (snapshot === undefined) return '';
  const { comparison } = coverage;
  if (comparison === undefined) return 'To compare it with production, refresh the snapshot and rehearse again.';
  const rows = comparisons.load(comparison)?.rows ?? [];
  const row = rows.find(({ result, part }) => result === 'not-compared' && comparison.uncompared.includes(part));
  if (row === undefined) return 'Not everything was compared with production.';
  return `Not compared with production: ${row.item}. ${toSentence(row.reason ?? '')}`;
}

function whyNotRehearsed(facts: VerdictFacts): string {
  const { attempts, now } = facts;
  const last = attempts.find(({ result }) => result !== 'partial');
  if (last === undefined && facts.isRehearsedElsewhere === true)
    return 'It was rehearsed on the laptop that packed the recovery kit, but not on this one.';
  if (last === undefined) return 'No full rehearsal has started the application yet.';
  if (last.result === 'outdated')
    return 'The runbook, the dependencies, the backups or the health check changed after the last full rehearsal.';
  if (last.result === 'unconfirmed') {
    const advice = facts.hasHealthCheck ? WEAK_HEALTH_CHECK : NO_HEALTH_CHECK;
    return `${advice} ${whyNotCompared(last, facts)}`.trim();
  }
  if (last.result === 'different' && isCurrent(last, now)) return 'No full rehearsal has matched production yet.';
  return `The last full rehearsal was ${formatAgo(last.at, now)}. It counts for ${REHEARSAL_VALID_DAYS} days.`;
}
