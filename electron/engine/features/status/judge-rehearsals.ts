/** Derives findings from the rehearsals of a system, and describes the one that makes it Ready. No side effects. */
import type { Fix } from '../../../contract/prerequisites.ts';
import { listUntried } from '../../../contract/production-comparison.ts';
import { DAY_MS, formatAgo, pluralize, toSentence } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { type Attempt, isFullyCompared, listOpenDifferences } from './rehearsals.ts';
import { selectCompared } from './rebuild-comparison.ts';
import { describeOutsideRoute } from '../../snapshots/links/describe-need.ts';
import type { Finding } from '../../../contract/findings.ts';
import { actionFor, createFinding, type FindingDraft } from '../../findings/create-finding.ts';
import { findingsOfComparison } from '../../findings/of-comparison.ts';
import type { VerdictFacts } from './verdict-facts.ts';
import {
  describeHealth,
  describeOpenChecks,
  hasOpenChecks,
  type HealthSummary,
} from '../../../contract/health-results.ts';

const REHEARSAL_VALID_DAYS = 90;
/** A rehearsal this far in the future was recorded with a different clock setting, so its age is unknown. */
const AHEAD_MS = 120_000;

const NO_SANDBOX = 'A full rehearsal needs a sandbox cluster. Without one, only the data is restored.';
const WEAK_HEALTH_CHECK =
  'The health check may pass without restored data. In the system’s settings, expect a text from the data that is not in the URL. Then rehearse again.';
const NO_HEALTH_CHECK =
  'The rebuild started, but only a complete comparison or a health check (in the system’s settings) can show that it has its data.';

export function isCurrent({ at }: Attempt, now: number): boolean {
  const age = now - Date.parse(at);
  return age > -AHEAD_MS && age <= REHEARSAL_VALID_DAYS * DAY_MS;
}

const listPassed = ({ attempts, now }: VerdictFacts): Attempt[] =>
  attempts.filter((one) => one.result === 'passed' && isCurrent(one, now));

/** Returns the attempt whose comparison counts for the verdict. */
export function findCompared(facts: Pick<VerdictFacts, 'attempts' | 'comparisons' | 'now'>): Attempt | undefined {
  const current = facts.attempts.filter((attempt) => attempt.result !== 'outdated' && isCurrent(attempt, facts.now));
  return selectCompared(current, facts.comparisons);
}

export function listRehearsalFindings(facts: VerdictFacts): Finding[] {
  const drafts = [findFailure(facts), findUnrehearsedChange(facts)].filter((draft) => draft !== null);
  return [...drafts.map((draft) => createFinding(facts.system, draft)), ...listDifferences(facts)];
}

function listDifferences(facts: VerdictFacts): Finding[] {
  const { system, comparisons } = facts;
  const attempt = findCompared(facts);
  const comparison = comparisons.load(attempt?.coverage.comparison);
  if (comparison !== null) return findingsOfComparison(system, comparison);
  if (attempt?.result !== 'different') return [];
  const lost = createFinding(system, {
    code: 'rebuild-differs',
    level: attempt.coverage.comparison?.has_failed === true ? 'not-ready' : 'at-risk',
    text: 'The rebuild differs from production, but the audit log has lost the details.',
    action: actionFor(system, 'rehearse'),
  });
  return [lost];
}

const nameRun = ({ coverage }: Attempt): string => (coverage.scope === 'live' ? 'recovery' : 'rehearsal');

/** A system that is only a plan has its own finding for that. */
function findFailure({ system, attempts, now, plan }: VerdictFacts): FindingDraft | null {
  const attempt = plan === undefined ? findFailedRehearsal(attempts) : undefined;
  if (attempt === undefined) return null;
  const { snapshot: id, failed_step: step, health } = attempt.coverage;
  return {
    code: 'rehearsal-failed',
    level: 'not-ready',
    subject: step ?? 'Rehearsal',
    text: `The ${nameRun(attempt)}${id === null ? '' : ` of snapshot ${id}`} failed ${formatAgo(attempt.at, now)}${step === null ? '' : ` at “${step}”`}.`,
    ...(health?.problem !== undefined && { evidence: health.problem }),
    since: attempt.at,
    action: actionFor(system, 'rehearse', 'Fix the rebuild of'),
  };
}

/** A failure counts until the same snapshot or a newer one passes, and only if no newer one had passed before. */
function findFailedRehearsal(attempts: readonly Attempt[]): Attempt | undefined {
  const idOf = ({ coverage }: Attempt): string => coverage.snapshot ?? '';
  const completed = attempts.filter(
    ({ result, coverage }) => result !== 'failed' && coverage.untested_steps === 0 && !hasOpenChecks(coverage.health),
  );
  return attempts.find(
    (one) =>
      one.result === 'failed' &&
      !completed.some((other) =>
        idOf(one) === '' || idOf(other) === idOf(one) ? other.at > one.at : idOf(other) > idOf(one),
      ),
  );
}

