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
  part: 'planned' | 'playing' | 'debrief';
  inject: string | null;
  step: string | null;
}

export function tablePosition({ current }: Pick<RunView, 'current'>, exercise: ExerciseView): TablePosition {
  const isDebrief = exercise.in_debrief || exercise.ended !== null;
  return {
    part: isDebrief ? 'debrief' : exercise.clock.state === 'planned' ? 'planned' : 'playing',
    inject: latestInject(exercise)?.id ?? null,
    step: current,
  };
}

/**
 * Selects a newly fired inject if there is one. Otherwise selects the current step, the latest inject or the story, in
 * that order.
 */
export function selectionAt({ part, inject, step }: TablePosition, before: TablePosition | null): ListSelection {
  if (part !== 'playing') return part === 'debrief' ? DEBRIEF_ROW : STORY_ROW;
  const isNew = before !== null && before.inject !== inject;
  if (inject !== null && (isNew || step === null)) return { kind: 'inject', id: inject };
  return step === null ? STORY_ROW : { kind: 'step', id: step };
}
