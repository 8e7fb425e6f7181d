/** Pure functions that select and summarise the steps in the list. */
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import {
  cannotBeUndone,
  isStageStep,
  stagesOfRun,
  needsPerson,
  openSteps,
  type RunStage,
} from '../../../../../electron/contract/run/stages.ts';
import { stepStatusLabel } from '../../../components/texts.ts';
import { waitingLabel } from '../waiting-label.ts';
import { LINE_PANEL, LINES } from './texts.ts';
import { findLatestOutput } from '../../../../../electron/contract/run/step-commands.ts';

/** These statuses take precedence over a stage's notifications and cleanup steps. */
const ACTIVE: ReadonlySet<RunStage['status']> = new Set(['ready', 'running', 'waiting', 'failed', 'unknown']);

/**
 * Returns the stages for the list. They include their notifications and cleanup steps, so that the current step always
 * has a row.
 */
export function listedStages(view: RunView, now: number): RunStage[] {
  return stagesOfRun(view, now).map((line) => {
    const steps = view.steps.filter(({ phase, off_path }) => phase === line.id && off_path !== true);
    const open = steps.find((step) => !isStageStep(step) && (step.waiting_for !== null || isWorking(step)));
    if (open === undefined || ACTIVE.has(line.status)) return { ...line, steps };
    return { ...line, steps, status: open.state === 'failed' || open.state === 'running' ? open.state : 'waiting' };
  });
}

export function stageOfStep(lines: readonly RunStage[], step: StepView | null | undefined): RunStage | undefined {
  return lines.find(({ steps }) => steps.some(({ id }) => id === step?.id));
}

export function isWorking({ state, kind }: StepView): boolean {
  return state === 'running' && kind !== 'call';
}

/** Returns the step that represents a stage's current position. */
export function leadingStep({ steps }: RunStage): StepView | undefined {
  return (
    steps.find(({ waiting_for }) => waiting_for !== null) ??
    steps.find(isWorking) ??
    steps.find(({ state }) => state === 'pending') ??
    steps.at(-1)
  );
}

/** Returns the range of steps around `at` that fits in `rows`. Hidden steps before and after it take one row each. */
export function visibleRange(count: number, at: number, rows: number): [from: number, to: number] {
  if (count <= rows) return [0, count];
  const from = at - Math.floor((rows - 2) / 2);
  if (from <= 1) return [0, rows - 1];
  return from + rows - 1 >= count ? [count - rows + 1, count] : [from, from + rows - 2];
}

/** Returns the label for a step that has not run yet. */
export function outlookOf(step: StepView): string {
  if (step.not_needed === true) return LINES.leftOut;
  if (step.is_walked === true) return '';
  if (step.simulated) return LINES.simulated;
  if (step.is_conditional === true) return LINES.ifNeeded;
  if (cannotBeUndone(step)) return LINES.noUndo;
  return needsPerson(step) ? LINES.stops : '';
}

export function summariseStep(step: StepView): string {
  const { state, asks, captures, assertions } = step;
  if (state === 'pending' || step.waiting_for === 'start') return outlookOf(step);
  if (state === 'waiting') return waitingLabel(step) ?? '';
  if (step.walked !== undefined && asks?.kind !== 'decide') return stepStatusLabel(step).word.toLowerCase();
  if (
    state !== 'succeeded' ||
    step.simulated ||
    step.by_hand === true ||
    (step.differs ?? step.check_result) !== undefined
  )
    return stepStatusLabel(step).word.toLowerCase();
  if (asks?.kind === 'decide') return asks.options.find(({ id }) => Object.values(captures).includes(id))?.label ?? '';
  // A check's result is a readable sentence. For a command, it is raw output, so use the assertion's title instead.
  return (step.kind === 'check' ? assertions[0]?.actual : assertions[0]?.title) ?? '';
}

/**
 * Returns the step whose output is shown next to the selected one: a running step, or else the last one with output.
 */
export function watchedStep({ steps }: RunView, shown: StepView | null): StepView | null {
  if (shown === null || isWorking(shown)) return null;
  const running = steps.find(isWorking);
  if (running !== undefined || shown.state !== 'waiting') return running ?? null;
  return findLatestOutput(steps, shown);
}

/**
 * The engine estimates a step from its budget or from earlier runs, which may have had a faster link. This moves the
 * steps that wait for a transfer to when it really ends.
 */
export function withTransferEnd(view: RunView, transfer: string, end: number, now: number): RunView {
  const ends = new Map<string, number>();
  const moved = new Set([transfer]);
  const steps = view.steps.map((step) => {
    if (step.forecast === null) return step;
    const planned = { start: Date.parse(step.forecast.start), end: Date.parse(step.forecast.end) };
    if (step.needs.some((id) => moved.has(id))) moved.add(step.id);
    const isWaiting = moved.has(step.id) && step.id !== transfer;
    const start = isWaiting ? Math.max(now, ...step.needs.map((id) => ends.get(id) ?? now)) : planned.start;
    const finish = step.id === transfer ? end : start + planned.end - planned.start;
    ends.set(step.id, finish);
    return { ...step, forecast: { start: new Date(start).toISOString(), end: new Date(finish).toISOString() } };
  });
  return { ...view, steps, ...delayRecovery(view, ends) };
}

/** Keeps the RTO clock from saying "on track" while a transfer will end too late. */
function delayRecovery(view: RunView, ends: ReadonlyMap<string, number>): Partial<RunView> {
  if (view.forecast_restored == null) return {};
  const planned = Date.parse(view.forecast_restored);
  const restoring = view.steps.filter((step) => step.restores_service === true);
  const deciding = restoring.length > 0 ? restoring : view.steps;
  const restored = Math.max(planned, ...deciding.map(({ id }) => ends.get(id) ?? planned));
  return {
    forecast_restored: new Date(restored).toISOString(),
    slack_s: view.slack_s === null ? null : view.slack_s - Math.round((restored - planned) / 1000),
  };
}

/** Returns the upcoming steps that need operator input, earliest first. */
export function comingStops(
  lines: readonly RunStage[],
  isRebuild = false,
): { step: StepView; title: string; at: number }[] {
  return lines
    .flatMap((line) =>
      openSteps(line).flatMap((step, index) => {
        const isStart = index === 0 && line.status === 'pending' && !isRebuild;
        if (step.forecast === null || step.is_conditional === true || !(isStart || needsPerson(step))) return [];
        const title = needsPerson(step) ? step.title : LINE_PANEL.startLine(line.title);
        return [{ step, title, at: Date.parse(step.forecast.start) }];
      }),
    )
    .sort((a, b) => a.at - b.at);
}
