/** Summarises a tabletop exercise for lists, due dates and the annual report. */
import type { RunState } from '../state.ts';
import type { TabletopSummary } from '../../../../../contract/tabletop/result.ts';
import type { ExerciseState } from './state.ts';
import { viewExercise } from './view-exercise.ts';
import { judgeExercise } from './judge-exercise.ts';

export function summariseTabletop(run: RunState, exercise: ExerciseState): TabletopSummary {
  const view = viewExercise(run, exercise, run.last, null);
  const { title, scenario, systems = [] } = view.plan;
  return { ...judgeExercise(view, run.aborted !== null), title, ...(scenario === undefined ? {} : { systems }) };
}
