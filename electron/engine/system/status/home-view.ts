/**
 * Builds the home view: one row per system, worst first, and an overall headline. No side effects, because the caller
 * collects the input.
 */
import { isKnownGap, type ActionItem } from '../../../contract/after-action.ts';
import type { UnavailableDependency } from '../../../contract/outage.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import { joinWithAnd, systemName, pluralize, formatDuration, toSentence } from '../../../contract/wording.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { isReadyToRun, type ProofLevel, type ReadinessState } from '../../../contract/vocabulary.ts';
import type { IncidentView } from '../../../contract/incident-view.ts';
import { mostUrgentWork, Recoverable, type HomeView, type SystemRow } from '../../../contract/home.ts';
import { isMeasuredRecovery, type RunSummary } from '../../../contract/run/summary.ts';
import { withParts } from '../../../contract/runbook-parts.ts';
import { blocksRecovery } from '../../record/outage/dependencies.ts';
import { DEMO_ID } from '../../../contract/demo.ts';
import type { ScheduledDrill } from '../../../contract/drill.ts';
import { describeMissingRunbook } from '../../proof/readiness/build-readiness-report.ts';
import type { ProofMark } from '../../recovery/copies/proof-marks.ts';
import { listSystemBackups } from './backup-history.ts';
import { answerForSystem } from './recoverable.ts';
import { describeLastClean, RANSOMWARE } from '../../../contract/comparison.ts';
import { isFailedBackup } from '../../../contract/failed-backup.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { compareTitles } from '../../../contract/compare-titles.ts';
import { linesOfRunbook } from '../../../contract/run/lines.ts';

export interface HomeFacts {
  /** Excludes the examples if they are hidden. */
  runbooks: readonly Runbook[];
  examples: { hidden: boolean; runbooks: readonly Runbook[] };
  invalidRunbooks?: number;
  /** Keyed by runbook id. */
  readiness: ReadonlyMap<string, ReadinessReport>;
  /** Latest first. For finished runs, only the last one per runbook, mode and result is required. */
  runs: readonly RunSummary[];
  drills: readonly ScheduledDrill[];
  kit: HomeView['kit'];
  /** Names of the currently enrolled people. */
  people: readonly string[];
  hasProvenBackup: boolean;
  hasTimer?: boolean;
  dead: readonly string[];
  /** Open incidents first, then latest first within each group. */
  incidents?: readonly IncidentView[];
  /** Most urgent first. */
  findings: readonly ActionItem[];
  marks: readonly ProofMark[];
  /** Unix time in milliseconds. */
  now: number;
}

const WORST_FIRST: readonly ReadinessState[] = ['NOT_READY', 'NEEDS_VERIFICATION', 'READY_WITH_OVERRIDES', 'READY'];

export function createHomeView(facts: HomeFacts): HomeView {
  const { examples } = facts;
  const exampleIds = new Set(examples.runbooks.map(({ front }) => front.id));
  const own = facts.runbooks.filter(({ front }) => !exampleIds.has(front.id));
  const systems = systemRows({ ...facts, runbooks: own });
  const tested = facts.marks.findLast(({ runbook }) => own.some(({ front }) => front.id === runbook));
  const samples = examples.runbooks.filter(({ front }) => front.id !== DEMO_ID);
  const exampleRows = examples.hidden ? [] : systemRows({ ...facts, runbooks: samples });
  const hasOwnRun = facts.runs.some(({ runbook }) => runbook.id !== DEMO_ID);
  const isFresh = !hasOwnRun && facts.people.length === 0 && !facts.hasProvenBackup;
  const open = liveFirst(facts.runs.filter(({ state }) => state !== 'succeeded' && state !== 'aborted'));
  const incidents = liveFirst((facts.incidents ?? []).filter(({ state }) => state === 'open'));
  const urgent = mostUrgentWork(incidents[0], open[0]);
  return {
    ...(urgent !== null && 'incident' in urgent
      ? incidentHeadline(urgent.incident, [...systems, ...exampleRows])
      : headline(systems, open, isFresh)),
    ...(tested === undefined ? {} : { last_tested: { at: tested.at, has_timer: facts.hasTimer === true } }),
    setup: {
      people: [...facts.people],
      has_proven_backup: facts.hasProvenBackup,
    },
    systems,
    invalid_runbooks: facts.invalidRunbooks ?? 0,
    demo: viewDemo(facts),
    examples: {
      hidden: examples.hidden,
      all: systemsOf(samples).map((system) => ({ system, runbooks: idsByTitle(runbooksOf(system, samples)) })),
      systems: exampleRows,
    },
    dead: [...facts.dead],
    kit: facts.kit,
    drills: facts.drills.map(({ title, runbook, kind, at, overdue_days }) => ({
      title,
      runbook,
      kind,
      at,
      overdue_days,
    })),
    findings: facts.findings
      .filter((item) => !item.closed && !isKnownGap(item))
      .map(({ id, title, runbook, due, severity, status, overdue_days }) => ({
        id,
        title,
        runbook,
        due,
        severity: severity ?? 'medium',
        status,
        overdue_days,
      })),
    open_runs: open,
    incidents,
  };
}

