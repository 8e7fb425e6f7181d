/**
 * Reports changes to the system clock during a run. They help readers interpret the timestamps and never stop the run.
 */
import type { RunState } from '../state/state.ts';
import { formatDuration, formatUtcDateTime } from '../../../../contract/wording.ts';
import type { JournalEvent, JournalReader } from '../../../audit-log/journal/journal.ts';

/** These events apply to the whole laptop and have no run ID. */
const CLOCK_EVENT_TYPES: readonly string[] = ['clock.jump', 'clock.rollback'];

/** Returns a one-sentence description of a clock event, or null for any other event. */
export function describeClockEvent({ type, wall, data }: Pick<JournalEvent, 'type' | 'wall' | 'data'>): string | null {
  const number = (name: string): number => (typeof data[name] === 'number' ? data[name] : 0);
  switch (type) {
    case 'clock.jump': {
      const moved = number('wall_ms') - number('up_ms');
      return `The system clock was set ${moved < 0 ? 'back' : 'forward'} by ${formatDuration(moved / 1000)}; timestamps from ${formatUtcDateTime(wall)} onwards use the new time`;
    }
    case 'clock.rollback':
      return `This laptop restarted with its clock ${formatDuration(number('behind_ms') / 1000)} behind; timestamps from ${formatUtcDateTime(wall)} onwards use the new time`;
    default:
      return null;
  }
}

/** Reads the clock changes of one run incrementally. */
export class ClockChanges {
  readonly #journal: Pick<JournalReader, 'events'>;
  readonly #runState: RunState;
  readonly #notes: string[] = [];
  #seen: number | null = null;

  constructor(journal: Pick<JournalReader, 'events'>, runState: RunState) {
    this.#journal = journal;
    this.#runState = runState;
  }

  read(): readonly string[] {
    this.#seen ??= this.#runState.first;
    for (const event of this.#journal.events({
      after: this.#seen,
      ...(this.#runState.finished === null ? {} : { until: this.#runState.seq }),
      types: CLOCK_EVENT_TYPES,
    })) {
      this.#seen = event.seq;
      this.#notes.push(describeClockEvent(event) ?? '');
    }
    this.#seen = Math.max(this.#seen, this.#runState.seq); // All earlier entries have been scanned.
    return this.#notes;
  }
}

/** Returns the clock events between the first and last event of a run. */
export function clockEventsDuring(
  journal: Pick<JournalReader, 'events'>,
  events: readonly JournalEvent[],
): JournalEvent[] {
  const first = events[0]?.seq ?? 0;
  const last = events.at(-1)?.seq ?? 0;
  return [...journal.events({ after: first, types: CLOCK_EVENT_TYPES })].filter(({ seq }) => seq < last);
}
