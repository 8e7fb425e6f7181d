/** Loads the library inject or earlier exercise that a facilitator action references, before the rules evaluate it. */
import { EngineError } from '../../../contract/errors.ts';
import type { Inject } from '../../../contract/runbook.ts';
import type { FacilitatorAction, ExerciseInject } from '../../../contract/tabletop/plan.ts';
import type { ExerciseState } from '../run/state/tabletop/state.ts';
import type { ResolvedAct } from './exercise-rules.ts';

/** The sources that an exercise can take injects and plans from. */
export interface ExerciseSources {
  stock(): readonly Inject[];
  /**
   * Finds an exercise by ID or unique prefix. Throws EngineError `not-found`, or `refused` if the run is not an
   * exercise.
   */
  earlier(run: string): { run: string; exercise: ExerciseState };
}

/** @throws EngineError `not-found` or `refused` */
export function resolveAct(act: FacilitatorAction, sources: ExerciseSources): ResolvedAct {
  switch (act.act) {
    case 'stock':
      return { act: 'add', inject: fromStock(sources.stock(), act.stock, act.at) };
    case 'reuse': {
      const { run, exercise } = sources.earlier(act.run);
      return { act: 'take-over', run, from: exercise };
    }
    default:
      return act;
  }
}

function fromStock(stock: readonly Inject[], id: string, at: string | undefined): ExerciseInject {
  const found = stock.find((inject) => inject.id === id);
  if (found === undefined)
    throw new EngineError('not-found', `Inject "${id}" not found in the inject library.`, {
      hint:
        stock.length === 0
          ? 'No inject library was found in the runbook folder.'
          : `Available injects: ${stock.map((inject) => inject.id).join(', ')}.`,
    });
  return { ...found, id: found.id, stock: found.id, ...(at === undefined ? {} : { at }) };
}
