/** When the run will end: the critical path over what is left, from measured times where there are any, else from budgets. */
import { durationSeconds } from '../scalars.ts';
import { isLineStep } from './lines.ts';
import { stepTimeWindow } from './step-time-window.ts';
import { type PlannedStep, restoresService } from './plan.ts';
import { type RunState, type StepState, elapsedMs } from './state.ts';
import type { ClockReading } from './clock-reading.ts';
import { isSettled } from './final-status.ts';

export interface Forecast {
  /** Wall milliseconds, by step that is not over. */
  steps: ReadonlyMap<string, { start: number; end: number }>;
  /** Null when the run is over, and while a step has failed: nobody knows how long that takes to mend. */
  finish: number | null;
  /** Of the step that restores service, else of the run. */
  restored: number | null;
  /** Milliseconds of work until then, also while a step has failed. */
  workLeft: number | null;
}

/** The milliseconds that earlier runs or its budget give a step; null when there is neither. */
function ownTimeMs(run: RunState, { block, sha256 }: PlannedStep): number | null {
  if (block.kind === 'call') return 0; // its children count
  if (block.modes?.[run.mode] === 'skip') return 0;
  return (
    run.plan.snapshot.measured[sha256] ?? (block.budget === undefined ? null : durationSeconds(block.budget) * 1000)
  );
}

/** Steps without a time of their own share what the others leave of the budget of their phase. */
function expectedTimes(run: RunState): (step: PlannedStep) => number {
  const shares = new Map<string, number>();
  for (const { id, budget } of run.plan.phases) {
    if (budget === undefined) continue;
    const times = run.plan.steps
      .filter(({ phase, block }) => phase === id && isLineStep(block))
      .map((step) => ownTimeMs(run, step));
    const left = times.reduce<number>((rest, time) => rest - (time ?? 0), durationSeconds(budget) * 1000);
    const untimed = times.filter((time) => time === null).length;
    if (left > 0 && untimed > 0) shares.set(id, Math.round(left / untimed));
  }
  return (step) => ownTimeMs(run, step) ?? (isLineStep(step.block) ? shares.get(step.phase) : undefined) ?? 0;
}

/** @param ruledOut whether a step that has not begun is known not to be needed, since its branch was not taken */
export function forecastRun(
  run: RunState,
  now: ClockReading,
  ruledOut: (step: StepState) => boolean = () => false,
): Forecast {
  if (run.finished !== null) return { steps: new Map(), finish: null, restored: null, workLeft: null };
  const expectedMs = expectedTimes(run);
  const ends = new Map<string, number>();
  const steps = new Map<string, { start: number; end: number }>();
  let finish = now.wall;
  let restored: number | null = null;
  for (const turn of [FIRST, WHEN_THE_OTHERS_ARE_OVER, TEARDOWN]) {
    const earliest = finish;
    for (const step of run.order) {
      if (isSettled(step) || turnOf(run, step) !== turn) continue;
      const expected = step.state === 'pending' && ruledOut(step) ? 0 : expectedMs(step.plan);
      const window = windowOf(run, step, expected, ends, turn === FIRST ? now : { ...now, wall: earliest }, now);
      ends.set(step.plan.path, window.end);
      if (step.plan.parent !== null) ends.set(step.plan.parent, Math.max(window.end, ends.get(step.plan.parent) ?? 0));
      steps.set(step.plan.path, window);
      finish = Math.max(finish, window.end);
      if (restoresService(run.plan, step.plan)) restored = Math.max(restored ?? 0, window.end);
    }
  }
  const workLeft = (restored ?? finish) - now.wall;
  const isStuck = run.order.some(
    ({ state, abandonedByGoto }) => (state === 'failed' || state === 'unknown') && !abandonedByGoto,
  );
  // At the table the exercise clock decides how long a failure takes.
  if (isStuck && run.exercise === null) return { steps, finish: null, restored: null, workLeft };
  return { steps, finish, restored: restored ?? finish, workLeft };
}

const FIRST = 0;
/** Deferred steps are asked for again when nothing else is left. */
const WHEN_THE_OTHERS_ARE_OVER = 1;
/** In a rehearsal; a live run leaves such steps out unless they say that they belong to it. */
const TEARDOWN = 2;

/** When a step's turn comes; null when it will not come. */
function turnOf({ mode }: RunState, { plan: { block }, state, reoffered }: StepState): number | null {
  if (block.teardown === true && mode === 'rehearsal') return TEARDOWN;
  if (block.teardown === true && mode === 'live' && block.modes?.live !== 'run') return null;
  return state === 'deferred' || reoffered ? WHEN_THE_OTHERS_ARE_OVER : FIRST;
}

/** @param from before which it does not begin */
function windowOf(
  run: RunState,
  step: StepState,
  expected: number,
  ends: ReadonlyMap<string, number>,
  from: ClockReading,
  now: ClockReading,
): { start: number; end: number } {
  if (step.effect !== null) {
    const start = now.wall - elapsedMs(step.effect.since, now);
    return { start, end: Math.max(now.wall, start + expected) };
  }
  const before = step.plan.needs.map((need) => ends.get(need) ?? now.wall);
  const parent =
    step.plan.parent === null || step.plan.needs.length > 0 ? now.wall : startOfCall(run, step.plan.parent, ends, now);
  const opens = step.startedAt === null ? (stepTimeWindow(run, step)?.after ?? now.wall) : now.wall;
  const start = Math.max(from.wall, parent, opens, ...before);
  return { start, end: start + expected };
}

/** A called runbook begins when the needs of its call are over. */
function startOfCall(run: RunState, path: string, ends: ReadonlyMap<string, number>, now: ClockReading): number {
  const call = run.steps.get(path);
  return Math.max(now.wall, ...(call?.plan.needs ?? []).map((need) => ends.get(need) ?? now.wall));
}
