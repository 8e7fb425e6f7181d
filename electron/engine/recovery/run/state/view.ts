/**
 * Builds the external views of a run: the stable JSON document for the command line and the richer view for the
 * renderer.
 */
import { ANNOUNCE_HOST_KEY, OLD_HOST_KEYS } from '../../../../contract/rebuild-offers.ts';
import { canOnlyBeAborted } from './plan-version.ts';
import { shellPipeline } from '../../../../contract/quoting.ts';
import type { RunDocument, RunView } from '../../../../contract/run.ts';
import { describeOperator, Operator } from '../../../../contract/run/operator.ts';
import { viewMovedHosts } from './moved-hosts.ts';
import { SITE_HANDOVER, SiteHandover } from '../../../../contract/rebuild.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { iso, formatUtcTime } from '../../../../contract/wording.ts';
import { stepTimeWindow } from './step-time-window.ts';
import { measureRpo, measureRto, runClockMs, wholeSeconds } from './clocks.ts';
import { HandoverNotes } from '../../../../contract/run/events.ts';
import { comparisonOf, type RunState, type StepState, type TimeInterval } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { type Forecast, forecastRun } from './forecast.ts';
import { viewAudiences } from './audiences.ts';
import { hasStages } from './stage-pace.ts';
import { messageSchedule } from './messages.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { RunStatus } from '../../../../contract/vocabulary.ts';
import { viewExercise } from './tabletop/view-exercise.ts';
import { type RunViewSources, toSpan, viewStep, fillAtRoot } from './view-step.ts';
import { describeCreatedRole, isRoleFixed } from '../../../../contract/run/created-roles.ts';
import { summariseTabletop } from './tabletop/summarise-tabletop.ts';
import { measureCoverage } from './coverage.ts';
import { formatClusterAddress } from '../../../../contract/cluster-address.ts';
import { formatHostAddress } from '../../../../contract/host-address.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { effectOf, ProductionComparison } from '../../../../contract/production-comparison.ts';
import {
  isHealthCheck,
  judgeChecksOfStep,
  listHealthReports,
  listImpliedHealth,
  loadHealthReport,
} from './health-results.ts';
import { findJobsOnlyCheck, lacksServer, listOmittedRestores, listRestores } from './unrestored.ts';
import { isWalked, plannedExtraMs } from './walk.ts';

export function runStatusOf(run: RunState, isOwned: boolean): RunStatus {
  if (run.finished !== null) return run.finished.state;
  if (!isOwned && run.parked === null) return 'interrupted';
  const any = (test: (step: StepState) => boolean): boolean => run.order.some(test);
  if (any((step) => step.effect !== null || step.retrying !== null || step.undoing !== null)) return 'running';
  if (any((step) => step.state === 'failed' && !step.abandonedByGoto && run.aborted === null)) return 'failed';
  if (
    run.parked !== null ||
    any((step) => step.state === 'waiting' || (step.state === 'unknown' && !step.abandonedByGoto))
  )
    return 'waiting';
  return 'running';
}

