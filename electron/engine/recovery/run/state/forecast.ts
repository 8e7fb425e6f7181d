/**
 * Estimates when a run will end from the critical path of the remaining steps. It uses measured times where available,
 * and budgets otherwise.
 */
import { durationSeconds } from '../../../../contract/scalars.ts';
import { isStageStep } from '../../../../contract/run/stages.ts';
import { stepTimeWindow } from './step-time-window.ts';
import { type PlannedStep, restoresService, runbookOf } from './plan.ts';
import { type RunState, type StepState, elapsedMs } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { isImported } from '../../../runbooks/format/drafts/imported-steps.ts';

export interface Forecast {
  /** Start and end of each unfinished step, in epoch milliseconds. */
  steps: ReadonlyMap<string, { start: number; end: number }>;
  /** Null if the run has ended, or while a step is failed, because the time to fix it is unknown. See also `lacksTimes`. */
  finish: number | null;
  /** End of the step that restores service, or else the end of the run. */
  restored: number | null;
  /** Milliseconds of work remaining until `restored`. Also set while a step is failed. */
  workLeft: number | null;
}

const NO_FORECAST: Forecast = { steps: new Map(), finish: null, restored: null, workLeft: null };

/** Returns a step's duration in milliseconds from earlier runs or its budget, or null if it has neither. */
function ownTimeMs(run: RunState, { block, sha256 }: PlannedStep): number | null {
  if (block.kind === 'call') return 0; // the child steps carry the time
  if (block.modes?.[run.mode] === 'skip') return 0;
  return (
    run.plan.snapshot.measured[sha256] ?? (block.budget === undefined ? null : durationSeconds(block.budget) * 1000)
  );
}

/** Steps without their own estimate share the remaining budget of their stage. */
function expectedTimes(run: RunState): (step: PlannedStep) => number {
  const shares = new Map<string, number>();
  for (const { id, budget } of run.plan.phases) {
    if (budget === undefined) continue;
    const times = run.plan.steps
      .filter(({ phase, block }) => phase === id && isStageStep(block))
      .map((step) => ownTimeMs(run, step));
    const left = times.reduce<number>((rest, time) => rest - (time ?? 0), durationSeconds(budget) * 1000);
    const untimed = times.filter((time) => time === null).length;
    if (left > 0 && untimed > 0) shares.set(id, Math.round(left / untimed));
  }
  return (step) => ownTimeMs(run, step) ?? (isStageStep(step.block) ? shares.get(step.phase) : undefined) ?? 0;
}

/** Many imported plans state no times. A step without one would count as instant, and the run as on track. */
function lacksTimes(run: RunState): boolean {
  if (run.exercise !== null || !isImported(runbookOf(run.plan, ''))) return false;
  return run.restoredAt === null && run.order.some((step) => !isSettled(step) && ownTimeMs(run, step.plan) === null);
}

/** @param ruledOut returns true for a pending step on a branch that was not taken */
export function forecastRun(
  run: RunState,
  now: ClockReading,
  ruledOut: (step: StepState) => boolean = () => false,
): Forecast {
  if (run.finished !== null) return NO_FORECAST;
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
  // In a tabletop, the exercise clock determines how long a failure takes.
  if (isStuck && run.exercise === null) return { steps, finish: null, restored: null, workLeft };
  const hasFailedWalk = run.order.some(({ walked }) => walked?.answer === 'failed');
  if (hasFailedWalk || lacksTimes(run)) return NO_FORECAST;
  return { steps, finish, restored: restored ?? finish, workLeft };
}

const FIRST = 0;
/** Deferred steps are offered again after all other steps. */
const WHEN_THE_OTHERS_ARE_OVER = 1;
/** Applies to rehearsals. A live run skips teardown steps unless they opt in. */
const TEARDOWN = 2;

/** Returns the round in which a step runs, or null if it will not run. */
function turnOf({ mode }: RunState, { plan: { block }, state, reoffered }: StepState): number | null {
  if (block.teardown === true && mode === 'rehearsal') return TEARDOWN;
  if (block.teardown === true && mode === 'live' && block.modes?.live !== 'run') return null;
  return state === 'deferred' || reoffered ? WHEN_THE_OTHERS_ARE_OVER : FIRST;
}

/** @param from the earliest start time */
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

/** A called runbook starts when the dependencies of its call step have finished. */
function startOfCall(run: RunState, path: string, ends: ReadonlyMap<string, number>, now: ClockReading): number {
  const call = run.steps.get(path);
  return Math.max(now.wall, ...(call?.plan.needs ?? []).map((need) => ends.get(need) ?? now.wall));
}
