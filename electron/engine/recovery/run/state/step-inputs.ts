/** Finds the parameters and captures that a step reads. Pure. */
import { stageRequestOf } from '../../../../contract/step.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { type PlannedStep, runbookOf, type RunPlan } from './plan.ts';
import { leadingRestore } from '../../../rebuild/leading-restore.ts';

export const wordsIn = (condition = ''): string[] => condition.replace(/"[^"]*"|'[^']*'/gu, '').match(/\w+/gu) ?? [];

/** Cached because the view is rebuilt on every event. */
const BY_STEP = new WeakMap<PlannedStep, readonly string[]>();

export function inputsOf(plan: RunPlan, step: PlannedStep): readonly string[] {
  const known = BY_STEP.get(step) ?? [...new Set(findInputs(plan, step))];
  BY_STEP.set(step, known);
  return known;
}

function findInputs(plan: RunPlan, { block, scope }: PlannedStep): string[] {
  const { checks, system, steps } = runbookOf(plan, scope);
  const check = block.kind === 'check' ? checks.find(({ id }) => id === block.check)?.block : undefined;
  const text = JSON.stringify(block);
  const pins = (system?.pins ?? []).filter(({ name }) => text.includes(`{{place.${name}.`));
  const names = [...valuesFilledInto([block, check, pins]), ...wordsIn(block.when)];
  if (block.at?.verb !== 'check-target') return names;
  // The check names every restore point for the pre-flight, but only the leading one selects the snapshot.
  const copies = valuesFilledInto(steps.map((step) => stageRequestOf(step.block)?.copy));
  const leading = leadingRestore(steps);
  return [...names.filter((name) => !copies.includes(name)), ...valuesFilledInto([leading?.copy, leading?.time])];
}