function systemsOf(runbooks: readonly Runbook[]): string[] {
  return [...new Set(runbooks.map(({ front }) => front.system))];
}

function runbooksOf(system: string, runbooks: readonly Runbook[]): Runbook[] {
  return runbooks.filter(({ front }) => front.system === system);
}

function idsByTitle(runbooks: readonly Runbook[]): string[] {
  return runbooks
    .map(({ front }) => front)
    .sort(compareTitles)
    .map(({ id }) => id);
}

function viewDemo({ examples, runs }: HomeFacts): HomeView['demo'] {
  const demo = examples.runbooks.filter(({ front }) => front.id === DEMO_ID);
  return {
    stages: demo.flatMap(linesOfRunbook).map(({ title, steps }) => ({ title, steps: steps.length })),
    result: lastDrill(demo, runs),
  };
}

function systemRows(facts: HomeFacts): SystemRow[] {
  return systemsOf(facts.runbooks)
    .map((system) => systemRow(system, facts))
    .sort(
      (a, b) =>
        Number(b.ransomware !== undefined) - Number(a.ransomware !== undefined) ||
        Recoverable.options.indexOf(a.recoverable) - Recoverable.options.indexOf(b.recoverable) ||
        compareCodeUnits(a.system.toLowerCase(), b.system.toLowerCase()),
    );
}

/** Moves live recoveries ahead of exercises and otherwise preserves the order. */
function liveFirst<T extends { mode: string }>(things: readonly T[]): T[] {
  return [...things.filter(({ mode }) => mode === 'live'), ...things.filter(({ mode }) => mode !== 'live')];
}

function rank(state: ReadinessState): number {
  return WORST_FIRST.indexOf(state);
}

type Headline = { headline: string; detail: string };

function incidentHeadline({ title, mode, total, members }: IncidentView, systems: readonly SystemRow[]): Headline {
  const names = (states: readonly string[]): string[] => [
    ...new Set(members.filter(({ state }) => states.includes(state)).map(({ system }) => systemName(system))),
  ];
  const back =
    total.of === 0
      ? 'No systems have been added yet.'
      : `${total.recovered} of ${pluralize(total.of, 'system', 'systems')} recovered.`;
  const last =
    total.forecast_s === null
      ? ''
      : ` Full recovery is expected ${formatDuration(total.forecast_s)} after the incident start.`;
  if (mode !== 'live') return { headline: `Incident rehearsal in progress: ${title}`, detail: `${back}${last}` };
  const down = names(['blocked', 'ready', 'open', 'ended']);
  const row = systems.find(({ system, recoverable }) => recoverable === 'down' && down.includes(systemName(system)));
  if (down.length === 0 && total.of > 0)
    return {
      headline: `Recovery of ${names(['recovered']).join(' and ')} is complete`,
      detail: 'Confirm that service is restored, then close the incident.',
    };
  if (row === undefined) return { headline: `Open incident: ${title}`, detail: `${back}${last}` };
  return {
    headline: `${down.join(' and ')} ${down.length === 1 ? 'is' : 'are'} ${row.answer.replace('Down', 'down')}`,
    detail: total.of === 1 ? row.because : `${back}${last}`,
  };
}

