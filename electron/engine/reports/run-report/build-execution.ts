/** Builds section 7: one row per step, plus the steps that were not executed and the reasons. */
import { RESULT_LABELS } from '../../../contract/health-results.ts';
import { describeOperator } from '../../../contract/run/operator.ts';
import type { Report, ReportLine, ReportStep } from '../../../contract/report.ts';
import type { RunView, StepView } from '../../../contract/run.ts';
import { isStageStep, stagesOfRun, type StageStatus } from '../../../contract/run/stages.ts';
import { formatUtcTime } from '../../../contract/wording.ts';
import { clockSetBackMs } from '../../../contract/run/clock-reading.ts';
import type { CheckedApproval } from './build-approvals.ts';
import type { RunFacts } from './run-facts.ts';
import { actionsShown } from '../../../contract/run/step-commands.ts';

/** Each step's planned start and end in wall-clock milliseconds, as forecast when the run started. */
export type PlannedTimes = ReadonlyMap<string, { start: number; end: number }>;
/** Tool versions found by readiness checks, keyed by SHA-256 or name. */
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

/** A step completed before a takeover is attributed to the person who ran it on the other laptop. */
function executorOf(
  { id, there, state, started_at }: StepView,
  { operator, taken_over, pace, handovers }: RunView,
  facts: RunFacts,
): string | null {
  const isThere = there !== undefined && there.state === state;
  // A step started by its stage is attributed to the operator at that time.
  const earlier =
    pace === undefined || started_at === null || isThere
      ? undefined
      : handovers.find(({ at }) => at > started_at)?.from;
  const name =
    facts.executors.get(id) ??
    earlier ??
    (isThere ? taken_over?.operator : operator && describeOperator(operator)) ??
    null;
  return isThere ? `${name ?? 'unknown operator'}, on ${there.device}` : name;
}

export function programBaseName(program: string): string {
  return program.split(/[/\\]/u).at(-1) ?? program;
}

function stepVerdict(step: StepView): ReportStep['verdict'] {
  if (step.simulated && step.state !== 'waiting') return 'simulated';
  if (step.check_result === 'failed') return 'fail';
  switch (step.state) {
    case 'succeeded':
      return step.check_result === undefined ? 'pass' : 'open';
    case 'failed':
    case 'unknown':
      return 'fail';
    case 'skipped':
    case 'deferred':
    case 'not_executed':
      return 'not executed';
    case 'overridden':
      return step.attempts > 0 ? 'fail' : 'not executed'; // An override does not undo a failed attempt.
    case 'pending':
    case 'waiting':
    case 'running':
      return 'open';
  }
}

/** Returns the step's duration. Uses the monotonic clock if the system clock changed during the step. */
function measureSeconds({ id, started_at, finished_at }: StepView, { readings }: RunFacts): number | null {
  if (started_at === null || finished_at === null) return null;
  const start = Date.parse(started_at);
  const end = Date.parse(finished_at);
  const from = readings.get(id)?.find(({ wall }) => wall === start);
  const to = readings.get(id)?.findLast(({ wall }) => wall === end);
  return (end - start + (from === undefined || to === undefined ? 0 : clockSetBackMs(from, to))) / 1000;
}

/** Describes why the step deviated from the runbook and whether it missed its deadline. */
function deviationOf({ state, reason: why, due, unjudged, walked, check_result: result }: StepView): string | null {
  if (walked !== undefined) return why ?? null;
  const reason = state === 'overridden' && why !== undefined ? `Overridden: ${why}` : why;
  const open =
    unjudged === undefined ? undefined : `Not verified because the command did not run: ${unjudged.join('; ')}`;
  const late =
    due?.met === false && due.by !== null ? `Missed deadline: due by ${formatUtcTime(due.by)} UTC` : undefined;
  const reasons = [reason, result && `Health check: ${RESULT_LABELS[result]}`, open, late].filter(
    (part) => part !== undefined,
  );
  return reasons.length === 0 ? null : reasons.join('. ');
}

export function listNotExecuted(view: RunView): Report['not_executed'] {
  const states: readonly string[] = ['skipped', 'deferred', 'not_executed', 'pending'];
  return view.steps
    .filter(({ state }) => states.includes(state))
    .map(({ id, title, reason }) => ({ id, title, why: reason ?? 'the run ended before this step' }));
}

const LINE_STATES: Readonly<Record<StageStatus, ReportLine['state']>> = {
  pending: 'open',
  ready: 'open',
  running: 'open',
  waiting: 'open',
  blocked: 'open',
  failed: 'failed',
  unknown: 'failed',
  done: 'done',
  different: 'partly done',
  partial: 'partly done',
  simulated: 'simulated',
  'not-run': 'not run',
  'not-restored': 'not restored',
  'not-needed': 'not needed',
};

export function buildLines(view: RunView, now: Date): ReportLine[] {
  return stagesOfRun(view, now.getTime()).map(({ id, number, title, status, target_s, elapsed_s }) => ({
    number,
    title,
    state: LINE_STATES[status],
    target_s,
    measured_s: view.mode === 'tabletop' ? null : elapsed_s, // Discussion time is not recovery time.
    steps: view.steps.filter((step) => step.phase === id && isStageStep(step)).map((step) => step.id),
  }));
}

function rowsOrActions(step: StepView): Pick<ReportStep, 'rows' | 'actions'> {
  const actions = actionsShown(step).map(({ name, commands, done }) => ({ title: name, commands, done }));
  if (actions.length > 0) return { actions };
  return step.rows === undefined ? {} : { rows: step.rows.map(({ values, done }) => ({ values, done })) };
}
