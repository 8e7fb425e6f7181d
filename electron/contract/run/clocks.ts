/** The clocks of a run: tool, human and blocked time, RTO and RPO. Milliseconds inside, seconds in documents. */
import { isLateCopy } from '../copies.ts';
import type { RunDocument } from '../run.ts';
import { durationSeconds } from '../scalars.ts';
import type { ExerciseState } from '../tabletop/state.ts';
import { outageStart } from './cadence.ts';
import { type RunState, type TimeInterval, elapsedMs } from './state.ts';
import type { ClockReading } from './clock-reading.ts';

export type ClockName = 'tool' | 'human' | 'blocked';

/** Waiting for an approval and waiting after a failure are human time; waiting for a third party is not. */
const CLOCK_OF: Readonly<Record<TimeInterval['what'], ClockName>> = {
  tool: 'tool',
  human: 'human',
  approval: 'human',
  halted: 'human',
  blocked: 'blocked',
};

/** Length of one stretch, open ones up to `now`. */
export function intervalMs(stretch: TimeInterval, now: ClockReading): number {
  return elapsedMs(stretch.from, stretch.to ?? now);
}

/** What one step spent on a clock: the sum of its stretches. */
export function stepClockMs(stretches: readonly TimeInterval[], clock: ClockName, now: ClockReading): number {
  return stretches.reduce(
    (sum, stretch) => (CLOCK_OF[stretch.what] === clock ? sum + intervalMs(stretch, now) : sum),
    0,
  );
}

/** What the run spent on a clock: lanes that run side by side count once. */
export function runClockMs(run: RunState, clock: ClockName, now: ClockReading): number {
  const spans = run.stretches
    .filter(({ what }) => CLOCK_OF[what] === clock)
    .map((stretch) => ({ from: stretch.from.wall, to: stretch.from.wall + intervalMs(stretch, now) }));
  spans.sort((a, b) => a.from - b.from);
  let total = 0;
  let covered = Number.NEGATIVE_INFINITY;
  for (const { from, to } of spans) {
    if (to > covered) total += to - Math.max(from, covered);
    covered = Math.max(covered, to);
  }
  return total;
}

export function wholeSeconds(ms: number): number {
  return Math.round(ms) / 1000;
}

/** From the declared outage to the service restored, or to the end of the run when no step restores it. */
export function measureRto(run: RunState): RunDocument['rto'] {
  const target = run.plan.snapshot.root.runbook.front.targets?.rto;
  const target_s = target === undefined ? null : durationSeconds(target);
  const achieved_s = run.exercise?.started == null ? realRecovery(run) : exerciseRecovery(run, run.exercise);
  return { target_s, achieved_s, met: target_s === null || achieved_s === null ? null : achieved_s <= target_s };
}

/** A run in which nothing was done recovered nothing, however quickly it was over. */
function realRecovery(run: RunState): number | null {
  if (run.mode !== 'tabletop' && !run.order.some(({ state, simulated }) => state === 'succeeded' && !simulated))
    return null;
  const end = run.restoredAt?.wall ?? (run.finished?.state === 'succeeded' ? run.finished.at.wall : null);
  if (end === null || run.created.outage_at === null) return null;
  // Nobody knows whether the clock was right before it was set or after, so the longer time counts.
  const hidden = Math.max(0, run.clockSetBack.untilRestored);
  return wholeSeconds(Math.max(0, end + hidden - Date.parse(run.created.outage_at)));
}

/** On the exercise clock, where H+0:00 is the outage. What was not walked to its end recovered nothing. */
function exerciseRecovery(run: RunState, { restored, lastOver, ended }: ExerciseState): number | null {
  if (restored !== null) return wholeSeconds(restored);
  return run.finished?.state === 'succeeded' && ended?.whole === true && lastOver !== null
    ? wholeSeconds(lastOver)
    : null;
}

/**
 * From the newest recovered row to the outage; of several recovered parts, the one that lost most.
 * With a late copy more may be lost than that, so only a figure that is over the target stands.
 */
export function measureRpo(run: RunState): RunDocument['rpo'] {
  const target = run.plan.snapshot.root.runbook.front.targets?.rpo;
  const target_s = target === undefined ? null : durationSeconds(target);
  const measured = [...run.rpos.values()].sort(
    (a, b) => b.achievedMs - a.achievedMs || Date.parse(a.newestAt) - Date.parse(b.newestAt),
  )[0];
  const atLeast = measured === undefined ? null : wholeSeconds(measured.achievedMs);
  const hasLateCopy = [...run.restoredCopies.values()].some((copy) => isLateCopy(copy, outageStart(run)));
  const achieved_s = hasLateCopy && (atLeast ?? 0) <= (target_s ?? Infinity) ? null : atLeast;
  return {
    target_s,
    achieved_s,
    met: target_s === null || achieved_s === null ? null : achieved_s <= target_s,
    newest_at: measured?.newestAt ?? null,
    ...(hasLateCopy ? { has_late_copy: true } : {}),
  };
}
