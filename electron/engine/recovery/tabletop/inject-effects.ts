/** Applies the effects of an inject, such as services going down or steps failing. */
import type { RunEventBody, RunEventOf } from '../../../contract/run/events.ts';
import type { RunState } from '../run/state/state.ts';
import type { ExerciseState, InjectState, ParticipantState } from '../run/state/tabletop/state.ts';

/**
 * Returns the events for firing an inject, including the services it marks as down and the people it makes unreachable.
 */
export function createInjectEvents(
  runState: RunState,
  exercise: ExerciseState,
  one: InjectState,
  h_ms: number,
  by: string,
): RunEventBody[] {
  return new InjectEffects(runState, exercise).of(one, h_ms, by);
}

/** Accumulates effects, because several injects can fire at once and each builds on the previous one. */
export class InjectEffects {
  #dead: readonly string[];
  readonly #people: readonly ParticipantState[];
  readonly #gone = new Set<string>();

  constructor(runState: RunState, exercise: ExerciseState) {
    this.#dead = runState.dead;
    this.#people = [...exercise.people.values()];
  }

  of({ inject }: InjectState, h_ms: number, by: string): RunEventBody[] {
    const down = [...new Set([...this.#dead, ...(inject.dead ?? [])])].sort();
    const kills = down.length > this.#dead.length;
    this.#dead = down;
    const absent = this.#people.filter(
      ({ id, role, presence }) => presence === 'here' && (inject.absent ?? []).includes(role) && !this.#gone.has(id),
    );
    for (const { id } of absent) this.#gone.add(id);
    return [
      { type: 'inject.fired', data: { inject: inject.id, by, h_ms } },
      ...(kills ? [{ type: 'outage.marked', data: { dead: down, by } } satisfies RunEventBody] : []),
      ...absent.map((person) => presenceEvent(person, { h_ms, by, presence: 'absent', reason: inject.title })),
    ];
  }
}

export function presenceEvent(
  { id, name, role, organisation }: Pick<ParticipantState, 'id' | 'name' | 'role' | 'organisation'>,
  change: Pick<RunEventOf<'exercise.person'>['data'], 'h_ms' | 'by' | 'presence' | 'reason'>,
): RunEventBody {
  const person = { id, name, role, ...(organisation === undefined ? {} : { organisation }) };
  return { type: 'exercise.person', data: { ...change, ...person } };
}