export function viewRun(run: RunState, sources: RunViewSources): RunView {
  const forecast = sources.forecast ?? forecastRun(run, sources.now);
  const now = sources.alive ? sources.now : run.last; // the clocks of an interrupted run are stopped
  const spans = spansByStep(run.stretches);
  const { front } = run.plan.snapshot.root.runbook;
  const rto = measureRto(run);
  const ofRebuild = viewRebuild(run, sources);
  const omitted = new Set(listOmittedRestores(run).map(({ step }) => step));
  const restores = new Set(listRestores(run).map(({ step }) => step));
  const isJobsOnly = findJobsOnlyCheck(run) !== undefined;
  const isDown = lacksServer(run);
  const health = loadHealthReport(listHealthReports(run), listImpliedHealth(run), (blob) => sources.load(blob));
  const expected = isDown || run.restoredAt !== null ? null : forecast.restored;
  return {
    ...head(run, sources, now, forecast),
    steps: run.order.map((step) => {
      const view = viewStep(run, step, { sources, now, forecast, spans: spans.get(step.plan.path) ?? [] });
      if (isWalked(run, step)) view.is_walked = true;
      if (restores.has(step)) view.is_restore = true;
      if (isHealthCheck(run, step)) view.is_health_check = true;
      const checked = judgeChecksOfStep(run, step);
      if (checked !== undefined) view.check_result = checked;
      if (omitted.has(step)) return { ...view, shortfall: 'not-restored' };
      if (isJobsOnly && (view.verb === 'load-images' || view.verb === 'install'))
        return { ...view, shortfall: 'partial' };
      const differs = view.verb === 'compare' ? effectOf(ofRebuild.rebuild?.comparison?.rows ?? []) : null;
      return differs === null ? view : { ...view, differs };
    }),
    title: front.title,
    system: front.system,
    seq: run.seq,
    signature: run.created.signature,
    operator: run.operator && Operator.parse(run.operator),
    operators: [...new Set(run.operators.map(describeOperator))],
    present: run.present,
    phases: run.plan.phases.map(({ id, title, budget }) => ({
      id,
      title,
      budget_s: budget === undefined ? null : durationSeconds(budget),
      ...lineStart(run, id),
    })),
    ...(hasStages(run) ? { pace: run.stepByStep ? 'steps' : 'lines' } : {}),
    spans: run.stretches.map(toSpan),
    params: sources.params?.() ?? run.plan.snapshot.root.params,
    values: [],
    changed_values: [...run.changedValues],
    ...viewMovedHosts(run),
    copies: [...run.chosenCopies.values()],
    restored: [...run.restoredCopies.values()],
    ...(run.createdRoles.length === 0 ? {} : { created_roles: [...run.createdRoles] }),
    ...ofRebuild,
    ...(health === undefined ? {} : { health_checks: health }),
    ...(run.created.what === undefined ? {} : { what: run.created.what }),
    ...viewEnding(run),
    ...(run.approvalHistory.length === 0 ? {} : { approval_history: [...run.approvalHistory] }),
    interruptions: run.interruptions,
    targets: [],
    commands: run.commands.map((command) => ({
      ...command,
      state: command.state === 'running' && !sources.alive ? 'unknown' : command.state,
      output: sources.commandOutput?.(command.number) ?? (command.kept === null ? null : sources.load(command.kept)),
    })),
    status_updates: [...run.statusUpdates],
    notes: run.notes,
    attachments: run.attachments,
    dead: [...run.dead],
    lost: [...(front.lost ?? [])],
    injects: run.injects,
    survivors: run.order.flatMap(({ plan, survivors }) =>
      survivors.map((survivor) => ({ step: plan.path, ...survivor })),
    ),
    current: currentStep(run),
    lookout: listWarnings(run, now),
    ...(run.created.wrong_clock === undefined ? {} : { wrong_clock: run.created.wrong_clock }),
    begun_at: iso(run.createdAt.wall),
    restored_at: run.restoredAt === null || isDown ? null : iso(run.restoredAt.wall),
    forecast_restored: iso(expected),
    work_left_s: forecast.workLeft === null || run.restoredAt !== null ? null : wholeSeconds(forecast.workLeft),
    slack_s:
      rto.target_s === null || expected === null || run.created.outage_at === null
        ? null
        : wholeSeconds(Date.parse(run.created.outage_at) + rto.target_s * 1000 - plannedExtraMs(run) - expected),
    messages: messageSchedule(run, (audience) => audience.when === undefined || sources.wanted?.(audience) !== false),
    audiences: viewAudiences(run, {
      now,
      forecast,
      wanted: (audience) => sources.wanted?.(audience) ?? null,
      fill: fillAtRoot(run, sources),
    }),
    handovers: run.handovers.map(({ at, from, to, statement }) => ({
      at: iso(at.wall),
      from: from.name,
      to: to.name,
      ...parseHandoverNotes(sources.load(statement)),
    })),
    checkpoint_words: sources.checkpointWords ?? null,
    ...(run.exercise === null ? {} : { exercise: viewExercise(run, run.exercise, now, forecast.restored) }),
  };
}

