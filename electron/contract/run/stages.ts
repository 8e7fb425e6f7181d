/**
 * Builds the operator's list of stages. A stage is listed if it has work steps; notifications and cleanup steps are
 * excluded.
 */
import type { RunView, StepView } from '../run.ts';
import type { Runbook, Step } from '../runbook.ts';
import { durationSeconds } from '../scalars.ts';
import { isFinalStepStatus } from './final-status.ts';
import { NOT_RESTORED } from '../recovery-time.ts';
import { RESULT_WORDS } from '../results.ts';

interface Line<S> {
  id: string; // id of the runbook section
  number: number;
  title: string;
  target_s: number | null;
  steps: S[];
}
export type RunbookStage = Line<Step>;

export const STAGE_STATUS_LABELS = {
  pending: 'Not started',
  ready: 'Ready',
  running: 'Running',
  waiting: 'Needs input',
  blocked: 'Waiting', // for a third party or another stage
  failed: RESULT_WORDS.failed,
  unknown: 'Interrupted',
  done: 'Done',
  partial: 'Deviations', // not a result: the run as a whole may still pass
  different: 'Differences',
  simulated: 'Simulated',
  'not-run': 'Not run',
  'not-restored': NOT_RESTORED,
  'not-needed': 'Not needed',
} as const;
export type StageStatus = keyof typeof STAGE_STATUS_LABELS;

/** `steps` contains the steps on the branch that was taken, including those of called runbooks. */
export interface RunStage extends Line<StepView> {
  status: StageStatus;
  /** Null until the stage has started. Parallel steps count once. */
  elapsed_s: number | null;
  forecast_start: string | null;
}

/** Accepts a step block or a step view. */
export function isStageStep({ kind, teardown }: { kind: string; teardown?: boolean | undefined }): boolean {
  return kind !== 'notify' && teardown !== true;
}

export function stagesOfRunbook({ phases, steps }: Pick<Runbook, 'phases' | 'steps'>): RunbookStage[] {
  return groupByPhase(
    phases,
    steps.filter(({ block }) => isStageStep(block)),
  ).map(({ phase: { id, title, budget }, ...line }) => ({
    ...line,
    id,
    title,
    target_s: budget === undefined ? null : durationSeconds(budget),
  }));
}

/** @param now epoch milliseconds up to which ongoing work is counted; not needed for a finished run */
export function stagesOfRun(
  { phases, steps, spans }: Pick<RunView, 'phases' | 'steps' | 'spans'>,
  now: number,
): RunStage[] {
  return groupByPhase(phases, steps.filter(isStageStep)).map(({ phase, number, steps: all }) => {
    const taken = all.filter(({ off_path }) => off_path !== true);
    const status = statusOf(taken);
    const ids = new Set(taken.map(({ id }) => id));
    const own = spans.filter(({ step }) => ids.has(step));
    return {
      id: phase.id,
      number,
      title: phase.title,
      target_s: phase.budget_s,
      steps: taken,
      status,
      elapsed_s: own.length === 0 || status === 'ready' ? null : coveredSeconds(own, phase.started_at, now),
      forecast_start: taken.flatMap(({ forecast }) => forecast?.start ?? []).sort()[0] ?? null,
    };
  });
}

/**
 * Returns the remaining steps of a stage. A call is represented by its child steps, unless the call itself needs input.
 */
export function openSteps({ steps }: Pick<RunStage, 'steps'>): StepView[] {
  return steps.filter(
    (step) =>
      (step.state === 'pending' || step.state === 'waiting') &&
      step.not_needed !== true &&
      (step.kind !== 'call' || needsPerson(step)),
  );
}

/**
 * Returns true if the stage is certain to pause at this step. A secret step is not, because the secret may resolve
 * without a prompt.
 */
export function needsPerson(step: StepView): boolean {
  if (step.is_walked === true) return true;
  if (step.simulated) return false;
  const asks = step.asks !== null && step.asks.kind !== 'secret';
  return asks || step.approvals_needed !== null || cannotBeUndone(step) || step.confirm_first === true;
}

export function cannotBeUndone({ point_of_no_return, destructive }: StepView): boolean {
  return point_of_no_return || destructive !== undefined;
}

function groupByPhase<P extends { id: string }, S extends { phase: string }>(
  phases: readonly P[],
  steps: readonly S[],
): { phase: P; number: number; steps: S[] }[] {
  return phases
    .map((phase) => ({ phase, steps: steps.filter((step) => step.phase === phase.id) }))
    .filter((line) => line.steps.length > 0)
    .map((line, index) => ({ ...line, number: index + 1 }));
}

function statusOf(steps: readonly StepView[]): StageStatus {
  if (steps.length === 0) return 'not-needed';
  const asking = steps.filter(({ waiting_for }) => waiting_for !== null && waiting_for !== 'third-party');
  if (asking.some(({ state }) => state === 'failed')) return 'failed';
  // A step of an interrupted run is not prompting yet, and a step abandoned by a `goto` has a finish time.
  if (steps.some((step) => step.state === 'unknown' && (asking.includes(step) || step.finished_at === null)))
    return 'unknown';
  const work = steps.filter(({ kind, state }) => kind !== 'call' || state !== 'running');
  const hasBegun = work.some(({ attempts, kind }) => attempts > 0 && kind !== 'secret');
  if (asking.length > 0)
    return !hasBegun && asking.every(({ waiting_for }) => waiting_for === 'start') ? 'ready' : 'waiting';
  if (work.some(({ state }) => state === 'running')) return 'running';
  if (steps.some(({ waiting_for, state }) => waiting_for === 'third-party' || state === 'deferred')) return 'blocked';
  if (work.some(({ state }) => state === 'pending')) return hasBegun ? 'blocked' : 'pending';
  return work.length < steps.length ? 'running' : endOf(steps);
}

/** A stage is only done if all of its steps actually succeeded. */
function endOf(steps: readonly StepView[]): StageStatus {
  const work = steps.filter(({ id }) => !steps.some((other) => other.id.startsWith(`${id}/`)));
  const isDone = ({ state, simulated }: StepView): boolean => state === 'succeeded' && !simulated;
  const shortfall = steps.findLast((step) => step.shortfall !== undefined)?.shortfall;
  if (shortfall === 'not-restored' || (shortfall === 'partial' && work.some(isDone))) return shortfall;
  if (steps.every(isDone) && steps.some(({ check_result }) => check_result !== undefined)) return 'partial';
  if (steps.every(isDone)) return steps.some(({ differs }) => differs !== undefined) ? 'different' : 'done';
  if (work.some(isDone) || steps.some(({ state, by_hand }) => state === 'overridden' || by_hand === true))
    return 'partial';
  if (steps.some(({ state }) => !isFinalStepStatus(state))) return 'failed';
  return work.some(({ simulated }) => simulated) ? 'simulated' : 'not-run';
}

/**
 * Time spent waiting for a stage to be started is excluded, because the operator may have been busy with another stage.
 */
function coveredSeconds(spans: RunView['spans'], startedAt: string | undefined, now: number): number {
  let covered = startedAt === undefined ? Number.NEGATIVE_INFINITY : Date.parse(startedAt);
  let total = 0;
  for (const { from, to } of spans) {
    const end = to === null ? now : Date.parse(to);
    total += Math.max(0, end - Math.max(Date.parse(from), covered));
    covered = Math.max(covered, end);
  }
  return total / 1000;
}
