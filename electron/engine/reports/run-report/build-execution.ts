/** Group 7: a row a step, and what was not done and why. */
import type { Report, ReportLine, ReportStep } from '../../../contract/report.ts';
import type { RunView, StepView } from '../../../contract/run.ts';
import { isLineStep, linesOfRun, type LineStatus } from '../../../contract/run/lines.ts';
import { formatUtcTime } from '../../../contract/wording.ts';
import { clockSetBackMs } from '../../../contract/run/clock-reading.ts';
import type { CheckedApproval } from './build-approvals.ts';
import type { RunFacts } from './run-facts.ts';
import { actionsShown } from '../../../contract/run/step-commands.ts';

/** Wall milliseconds at which a step was to begin and end, by step, as the plan stood when the run began. */
export type PlannedTimes = ReadonlyMap<string, { start: number; end: number }>;
/** What readiness found of a program: by its SHA-256 or its name. */
export type ToolVersions = ReadonlyMap<string, string>;

export function buildExecution(
  view: RunView,
  facts: RunFacts,
  plan: PlannedTimes,
  versions: ToolVersions,
  approvals: readonly CheckedApproval[],
): ReportStep[] {
  return view.steps.map((step) => ({
    ...reportStep(step, view, facts, plan, versions),
    approvers: listApprovers(step, approvals),
  }));
}

function listApprovers({ id, approvals }: StepView, checked: readonly CheckedApproval[]): ReportStep['approvers'] {
  return approvals.map((one) => {
    if (one.verdict === 'refused') return one;
    const found = checked.findLast(({ step, by, at }) => step === id && by === one.by && at === one.at);
    return { ...one, signature: found?.signature ?? { state: 'invalid' } };
  });
}

function reportStep(
  step: StepView,
  view: RunView,
  facts: RunFacts,
  plan: PlannedTimes,
  versions: ToolVersions,
): Omit<ReportStep, 'approvers'> {
  const window = plan.get(step.id);
  const iso = (wall: number | undefined): string | null => (wall === undefined ? null : new Date(wall).toISOString());
  return {
    number: step.number,
    id: step.id,
    title: step.title,
    phase: view.phases.find(({ id }) => id === step.phase)?.title ?? step.phase,
    kind: step.kind,
    state: step.state,
    verdict: stepVerdict(step),
    target_s: step.budget_s,
    measured_s: measureSeconds(step, facts),
    planned_start: iso(window?.start),
    planned_end: iso(window?.end),
    started_at: step.started_at,
    finished_at: step.finished_at,
    tool_s: step.tool_s,
    human_s: step.human_s,
    executor: step.attempts === 0 && step.started_at === null ? null : executorOf(step, view, facts),
    commands: step.commands,
    ...(step.place === undefined ? {} : { place: step.place }),
    ...rowsOrActions(step),
    tools: (facts.tools.get(step.id) ?? []).map(({ program, sha256 }) => ({
      program,
      sha256,
      version: versions.get(sha256 ?? '') ?? versions.get(programBaseName(program)) ?? null,
    })),
    exit_codes: step.exit_codes,
    output: step.output,
    assertions: step.assertions,
    attempts: step.attempts,
    point_of_no_return: step.point_of_no_return,
    deviation: deviationOf(step),
    ...(step.said === undefined ? {} : { said: step.said }),
    ...(step.there === undefined ? {} : { there: step.there }),
  };
}

/** Of a step that was done before the run was taken over: the person who did it there. */
function executorOf(
  { id, there, state, started_at }: StepView,
  { operator, taken_over, pace, handovers }: RunView,
  facts: RunFacts,
): string | null {
  const isThere = there !== undefined && there.state === state;
  // A step that its line started belongs to the operator of that time.
  const earlier =
    pace === undefined || started_at === null || isThere
      ? undefined
      : handovers.find(({ at }) => at > started_at)?.from;
  const name = facts.executors.get(id) ?? earlier ?? (isThere ? taken_over?.operator : operator?.name) ?? null;
  return isThere ? `${name ?? 'nobody named'}, on ${there.device}` : name;
}

export function programBaseName(program: string): string {
  return program.split(/[/\\]/u).at(-1) ?? program;
}

function stepVerdict(step: StepView): ReportStep['verdict'] {
  if (step.simulated && step.state !== 'waiting') return 'simulated';
  switch (step.state) {
    case 'succeeded':
      return 'pass';
    case 'failed':
    case 'unknown':
      return 'fail';
    case 'skipped':
    case 'deferred':
    case 'not_executed':
      return 'not executed';
    case 'overridden':
      return step.attempts > 0 ? 'fail' : 'not executed'; // what ran and did not hold stays a failure, even if the run went on
    case 'pending':
    case 'waiting':
    case 'running':
      return 'open';
  }
}

/** From its start to its end. Where somebody set the clock meanwhile, by the time since boot. */
function measureSeconds({ id, started_at, finished_at }: StepView, { readings }: RunFacts): number | null {
  if (started_at === null || finished_at === null) return null;
  const [start, end] = [Date.parse(started_at), Date.parse(finished_at)];
  const from = readings.get(id)?.find(({ wall }) => wall === start);
  const to = readings.get(id)?.findLast(({ wall }) => wall === end);
  return (end - start + (from === undefined || to === undefined ? 0 : clockSetBackMs(from, to))) / 1000;
}

/** Why it was not done as written, and that it missed the window which the runbook sets. */
function deviationOf({ state, reason: why, due, unjudged }: StepView): string | null {
  const reason = state === 'overridden' && why !== undefined ? `Overridden: ${why}` : why;
  const open =
    unjudged === undefined ? undefined : `Not checked, because its program did not run: ${unjudged.join('; ')}`;
  const late =
    due?.met === false && due.by !== null
      ? `Later than planned: it was due by ${formatUtcTime(due.by)} UTC`
      : undefined;
  const reasons = [reason, open, late].filter((part) => part !== undefined);
  return reasons.length === 0 ? null : reasons.join('. ');
}

export function listNotExecuted(view: RunView): Report['not_executed'] {
  const states: readonly string[] = ['skipped', 'deferred', 'not_executed', 'pending'];
  return view.steps
    .filter(({ state }) => states.includes(state))
    .map(({ id, title, reason }) => ({ id, title, why: reason ?? 'the run ended before it' }));
}

const LINE_STATES: Readonly<Record<LineStatus, ReportLine['state']>> = {
  pending: 'open',
  ready: 'open',
  running: 'open',
  waiting: 'open',
  blocked: 'open',
  failed: 'failed',
  unknown: 'failed',
  done: 'done',
  partial: 'partly done',
  simulated: 'simulated',
  'not-run': 'not run',
  'not-needed': 'not needed',
};

export function buildLines(view: RunView, now: Date): ReportLine[] {
  return linesOfRun(view, now.getTime()).map(({ id, number, title, status, target_s, elapsed_s }) => ({
    number,
    title,
    state: LINE_STATES[status],
    target_s,
    measured_s: view.mode === 'tabletop' ? null : elapsed_s, // the minutes of a conversation are no recovery time
    steps: view.steps.filter((step) => step.phase === id && isLineStep(step)).map((step) => step.id),
  }));
}

function rowsOrActions(step: StepView): Pick<ReportStep, 'rows' | 'actions'> {
  const actions = actionsShown(step).map(({ name, commands, done }) => ({ title: name, commands, done }));
  if (actions.length > 0) return { actions };
  return step.rows === undefined ? {} : { rows: step.rows.map(({ values, done }) => ({ values, done })) };
}