const viewEnding = ({ aborted, closing }: RunState): Pick<RunView, 'aborted' | 'closing'> => ({
  ...(aborted === null ? {} : { aborted }),
  ...(closing === null ? {} : { closing }),
});

function viewRebuild(run: RunState, sources: RunViewSources): Pick<RunView, 'rebuild'> {
  if (!isRebuild(run.plan)) return {};
  const captured = (name: string): string | null =>
    run.order.find(({ captures }) => name in captures)?.captures[name] ?? null;
  const handover = SiteHandover.safeParse(JSON.parse(captured(SITE_HANDOVER) ?? 'null')).data ?? null;
  const { snapshot, places } = run.plan.snapshot.root.runbook.system?.definition ?? {};
  const host = places?.[snapshot?.on ?? ''];
  const fill = fillAtRoot(run, sources);
  const site = run.mode === 'live' && typeof host === 'object' ? host : null;
  // The operator can decide this until the cutover.
  if (handover?.has_host_keys === true && fill('{{host_keys}}') !== OLD_HOST_KEYS)
    handover.action_items.push(ANNOUNCE_HOST_KEY);
  let server: string | null = null;
  if (site !== null && 'ssh' in site) server = formatHostAddress(fill(site.ssh), fill(String(site.port ?? '')));
  if (site !== null && 'kubernetes' in site)
    server = formatClusterAddress(fill(site.kubernetes) || 'current', fill(site.namespace ?? ''));
  const progress = { server, snapshot: captured('snapshot_id'), handover, ...findLacking(run) };
  return { rebuild: { site: modelOf(snapshot)?.site ?? 'server', ...progress, ...loadComparison(run, sources) } };
}

function loadComparison(run: RunState, sources: RunViewSources): { comparison?: ProductionComparison } {
  const summary = comparisonOf(run);
  const text = summary === undefined ? null : sources.load(summary.blob);
  return text === null ? {} : { comparison: ProductionComparison.parse(JSON.parse(text)) };
}

function findLacking({ mode, order }: RunState): { lacking?: string } {
  const lacking = order.find(({ plan }) => plan.block.at?.verb === 'check-target')?.plan.block.proven_by;
  return mode === 'rehearsal' && lacking !== undefined ? { lacking } : {};
}

function lineStart({ lineStarts }: RunState, phase: string): { started_at?: string } {
  const at = lineStarts.get(phase) ?? null;
  return at === null ? {} : { started_at: iso(at.wall) };
}

function head(
  run: RunState,
  { alive }: Pick<RunViewSources, 'alive'>,
  now: ClockReading,
  forecast: Forecast,
): Omit<RunDocument, 'steps'> {
  return {
    id: run.id,
    runbook: run.created.runbook,
    mode: run.mode,
    state: runStatusOf(run, alive),
    outage_at: run.created.outage_at,
    ...(run.outageCorrections.length === 0 ? {} : { outage_corrections: [...run.outageCorrections] }),
    declared_at: run.created.declared_at,
    finished_at: run.finished === null ? null : iso(run.finished.at.wall),
    ...(canOnlyBeAborted(run) ? { abort_only: true } : {}),
    rto: measureRto(run),
    rpo: measureRpo(run),
    ...(run.mode === 'tabletop' ? {} : { coverage: measureCoverage(run) }),
    clocks: {
      tool_s: wholeSeconds(runClockMs(run, 'tool', now)),
      human_s: wholeSeconds(runClockMs(run, 'human', now)),
      blocked_s: wholeSeconds(runClockMs(run, 'blocked', now)),
    },
    forecast_finish: forecast.finish === null ? null : iso(forecast.finish),
    ...(run.created.incident === undefined ? {} : { incident: run.created.incident }),
    ...takenOver(run),
    ...leftBehind(run),
    ...(run.serverIsolated === undefined ? {} : { server_isolated: run.serverIsolated }),
    ...leftRunning(run),
    ...(run.exercise === null ? {} : { tabletop: summariseTabletop(run, run.exercise) }),
  };
}

