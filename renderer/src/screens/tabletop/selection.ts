/** Pure functions that determine what the main panel of the facilitator's screen shows. */
import type { RunView } from '../../../../electron/contract/run.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { stagesOf } from './stages.ts';
import { manualInjects, latestInject, timedInjects } from './use-exercise.ts';

export type ListSelection = { kind: 'story' | 'inject' | 'step' | 'debrief'; id: string };

export const STORY_ROW: ListSelection = { kind: 'story', id: '' };
export const DEBRIEF_ROW: ListSelection = { kind: 'debrief', id: '' };

/** Returns all selectable rows in display order. */
export function selectableRows(view: RunView, exercise: ExerciseView): ListSelection[] {
  return [
    STORY_ROW,
    ...stagesOf(view).flatMap(({ taken }) => taken.map(({ id }): ListSelection => ({ kind: 'step', id }))),
    ...[...timedInjects(exercise), ...manualInjects(exercise)].map(({ id }): ListSelection => ({ kind: 'inject', id })),
    DEBRIEF_ROW,
  ];
}

/** The current position in the exercise. The selection is kept until one of these fields changes. */
export interface TablePosition {
  /** The opening lasts until the first inject or the end of the first step, so that the story is read first. */
  part: 'opening' | 'playing' | 'debrief';
  inject: string | null;
  step: string | null;
}

export function tablePosition(
  { current, steps }: Pick<RunView, 'current' | 'steps'>,
  exercise: ExerciseView,
): TablePosition {
  const isDebrief = exercise.in_debrief || exercise.ended !== null;
  const inject = latestInject(exercise)?.id ?? null;
  const hasBegun =
    inject !== null || steps.some(({ state }) => state === 'succeeded' || state === 'failed' || state === 'unknown');
  const beforeDebrief = hasBegun && exercise.clock.state !== 'planned' ? 'playing' : 'opening';
  return { part: isDebrief ? 'debrief' : beforeDebrief, inject, step: current };
}

/**
 * Selects a newly fired inject if there is one. Otherwise selects the current step, the latest inject or the story, in
 * that order.
 */
export function selectionAt({ part, inject, step }: TablePosition, before: TablePosition | null): ListSelection {
  if (part === 'debrief') return DEBRIEF_ROW;
  if (part === 'opening' && (before === null || before.step === step)) return STORY_ROW;
  const isNew = before !== null && before.inject !== inject;
  if (inject !== null && (isNew || step === null)) return { kind: 'inject', id: inject };
  return step === null ? STORY_ROW : { kind: 'step', id: step };
}
