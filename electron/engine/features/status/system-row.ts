/** Builds the row of one system from the facts that the caller has collected. No side effects. */
import { factsOf } from '../../../contract/backup-facts.ts';
import { mainCheckOf } from '../../../contract/health-checks.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { compareTitles } from '../../runbooks/format/compare-titles.ts';
import type { ScheduledExercise } from '../../../contract/exercises.ts';
import type { SystemRow } from '../../../contract/home.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import { isMeasuredRecovery, judgeExercise, type RunSummary } from '../../../contract/run/summary.ts';
import { withParts } from '../../audit-log/action-items/runbook-parts.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import type { VerificationLevel } from '../../../contract/vocabulary.ts';
import type { RestoreTestMark } from '../../recovery/point-selection/test-results.ts';
import { listSystemBackups } from '../../recovery/point-selection/backup-series.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import type { SystemLinks } from '../../snapshots/links/link-systems.ts';
import { findDowntime } from './downtime.ts';
import {
  type BackupTests,
  judgeBackupTests,
  listOwnLosses,
  withMissingBackups,
  withOldContent,
} from './judge-backup-tests.ts';
import {
  describeProbeImage,
  findSandboxLack,
  findSandboxObstacle,
} from '../../runbooks/system-file/cluster/sandbox-cluster.ts';
import { judgeSystem } from './judge-system.ts';
import { sandboxOf, hasSandbox } from '../system-plan/sandbox-target.ts';
import type { LinkedFacts } from './linked-facts.ts';
import type { LaptopFacts } from './read-laptop-facts.ts';
import { type Attempt, chooseRecoveryTime, listAttempts } from './rehearsals.ts';
import { compareWorstFirst, distinctChecks, judgeRequiredChecks, withoutRepeatedChecks } from './system-checks.ts';
import { isRebuild } from '../../../contract/step.ts';
import { sourceKindOf, isFromLocalFile, type SystemFile } from '../../../contract/system.ts';
import { withoutFalseAges } from './backup-history.ts';
import { modelOf, bootsOwnSoftware } from '../../runbooks/system-file/platforms/models.ts';
import type { SystemComparisons } from '../../../contract/production-comparison.ts';
import { selectCompared } from './rebuild-comparison.ts';
import { backupComparisonOf } from '../../../contract/backup-comparison.ts';
import { type JudgedDependency, judgeUnloaded, withDatabaseLoss } from './judge-dependencies.ts';
import { findExceededRto, judgeCapacity, type Capacity } from './judge-capacity.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { withFirstSeen } from '../../findings/first-seen.ts';
import { findCompared } from './judge-rehearsals.ts';
import type { Chain } from './map/chain.ts';
import { withPublishedResults } from './published-results.ts';
import { findLoops } from './map/loops.ts';
import { findUnstoredServer } from './unstored-server.ts';
import type { Need } from '../../../contract/links.ts';
import { acceptancesFor, findServerShare, limitToShare, type ServerShare, usesBackup } from './server-share.ts';
import type { VerdictFacts } from './verdict-facts.ts';
import { findNeverMeasured } from '../../findings/never-measured.ts';
import { lostServerOf } from '../../../contract/lost-server.ts';
import { isImported } from '../../runbooks/format/drafts/imported-steps.ts';
import { isOnlyPlan } from '../../../contract/plan-only.ts';
import { systemName } from '../../../contract/wording.ts';
import { viewPlan } from './judge-plan.ts';
import { judgeStandby } from './judge-standby.ts';
import { addressOfStandby } from '../../runbooks/system-file/standby-of.ts';
import { expectedSeconds } from '../../../contract/recovery-time.ts';

export interface SystemFacts extends LaptopFacts {
  /** Excludes the examples if they are hidden. */
  runbooks: readonly Runbook[];
  /** Keyed by runbook id. */
  readiness: ReadonlyMap<string, ReadinessReport>;
  /** Latest first. For finished runs, only those that `selectLatestRuns` chooses are required. */
  runs: readonly RunSummary[];
  drills: readonly ScheduledExercise[];
  /** Open incidents first, then latest first within each group. */
  incidents?: readonly IncidentView[];
  marks: readonly RestoreTestMark[];
  /** Derived from all systems, also if `runbooks` has only those of one. */
  suspicions?: Suspicions;
  linked?: LinkedFacts;
  /** Unix time in milliseconds. */
  now: number;
}

