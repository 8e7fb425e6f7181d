/** Tells whether the target of a restore step has restored its backup as a whole data directory. */
import { PHYSICAL_FORM, STAGE_FACTS } from '../../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import type { StageFacts } from '../../../backups/core/data-receiver.ts';
import type { StepState } from '../state/state.ts';

/** Returns undefined unless the step has succeeded that way. */
export function physicalFactsOf({ state, captures, plan }: StepState): StageFacts | undefined {
  const prefix = stageRequestOf(plan.block)?.prefix ?? '';
  if (state !== 'succeeded' || captures[`${prefix}_form`] !== PHYSICAL_FORM) return undefined;
  return Object.fromEntries(STAGE_FACTS.map((fact) => [fact, captures[`${prefix}_${fact}`] ?? '']));
}
