import type { ClockReading } from '../../../contract/run/clock-reading.ts';
import type { RunEventBody } from '../../../contract/run/events.ts';
import type { RunState } from '../run/state/state.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { ExerciseSources } from './resolve-act.ts';

/** The parts of a run that an exercise depends on. */
export interface ExerciseRun {
  readonly runState: RunState;
  readonly clock: Clock;
  readonly exerciseSources: ExerciseSources;
  now(): ClockReading;
  append(events: readonly RunEventBody[], actor?: string): void;
  /** Resolves when the events are durable. `events` is called again on each retry. */
  record(events: () => readonly RunEventBody[], signal?: AbortSignal): Promise<void>;
  /** Resolves on the run's next event. */
  nextChange(): Promise<void>;
}