/** A row with what only the engine needs of its verdict. */
export interface JudgedSystem extends SystemRow {
  inputs: { backupProblem: BackupTests['problem']; attempts: readonly Attempt[] };
  /** Reads the rows from the audit log. A list of systems does not need them. */
  loadComparisons: () => SystemComparisons;
}

export function withoutInputs({ inputs: _inputs, loadComparisons: _load, ...row }: JudgedSystem): SystemRow {
  return row;
}

export function runbooksOf(system: string, runbooks: readonly Runbook[]): Runbook[] {
  return runbooks.filter(({ front }) => front.system === system);
}

export function idsByTitle(runbooks: readonly Runbook[]): string[] {
  return runbooks
    .map(({ front }) => front)
    .sort(compareTitles)
    .map(({ id }) => id);
}

/** A row that is still being built is null, because edited files can have a cycle. */
type KnownRows = Map<string, JudgedSystem | null>;

function judgeDependencies(system: string, facts: SystemFacts, known: KnownRows): JudgedDependency[] {
  const { runbooks: all = [], invalid = [] } = facts.linked ?? {};
  const declared = runbooksOf(system, all).flatMap((runbook) => runbook.system?.definition.depends_on ?? []);
  const { depends_on: names = declared, covered = [] } = facts.linked?.links.get(system) ?? {};
  return names
    .filter((name) => known.get(name) !== null)
    .flatMap((name) => {
      const valid = runbooksOf(name, all).length > 0;
      const row = valid ? systemRow(name, { ...facts, runbooks: all }, known) : null;
      const unloaded = judgeUnloaded(name, { valid, invalid: invalid.includes(name) });
      const needs = covered.flatMap((one) => (one.system === name ? one.need : []));
      const used = row && judgeForClient(row, needs, { ...facts, runbooks: all }, known);
      return [used, unloaded].filter((judged) => judged !== null);
    });
}

/** Only a gap in what a container uses of a server system lowers the container's verdict. */
function judgeForClient(row: JudgedSystem, needs: readonly Need[], facts: SystemFacts, known: KnownRows): JudgedSystem {
  const { system, findings } = row;
  const runbooks = runbooksOf(system, facts.runbooks);
  if (!runbooks.some((one) => modelOf(one.system?.definition.snapshot)?.isWholeServer)) return row;
  const share = findServerShare(needs, { deployment: deploymentOf(system, facts), runbooks, findings });
  if (share === null) return row;
  return buildRow(system, facts, judgeDependencies(system, facts, new Map(known).set(system, null)), share);
}

export function systemRow(system: string, facts: SystemFacts, known: KnownRows = new Map()): JudgedSystem {
  const built = known.get(system);
  if (built) return built;
  known.set(system, null);
  const row = buildRow(system, facts, judgeDependencies(system, facts, known));
  known.set(system, row);
  return row;
}