function headline(systems: readonly SystemRow[], open: readonly RunSummary[], isFresh: boolean): Headline {
  const live = open.find(({ mode }) => mode === 'live');
  if (live !== undefined)
    return {
      headline: `Live recovery in progress: ${live.title}`,
      detail: 'Open the run to continue. All recorded progress is saved.',
    };
  const [worst] = systems;
  if (worst === undefined)
    return isFresh
      ? {
          headline: 'No backups verified yet',
          detail:
            'Blackstart restores a backup on this laptop and counts the restored data. The backup is not modified.',
        }
      : {
          headline: 'No systems added yet',
          detail: 'Test a backup and save it as a system, or add a runbook.',
        };
  const name = systemName(worst.system);
  if (worst.ransomware !== undefined) {
    const names = systems.flatMap(({ system, ransomware }) => (ransomware === undefined ? [] : [systemName(system)]));
    return { headline: `${RANSOMWARE} in the backups of ${joinWithAnd(names)}`, detail: describeCleanBackups(systems) };
  }
  const others = systems.filter(({ recoverable }) => recoverable === worst.recoverable).length - 1;
  const who = others === 0 ? name : `${name} and ${pluralize(others, 'other system', 'other systems')}`;
  const headlines: Record<Recoverable, string> = {
    down: `${who} ${others === 0 ? 'is' : 'are'} down`,
    no: `${who} cannot be recovered as planned`,
    unknown: `Recoverability of ${who} is not verified`,
    probably: `${who} can probably be recovered now`,
    yes: `${others === 0 ? name : `All ${systems.length} systems`} can be recovered now`,
  };
  return { headline: headlines[worst.recoverable], detail: others === 0 ? worst.because : `${name}: ${worst.because}` };
}

function describeCleanBackups(systems: readonly SystemRow[]): string {
  return systems
    .flatMap(({ system, ransomware }) =>
      ransomware === undefined ? [] : [`For ${systemName(system)}, ${describeLastClean(ransomware)}.`],
    )
    .join(' ');
}

export function systemRow(system: string, facts: Omit<HomeFacts, 'examples'>): SystemRow {
  const runbooks = runbooksOf(system, facts.runbooks);
  const reports = runbooks
    .flatMap(({ front }) => facts.readiness.get(front.id) ?? [])
    .sort((a, b) => rank(a.state) - rank(b.state));
  const row = {
    system,
    title: runbooks.find((one) => one.system !== undefined)?.system?.title ?? runbooks[0]?.front.title ?? system,
    runbooks: idsByTitle(runbooks),
    state: reports[0]?.state ?? 'NEEDS_VERIFICATION',
    why: why(reports),
    checked: reports.some(({ checks }) => checks.some(({ checked_at }) => checked_at !== null)),
    backup: newestBackup(reports),
    key: keyLevel(reports),
    last_drill: lastDrill(withParts(runbooks), facts.runs),
    next_due: nextDue(
      withParts(runbooks).map(({ front }) => front.id),
      facts.drills,
    ),
  };
  const { incidents = [], marks, now } = facts;
  const backups = listSystemBackups(runbooks, marks);
  const answers = answerForSystem(row, { runbooks, backups, incidents, now });
  // The check results may predate the failed restore test.
  const isOutdated = isReadyToRun(row.state) && answers.recoverable === 'no';
  return { ...row, ...answers, ...(isOutdated ? { state: 'NOT_READY', why: answers.because } : {}) };
}