/** A rehearsal that left temporary resources behind does not pass, even if all of its steps succeeded. */
function leftBehind({ mode, finished, scratch }: RunState): Pick<RunDocument, 'left_behind'> {
  if (mode !== 'rehearsal' || finished === null) return {};
  const left = [...scratch]
    .filter(([, { gone, checked }]) => !gone || !checked)
    .map(([name, one]) => `${name}: ${one.left ?? 'not removed'}`);
  return left.length === 0 ? {} : { left_behind: left };
}

function leftRunning({ order }: RunState): Pick<RunDocument, 'left_running'> {
  const left = order.flatMap(({ plan, leftRunning: service, commands }) =>
    service === null
      ? []
      : [
          {
            step: plan.path,
            pids: [...service.pids],
            command: commands !== null && 'inline' in commands ? shellPipeline(commands.inline) : plan.title,
            stop: [...service.stop],
          },
        ],
  );
  return left.length === 0 ? {} : { left_running: left };
}

function takenOver({ created: { taken_over } }: RunState): Pick<RunDocument, 'taken_over'> {
  if (taken_over === undefined) return {};
  const { events: _events, ...shown } = taken_over;
  return { taken_over: shown };
}

/** Returns the summary of a run for lists. */
export function summariseRun(
  run: RunState,
  { now, alive, forecast }: Pick<RunViewSources, 'now' | 'alive' | 'forecast'>,
): RunSummary {
  const { front } = run.plan.snapshot.root.runbook;
  return {
    ...head(run, { alive }, alive ? now : run.last, forecast ?? forecastRun(run, now)),
    title: front.title,
    system: front.system,
  };
}

function spansByStep(stretches: readonly TimeInterval[]): Map<string, TimeInterval[]> {
  const byStep = new Map<string, TimeInterval[]>();
  for (const stretch of stretches) {
    const own = byStep.get(stretch.step);
    if (own === undefined) byStep.set(stretch.step, [stretch]);
    else own.push(stretch);
  }
  return byStep;
}

/** Returns placeholder text if the blob is missing. Verifying the audit log reports which one. */
function parseHandoverNotes(text: string | null): HandoverNotes {
  const missing = 'missing from the audit log';
  return text === null ? { done: missing, running: missing, worries: missing } : HandoverNotes.parse(JSON.parse(text));
}

/** Returns the run's warnings. Missed deadlines have no event, so they are derived from the clock. */
function listWarnings(run: RunState, now: ClockReading): string[] {
  const late = run.order.flatMap((step) => {
    const due = stepTimeWindow(run, step, now);
    if (due?.met !== false || due.by === null) return [];
    const end = step.state === 'succeeded' || step.state === 'overridden' ? 'finished late' : 'has not finished';
    return [`Step ${step.plan.number} (${step.plan.title}): was due by ${formatUtcTime(iso(due.by))} UTC but ${end}`];
  });
  const mended = run.createdRoles.filter((role) => isRoleFixed(role, run.commands)).map(describeCreatedRole);
  return [...run.lookout.filter((text) => !mended.some((warning) => text.endsWith(warning))), ...late];
}

/**
 * Returns the step that needs the operator's attention. The priority is failed, waiting for input, running, then next.
 */
function currentStep(run: RunState): string | null {
  const first = (test: (step: StepState) => boolean): string | null => run.order.find(test)?.plan.path ?? null;
  const isAsked = (step: StepState): boolean => step.state === 'waiting' && step.waitingFor !== 'third-party';
  return (
    first((step) => (step.state === 'failed' || step.state === 'unknown') && !step.abandonedByGoto) ??
    // When pacing by stage, work is started first and messages are sent while it runs.
    (hasStages(run) ? (first((step) => isAsked(step) && step.waitingFor !== 'message') ?? first(isAsked)) : null) ??
    first((step) => step.state === 'waiting') ??
    first((step) => step.state === 'running' && step.plan.block.kind !== 'call') ??
    first((step) => step.state === 'pending')
  );
}