function buildRow(
  system: string,
  facts: SystemFacts,
  dependencies: readonly JudgedDependency[],
  share?: ServerShare,
): JudgedSystem {
  const links = facts.linked?.links.get(system);
  const { incidents = [], marks, now } = facts;
  const runbooks = runbooksOf(system, facts.runbooks);
  const inherited = runbooks.find((one) => one.system !== undefined)?.system;
  const definition = inherited?.definition;
  const settings = definition?.snapshot;
  const reports = runbooks
    .flatMap((runbook) => {
      const report = facts.readiness.get(runbook.front.id) ?? facts.linked?.readinessOf(runbook);
      return report === undefined ? [] : [withoutRepeatedChecks(report, runbook, runbooks)];
    })
    .sort(compareWorstFirst);
  const required = judgeRequiredChecks(reports);
  const ids = withParts(runbooks).map(({ front }) => front.id);
  const runs = facts.runs.filter(({ runbook }) => ids.includes(runbook.id));
  const drill = lastExercise(withParts(runbooks), runs);
  const objectives = objectivesOf(runbooks, drill);
  const comparisons = facts.comparisonsOf(system);
  const nightly = facts.nightlyRehearsals(system);
  const acceptances = acceptancesFor(share, comparisons.acceptances);
  const attempts = listAttempts(runs, nightly, settings !== undefined, runbooks, acceptances, facts.settledRebuilds);
  const kitTime = findKitTime(system, facts);
  const measured = chooseRecoveryTime(runs, settings === undefined ? [] : attempts, kitTime);
  const time = withRto(measured, objectives.rto_s);
  const down = findDowntime(system, incidents, now);
  const downSince = down?.since ?? null;
  const series = listSystemBackups(runbooks, marks)
    .filter(({ check }) => usesBackup(share, check))
    .map((backup) => withoutFalseAges(backup, now));
  const tests = judgeBackupTests(series, objectives.rpo_s, downSince, now, {
    system,
    suspicions: facts.suspicions?.get(system) ?? [],
  });
  const compared = backupComparisonOf(reports.flatMap((report) => report.checks));
  const byContent = withOldContent(tests, compared, objectives.rpo_s, downSince, now);
  const backups = withMissingBackups(byContent, facts.missingBackups(series, runbooks));
  const dependsOnClock = reports.some(
    (report) => report.wrong_clock !== undefined && report.checks.some((one) => one.depends_on_clock),
  );
  const checks = distinctChecks(reports);
  const ownLoss = listOwnLosses(series.length === 0 ? [] : [backups.lostSeconds], settings, checks, now);
  const capacity = judgeCapacity({ runbooks, checks, time, rto_s: objectives.rto_s }, facts);
  const { figures, findings: ofTime } = judgeTime({ system, definition, dependencies }, capacity.figures, facts);
  const schedule = facts.drills.filter(({ runbook }) => ids.includes(runbook));
  const plan = isOnlyPlan(inherited, checks, runbooks.some(isImported)) ? viewPlan(runs, schedule) : undefined;
  const verdictFacts: VerdictFacts = {
    plan,
    stored: [
      ...facts.storedFindings(system, runbooks),
      ...ofTime,
      ...findNeverMeasured(system, lostServerOf(deploymentOf(system, facts))),
      ...findUnstoredServer(system, allRunbooksOf(facts)),
      ...findLoops(system, chainOf(facts)),
    ],
    shortages: capacity.shortages,
    hasSandbox: hasSandbox(definition),
    bootsOwnSoftware: bootsOwnSoftware(definition),
    system,
    required,
    backups,
    attempts,
    isRehearsedElsewhere: kitTime !== null,
    comparisons,
    down,
    now,
    checks,
    notNeeded: definition?.not_needed ?? {},
    snapshot: settings === undefined ? undefined : facts.snapshotOf(system),
    isFromLocalFile: isFromLocalFile(settings),
    hasHealthCheck: settings === undefined || mainCheckOf(inherited?.definition) !== undefined,
    isInCluster: modelOf(settings)?.site === 'cluster',
    lacksSandbox: modelOf(settings)?.sandbox === 'namespace' && sandboxOf(definition) === null,
    sandboxObstacle: obstacleOf(inherited, facts),
    sandboxLack: lackOf(inherited, checks),
    dependsOnClock,
    lockedSystems: facts.lockedSystems,
    links,
    dependencies,
    rpoSeconds: objectives.rpo_s,
  };
  const judged = judgeSystem(limitToShare(share, verdictFacts));
  const row: JudgedSystem = {
    system,
    name: systemName(system),
    ...namesOf(system, inherited, runbooks, links),
    checked: checks.some(({ checked_at }) => checked_at !== null),
    backup: latestBackup(reports),
    key: keyLevel(reports),
    site: siteOfSystem(runbooks),
    ...findLastPass(attempts),
    last_drill: drill,
    next_due: nextDue(schedule),
    plan_only: plan,
    ...figures,
    lost_s: dependsOnClock ? null : withDatabaseLoss(ownLoss, dependencies, links?.covered),
    ...objectives,
    ...alarmsOf(backups),
    ...(down?.isLeftDown === true ? { is_left_down: true } : {}),
    ...judged,
    findings: withFirstSeen(judged.findings, facts.firstSeen),
    inputs: { backupProblem: backups.problem, attempts },
    loadComparisons() {
      const shown = findCompared({ attempts, comparisons, now }) ?? selectCompared(attempts, comparisons);
      return {
        backup: compared,
        rebuild: comparisons.load(shown?.coverage.comparison),
      };
    },
  };
  return withPublishedResults(row, facts.nightlyServer, { runbooks, testedAt: findLastTest(checks), now });
}

