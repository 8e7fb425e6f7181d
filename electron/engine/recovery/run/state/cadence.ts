/**
 * Computes when each audience is next due an update. Times are epoch milliseconds on the run's clock. In a tabletop
 * this is the exercise clock, where H+0:00 is the incident start.
 */
import type { Audience } from '../../../../contract/runbook.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { exerciseClockAt } from './tabletop/state.ts';
import type { RunState } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';

/** Converts a clock reading to the time on the run's clock. */
export function runClockAt(run: RunState, at: ClockReading): number {
  return run.exercise === null ? at.wall : incidentStartOf(run) + exerciseClockAt(run.exercise, at);
}

export function incidentStartOf(run: RunState): number {
  return run.created.outage_at === null ? run.createdAt.wall : Date.parse(run.created.outage_at);
}

/**
 * The schedule counts from the incident declaration, or else from the run start. In a tabletop it counts from the start
 * of the exercise clock.
 */
function begunAt(run: RunState): number {
  if (run.exercise !== null) return incidentStartOf(run);
  return run.created.declared_at === null ? run.createdAt.wall : Date.parse(run.created.declared_at);
}

/** Returns when the message after `last` is due, counting from `begun`. Returns null if none is scheduled. */
function nextMessageDue(
  { every, within, after }: { every?: string | undefined; within?: string | undefined; after?: string | undefined },
  begun: number,
  last: number | null,
): number | null {
  if (last === null) {
    const first = within ?? after ?? (every === 'continuous' ? undefined : every);
    return first === undefined ? null : begun + durationSeconds(first) * 1000;
  }
  return every === undefined || every === 'continuous' ? null : last + durationSeconds(every) * 1000;
}

/**
 * Returns when an audience is next due an update, or null if none is scheduled, for example because the run has ended
 * or the audience knows that service is restored.
 */
export function audienceDueAt(run: RunState, audience: Audience): number | null {
  if (
    run.finished !== null ||
    (run.exercise !== null && (run.exercise.started === null || run.exercise.ended !== null))
  )
    return null;
  const last = run.sent.findLast((message) => message.audience === audience.id);
  const due = nextMessageDue(audience, begunAt(run), last?.moment ?? null);
  if (due === null || run.restoredAt === null) return due;
  const restored = run.exercise === null ? run.restoredAt.wall : incidentStartOf(run) + (run.exercise.restored ?? 0);
  const isOnlyForLongOnes = last === undefined && audience.after !== undefined && audience.within === undefined;
  if (isOnlyForLongOnes) return due <= restored ? due : null; // no update if service was restored before it was due
  return last !== undefined && last.at.wall >= run.restoredAt.wall ? null : due;
}

/** Records a sent message. The audience's next update is scheduled from this time. */
export function recordSentMessage(
  run: RunState,
  { audience, channel, reached }: { audience: string; channel: string; reached: string },
  at: ClockReading,
): void {
  const known = run.plan.snapshot.root.runbook.audiences.find(({ id }) => id === audience);
  run.sent.push({
    audience,
    channel,
    at,
    reached,
    seq: run.seq,
    moment: runClockAt(run, at),
    due: known === undefined ? null : audienceDueAt(run, known),
  });
}
