/**
 * The state of a tabletop exercise, derived from its events. Times are milliseconds on the exercise clock unless they
 * are a `ClockReading`.
 */
import type { Runbook } from '../../../../../contract/runbook.ts';
import type { ClockReading } from '../../../../../contract/run/clock-reading.ts';
import {
  parseExerciseTime,
  type ExerciseInject,
  type NoteKind,
  type Participant,
  type ExercisePlan,
  type Presence,
  type Rating,
  type ExpectationVerdict,
} from '../../../../../contract/tabletop/plan.ts';

/** A point in time on both the exercise clock and the real clock. */
export interface ExerciseMoment {
  h_ms: number;
  at: ClockReading;
  by: string;
}

export interface ScoreState extends ExerciseMoment {
  verdict: ExpectationVerdict;
  seen_ms: number;
  note: string | null;
}

export interface InjectState {
  inject: ExerciseInject;
  /** The facilitator edited the inject's content. */
  edited?: true;
  /** When the inject fires automatically, or null if it is fired manually. */
  due_ms: number | null;
  moved: (ExerciseMoment & { from_ms: number | null; reason: string | null }) | null;
  fired: (ExerciseMoment & { timed: boolean; order: number }) | null;
  withdrawn: (ExerciseMoment & { reason: string }) | null;
  scores: Map<number, ScoreState>;
}

export interface ParticipantState extends Participant {
  id: string;
  presence: Presence;
  reason: string | null;
  changed: ExerciseMoment[];
}

export interface ExerciseNote extends ExerciseMoment {
  kind: NoteKind;
  text: string;
  who: string;
  inject: string | null;
  step: string | null;
  owner: string | null;
  due: string | null;
  /** The earlier wording is only in the audit log. */
  corrected?: true;
}

export interface ExerciseState {
  plan: ExercisePlan | null;
  planned: ExerciseMoment | null;
  /** The clock showed `shown` at `since`, and advances at `speed` thousandths of real time. */
  clock: { shown: number; since: ClockReading; speed: number };
  started: ExerciseMoment | null;
  /** History of the facilitator's clock changes. */
  changes: (ExerciseMoment & { speed: number; why: string })[];
  injects: InjectState[];
  people: Map<string, ParticipantState>;
  notes: ExerciseNote[];
  ratings: Map<string, ExerciseMoment & { rating: Rating; reason: string | null }>;
  inDebrief: boolean;
  /** Start and end time of each step. */
  steps: Map<string, { from: number; to: number | null }>;
  /** `restored` is when service was restored, and `lastOver` is when the latest step finished. */
  restored: number | null;
  lastOver: number | null;
  /** `whole` is true if all steps had finished when the exercise ended. */
  ended: (ExerciseMoment & { why: 'over' | 'real-emergency'; reason: string; whole: boolean }) | null;
}

export function newExerciseState(runbook: Runbook, at: ClockReading): ExerciseState {
  return {
    plan: null,
    planned: null,
    clock: { shown: 0, since: at, speed: 0 },
    started: null,
    changes: [],
    injects: runbook.injects.map((inject) => newInjectState(inject)),
    people: new Map(),
    notes: [],
    ratings: new Map(),
    inDebrief: false,
    steps: new Map(),
    restored: null,
    lastOver: null,
    ended: null,
  };
}

export function newInjectState(inject: ExerciseInject): InjectState {
  return { inject, due_ms: parseExerciseTime(inject.at), moved: null, fired: null, withdrawn: null, scores: new Map() };
}

/** Returns the time on the exercise clock at `now`. */
export function exerciseClockAt({ clock }: ExerciseState, now: ClockReading): number {
  const real = Math.max(0, clock.since.boot === now.boot ? now.up - clock.since.up : now.wall - clock.since.wall);
  return clock.shown + Math.floor((real * clock.speed) / 1000);
}

/** Pauses the exercise clock as of `at`. */
export function pauseExerciseClock(exercise: ExerciseState, at: ClockReading): void {
  exercise.clock = { shown: exerciseClockAt(exercise, at), since: at, speed: 0 };
}

/** Returns true if the exercise has started and the facilitator has not ended it. */
export function isExerciseRunning(exercise: ExerciseState | null): boolean {
  return exercise !== null && exercise.started !== null && exercise.ended === null;
}

/** Returns the timed injects that have not fired or been withdrawn, earliest first. Returns none during the debrief. */
export function pendingTimedInjects({ injects, inDebrief }: ExerciseState): (InjectState & { due_ms: number })[] {
  if (inDebrief) return [];
  return injects
    .filter(
      (one): one is InjectState & { due_ms: number } =>
        one.fired === null && one.withdrawn === null && one.due_ms !== null,
    )
    .sort((a, b) => a.due_ms - b.due_ms);
}

/** Returns the fired injects in firing order, excluding withdrawn ones. */
export function activeInjects({ injects }: ExerciseState): InjectState[] {
  return injects
    .filter(({ fired, withdrawn }) => fired !== null && withdrawn === null)
    .sort((a, b) => (a.fired?.order ?? 0) - (b.fired?.order ?? 0));
}

export function findInject({ injects }: ExerciseState, id: string): InjectState | undefined {
  return injects.find(({ inject }) => inject.id === id);
}