interface TimedSystem {
  system: string;
  definition: SystemFile | undefined;
  dependencies: readonly JudgedDependency[];
}

/** A current standby shortens the recovery time. */
function judgeTime(
  { system, definition, dependencies }: TimedSystem,
  measured: Capacity['figures'],
  facts: SystemFacts,
) {
  const address = addressOfStandby(definition);
  if (address === null)
    return { figures: measured, findings: findExceededRto(system, measured, bootsOwnSoftware(definition)) };
  const { standbyEvents: events = [], suspicions, now } = facts;
  const isSuspect = (suspicions?.get(system) ?? []).some(({ until }) => until === null);
  const waitSeconds = Math.max(0, ...dependencies.map(({ recovery_time: time }) => (time ? expectedSeconds(time) : 0)));
  const standby = judgeStandby({ system, address, events, isSuspect, waitSeconds, time: measured.recovery_time, now });
  const figures = { ...measured, recovery_time: standby.time, standby: standby.status };
  return { figures, findings: [...findExceededRto(system, figures), ...standby.findings] };
}

const withRto = (time: SystemRow['recovery_time'], rto_s: number | null) => time && { ...time, rto_s };

/** Any check counts for a system without backups. */
function findLastTest(checks: readonly CheckResult[]): string {
  const { backups = checks } = Object.groupBy(checks, ({ kind }) => (kind === 'backup' ? 'backups' : 'others'));
  return (
    backups
      .flatMap(({ checked_at }) => checked_at ?? [])
      .toSorted()
      .at(-1) ?? ''
  );
}

export const chainOf = (facts: SystemFacts): Chain =>
  (facts.linked && facts.chainOf?.(facts.linked)) ?? { items: [], links: [] };

const allRunbooksOf = ({ linked, runbooks }: SystemFacts) => linked?.runbooks ?? runbooks;

function findLastPass(attempts: readonly Attempt[]): Pick<SystemRow, 'rehearsed_at' | 'was_live'> {
  const passed = attempts.find(({ result }) => result === 'passed');
  return { rehearsed_at: passed?.at ?? null, was_live: passed?.coverage.scope === 'live' };
}

const findKitTime = (system: string, { kitTimes = [] }: SystemFacts) =>
  kitTimes.find((one) => one.system === system)?.time ?? null;

function lackOf(inherited: Runbook['system'], checks: readonly CheckResult[]): string | null {
  if (inherited === undefined) return null;
  const { definition } = inherited;
  const lacksProbe = checks.some(({ evidence }) => evidence['lacks_probe_image'] === true);
  return findSandboxLack(definition) ?? (lacksProbe ? describeProbeImage(definition.system) : null);
}

function obstacleOf(inherited: Runbook['system'], facts: SystemFacts): string | null {
  if (inherited === undefined || modelOf(inherited.definition.snapshot)?.sandbox !== 'namespace') return null;
  return findSandboxObstacle(inherited.definition) ?? facts.findUnconfinable?.(inherited.definition.system) ?? null;
}

function alarmsOf({ ransomware, suspicion }: BackupTests): Pick<SystemRow, 'ransomware' | 'suspicion'> {
  return { ...(ransomware === undefined ? {} : { ransomware }), ...(suspicion === undefined ? {} : { suspicion }) };
}

