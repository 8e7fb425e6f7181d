/** Computes step deadlines from `due: {after, by}`, relative to the incident start. */
import { durationSeconds } from '../../../../contract/scalars.ts';
import { exerciseClockAt } from './tabletop/state.ts';
import type { RunState, StepState } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';

/** Times are epoch milliseconds. A window is only measured and reported; it never delays or starts a step. */
export interface StepTimeWindow {
  after: number | null;
  by: number | null;
  /** Whether the step finished in time. Null if that is not decided yet or the step will no longer run. */
  met: boolean | null;
}

/** Returns null if the step has no time window. */
export function stepTimeWindow(
  run: RunState,
  { plan, state, finishedAt }: StepState,
  now: ClockReading = run.last,
): StepTimeWindow | null {
  const { due } = plan.block;
  if (due === undefined) return null;
  const outage = run.created.outage_at === null ? run.createdAt.wall : Date.parse(run.created.outage_at);
  const at = (duration: string | undefined): number | null =>
    duration === undefined ? null : outage + durationSeconds(duration) * 1000;
  const after = at(due.after);
  const by = at(due.by);
  const { finished, present } = momentsOf(run, plan.path, finishedAt, run.finished?.at ?? now);
  const isDropped = state === 'skipped' || state === 'not_executed';
  const isDone = state === 'succeeded' || state === 'overridden';
  if (by === null || isDropped) return { after, by, met: null };
  if (isDone && finished !== null) return { after, by, met: finished <= by };
  return { after, by, met: present > by ? false : null };
}

/** Returns epoch milliseconds. In a tabletop they follow the exercise clock, where H+0:00 is the incident start. */
function momentsOf(
  run: RunState,
  path: string,
  finishedAt: ClockReading | null,
  now: ClockReading,
): { finished: number | null; present: number } {
  const { exercise } = run;
  if (exercise?.started == null) return { finished: finishedAt?.wall ?? null, present: now.wall };
  const outage = run.created.outage_at === null ? run.createdAt.wall : Date.parse(run.created.outage_at);
  const to = exercise.steps.get(path)?.to ?? null;
  return { finished: to === null ? null : outage + to, present: outage + exerciseClockAt(exercise, now) };
}