/** Summarises all of a system's runbooks in one sentence. The worst problem takes precedence. */
function why(reports: readonly ReadinessReport[]): string {
  const checks = distinctChecks(reports);
  const blockers = checks.filter(({ severity }) => severity === 'blocker');
  const failed = blockers.find(({ outcome, expired }) => outcome === 'fail' && !expired) ?? checks.find(isFailedBackup);
  if (reports.length === 0) return 'The runbook has errors.';
  const [missing] = reports.flatMap(({ missing_runbooks: ids = [] }) => ids);
  if (missing !== undefined) return describeMissingRunbook(missing);
  const blocked = reports.flatMap(({ dependencies }) => dependencies).find(blocksRecovery);
  if (blocked !== undefined) return describeBlockingDependency(blocked);
  if (failed !== undefined) return toSentence(`${failed.title}: ${failed.summary}`);
  if (blockers.length === 0)
    return 'No required check verifies that a recovery would work. Add one (severity: blocker) to the runbook.';
  const never = blockers.filter(({ checked_at }) => checked_at === null);
  if (never.length === blockers.length)
    return blockers.length === 1
      ? 'The required check has not run yet.'
      : `None of the ${blockers.length} required checks has run yet.`;
  const unproven = blockers.filter(({ outcome, expired }) => outcome === 'unknown' || expired);
  if (unproven.length > 0)
    return `${pluralize(unproven.length, 'check needs', 'checks need')} to run, starting with “${unproven[0]?.title ?? ''}”.`;
  const overridden = checks.find(({ outcome }) => outcome === 'overridden');
  if (overridden !== undefined)
    return `“${overridden.title}” was overridden by ${overridden.override?.by ?? 'an unknown user'}.`;
  if (checks.some(({ outcome }) => outcome === 'fail' || outcome === 'unknown')) return 'All required checks passed.';
  return checks.length === 1 ? 'The check passed.' : `All ${checks.length} checks passed.`;
}

/** Counts a called runbook's check once, unless the call's parameters produce a different result. */
function distinctChecks(reports: readonly ReadinessReport[]): CheckResult[] {
  const keyOf = (runbook: string, { id, outcome, checked_at }: CheckResult): string =>
    [runbook, id.split('/').at(-1), outcome, checked_at].join(' ');
  const own = new Set(
    reports.flatMap(({ runbook, checks }) =>
      checks.flatMap((one) => (one.runbook === undefined ? keyOf(runbook.id, one) : [])),
    ),
  );
  return reports.flatMap(({ checks }) =>
    checks.filter((one) => one.runbook === undefined || !own.has(keyOf(one.runbook, one))),
  );
}

function describeBlockingDependency({ on, because, dependents }: UnavailableDependency): string {
  const stuck = dependents.filter(({ vital, otherwise }) => vital && otherwise === null);
  return `${on} ${because === 'marked' ? 'is marked as down' : 'is down in this scenario'}, and “${stuck[0]?.title ?? ''}”${stuck.length > 1 ? ` and ${pluralize(stuck.length - 1, 'other', 'others')} depend` : ' depends'} on it.`;
}

function level(check: CheckResult): ProofLevel | null {
  return factsOf(check.evidence).level ?? null;
}

function newestBackup(reports: readonly ReadinessReport[]): SystemRow['backup'] {
  const check = reports
    .flatMap(({ checks }) => checks)
    .find(({ kind, checked_at }) => kind === 'backup' && checked_at !== null);
  return check === undefined ? null : { level: level(check), at: check.checked_at, summary: check.summary };
}

/**
 * Reports only L4 (the key decrypts a sample of this backup). L3 (the key matches its public hash) and lower are not
 * shown.
 */
function keyLevel(reports: readonly ReadinessReport[]): SystemRow['key'] {
  const held = reports.flatMap(({ checks }) => checks).filter(({ outcome, expired }) => outcome === 'pass' && !expired);
  const proven = held.find(
    (check) => check.kind === 'known-answer' || (check.kind === 'backup' && level(check) === 'key-proven'),
  );
  return proven === undefined ? null : { level: 'L4', at: proven.checked_at };
}

function lastDrill(runbooks: readonly Runbook[], runs: readonly RunSummary[]): SystemRow['last_drill'] {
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
      status: run.rto.met === false || run.rpo.met === false || run.left_behind !== undefined ? 'missed' : 'met',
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

function nextDue(ids: readonly string[], drills: readonly ScheduledDrill[]): SystemRow['next_due'] {
  const next = drills.filter(({ runbook }) => ids.includes(runbook)).sort((a, b) => compareCodeUnits(a.at, b.at))[0];
  return next === undefined
    ? null
    : { title: next.title, at: next.at, overdue_days: next.overdue_days, runbook: next.runbook };
}