function namesOf(
  system: string,
  inherited: Runbook['system'],
  runbooks: readonly Runbook[],
  links: SystemLinks | undefined,
): Pick<SystemRow, 'title' | 'source' | 'depends_on' | 'runbooks' | 'main_runbook'> {
  const settings = inherited?.definition.snapshot;
  const rebuilds = settings === undefined ? [] : runbooks.filter(isRebuild);
  return {
    title: inherited?.title ?? runbooks[0]?.front.title ?? system,
    source: settings === undefined ? null : sourceKindOf(settings),
    depends_on: links?.depends_on ?? [...new Set(inherited?.definition.depends_on)],
    runbooks: idsByTitle(runbooks),
    main_runbook: idsByTitle(rebuilds.length > 0 ? rebuilds : runbooks)[0] ?? '',
  };
}

/** If the runbooks have different RTOs, the RTO of the one that was measured applies. */
function objectivesOf(
  runbooks: readonly Runbook[],
  drill: SystemRow['last_drill'],
): Pick<SystemRow, 'rto_s' | 'rpo_s'> {
  const all = (which: 'rto' | 'rpo'): number[] =>
    runbooks.flatMap(({ front }) => optionalSeconds(front.targets?.[which]) ?? []);
  const ofRun = new Set(all('rto')).size === 1 || drill?.run == null ? null : drill.rto_target_s;
  return { rto_s: ofRun ?? all('rto')[0] ?? null, rpo_s: all('rpo')[0] ?? null };
}

function level(check: CheckResult): VerificationLevel | null {
  return factsOf(check.evidence).level ?? null;
}

function latestBackup(reports: readonly ReadinessReport[]): SystemRow['backup'] {
  const check = reports
    .flatMap(({ checks }) => checks)
    .find(({ kind, checked_at }) => kind === 'backup' && checked_at !== null);
  return check === undefined ? null : { level: level(check), at: check.checked_at, summary: check.summary };
}

/**
 * Reports only L4 (the key decrypts a sample of this backup). L3 (the key matches its fingerprint) and lower are not
 * shown.
 */
function keyLevel(reports: readonly ReadinessReport[]): SystemRow['key'] {
  const held = reports.flatMap(({ checks }) => checks).filter(({ outcome, expired }) => outcome === 'pass' && !expired);
  const proven = held.find(
    (check) => check.kind === 'known-answer' || (check.kind === 'backup' && level(check) === 'key-proven'),
  );
  return proven === undefined ? null : { level: 'L4', at: proven.checked_at };
}

export function lastExercise(runbooks: readonly Runbook[], runs: readonly RunSummary[]): SystemRow['last_drill'] {
  const ids = runbooks.map(({ front }) => front.id);
  const run = runs.find((one) => ids.includes(one.runbook.id) && isMeasuredRecovery(one));
  if (run !== undefined) {
    return {
      run: run.id,
      title: run.title,
      kind: run.mode,
      at: run.finished_at ?? run.declared_at ?? '',
      rto_s: run.rto.achieved_s,
      rto_target_s: run.rto.target_s,
      rpo_s: run.rpo.achieved_s,
      rpo_target_s: run.rpo.target_s,
      status: judgeExercise(run),
    };
  }
  const past = runbooks
    .flatMap(({ front }) => (front.history ?? []).map((row) => ({ row, targets: front.targets })))
    .sort((a, b) => compareCodeUnits(b.row.date, a.row.date))[0];
  if (past === undefined) return null;
  return {
    run: null,
    title: past.row.test,
    kind: 'history',
    at: `${past.row.date}T00:00:00.000Z`,
    rto_s: optionalSeconds(past.row.rto),
    rto_target_s: optionalSeconds(past.targets?.rto),
    rpo_s: optionalSeconds(past.row.rpo),
    rpo_target_s: optionalSeconds(past.targets?.rpo),
    status: past.row.status,
  };
}

function nextDue(schedule: readonly ScheduledExercise[]): SystemRow['next_due'] {
  const [next] = schedule.toSorted((a, b) => compareCodeUnits(a.at, b.at));
  return next === undefined
    ? null
    : { title: next.title, at: next.at, overdue_days: next.overdue_days, runbook: next.runbook };
}

function deploymentOf(system: string, facts: SystemFacts) {
  return facts.deploymentOf?.(system) ?? null;
}