/** "Ready" may rest on an earlier snapshot only while the nightly run can be expected to rehearse the new one. */
function findUnrehearsedChange(facts: VerdictFacts): FindingDraft | null {
  const { system, snapshot, shortages } = facts;
  if (snapshot?.whyUnrehearsed === undefined) return null;
  const passed = listPassed(facts);
  if (passed.length === 0 || passed.some(({ coverage }) => coverage.snapshot === snapshot.latest)) return null;
  return {
    code: 'not-rehearsed',
    level: 'at-risk',
    text: `Production has changed, and the nightly run could not rehearse the new snapshot ${snapshot.latest ?? ''}.`,
    evidence: snapshot.whyUnrehearsed,
    action: actionFor(system, shortages?.rehearsal == null ? 'rehearse' : 'choose-sandbox'),
  };
}

export function findNotRehearsed(facts: VerdictFacts): FindingDraft | null {
  const { system, sandboxObstacle, lacksSandbox, sandboxLack, shortages } = facts;
  if (listPassed(facts).length > 0) return null;
  const because = (text: string, action?: Fix['action']): FindingDraft => ({
    code: 'not-rehearsed',
    level: 'not-rehearsed',
    subject: 'Rehearsal',
    text,
    action: action === undefined ? null : actionFor(system, action),
  });
  if (sandboxObstacle != null) return because(`Only a live rebuild tests the whole recovery. ${sandboxObstacle}`);
  if (lacksSandbox) {
    const more = sandboxLack == null ? '' : ` A full rehearsal also requires: ${sandboxLack}`;
    return because(`${NO_SANDBOX}${more}`, 'add-sandbox');
  }
  if (sandboxLack != null) return because(`A full rehearsal requires: ${sandboxLack}`);
  if (shortages?.rehearsal != null) return because(shortages.rehearsal, 'choose-sandbox');
  return because(whyNotRehearsed(facts), 'rehearse');
}

function describeEarlier(id: string, { snapshot }: VerdictFacts): string {
  const change = snapshot?.hasChangedSince?.(id) === false ? '' : '; production has changed since';
  return ` That was snapshot ${id}${change}.`;
}

const hasSeveralChecks = ({ passed, skipped }: HealthSummary): boolean => passed + skipped > 1;

export function describeReady(facts: VerdictFacts): string {
  const { system, snapshot, isFromLocalFile, links, now } = facts;
  const [passed] = listPassed(facts);
  if (passed === undefined) throw new Error(`${system} has neither a finding nor a rehearsal`);
  const { scope, snapshot: id } = passed.coverage;
  const how = `${snapshot === undefined ? 'Started' : 'Rebuilt'} in a ${scope === 'live' ? 'live recovery' : 'rehearsal'}`;
  const changed = id === null || id === snapshot?.latest ? '' : describeEarlier(id, facts);
  const blind = isFromLocalFile ? ' The snapshot is from a local file, so drift is not checked.' : '';
  const { health } = passed.coverage;
  const checks = health === undefined || !hasSeveralChecks(health) ? '' : ` ${describeHealth(health)}`;
  const routes = (links?.outside_routes ?? []).map((route) => ` Not compared: ${describeOutsideRoute(route)}.`);
  return `${how} ${formatAgo(passed.at, now)}, and ${describePass(passed, facts)}${checks}${routes.join('')}${changed}${blind}`;
}

function describePass(passed: Attempt, facts: VerdictFacts): string {
  if (!isFullyCompared(passed.coverage)) return `passed its health check. ${whyNotCompared(passed, facts)}`.trim();
  const accepted = listOpenDifferences(passed.coverage, new Map()).length;
  const untried = listUntried(facts.comparisons.load(passed.coverage.comparison)?.rows ?? []);
  const rest = untried.length === 0 ? '' : ` Not compared: ${listSome(untried)}.`;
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
  if (last.result === 'unchecked')
    return `The last ${nameRun(last)} does not count. ${describeOpenChecks(last.coverage.health) ?? ''}`;
  if (last.result === 'unconfirmed') {
    const advice = facts.hasHealthCheck ? WEAK_HEALTH_CHECK : NO_HEALTH_CHECK;
    return `${advice} ${whyNotCompared(last, facts)}`.trim();
  }
  if (last.result === 'different' && isCurrent(last, now)) return 'No full rehearsal has matched production yet.';
  return `The last full rehearsal was ${formatAgo(last.at, now)}. It counts for ${REHEARSAL_VALID_DAYS} days.`;
}
