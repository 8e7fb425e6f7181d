import type { ClockReading } from '../../../contract/run/clock-reading.ts';
import type { RunEventBody } from '../../../contract/run/events.ts';
import type { RunState } from '../../../contract/run/state.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { ExerciseSources } from './resolve-act.ts';

/** What an exercise needs of the run in which it is held. */
export interface ExerciseRun {
  readonly runState: RunState;
  readonly clock: Clock;
  readonly exerciseSources: ExerciseSources;
  now(): ClockReading;
  append(events: readonly RunEventBody[], actor?: string): void;
  /** Durable when it resolves; made again at every try. */
  record(events: () => readonly RunEventBody[], signal?: AbortSignal): Promise<void>;
  /** Resolves at the run's next event. */
  nextChange(): Promise<void>;
}
