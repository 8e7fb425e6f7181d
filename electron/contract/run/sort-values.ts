import type { RunView, StepView } from '../run.ts';
import type { ValueView } from './unplanned.ts';

type Values = Pick<RunView, 'values' | 'steps'>;

/** Returns 0 for the most suspect parameter: used by the step, not used by a successful step, and in the error. */
function rank({ steps }: Values, step: StepView | null, { used_by, value }: ValueView): number {
  if (!used_by.includes(step?.id ?? '')) return 4;
  const said = `${step?.said ?? ''} ${step?.reason ?? ''}`;
  const hasWorked = steps.some(({ id, state }) => state === 'succeeded' && used_by.includes(id));
  return (hasWorked ? 2 : 0) + (value !== '' && said.includes(value) ? 0 : 1);
}

/** Sorts parameters by how likely they are to be wrong. Of two suspects, the one that fewer steps share comes first. */
export function sortValues(view: Values, step: StepView | null): ValueView[] {
  const sharedBy = (value: ValueView): number => (rank(view, step, value) === 0 ? value.used_by.length : 0);
  return view.values.toSorted((a, b) => rank(view, step, a) - rank(view, step, b) || sharedBy(a) - sharedBy(b));
}

/** Returns the parameters that may have made a step fail and can be changed. */
export function suspectValues(view: Values, step: StepView): ValueView[] {
  if (step.missing.length > 0) return [];
  return sortValues(view, step).filter((value) => value.refusal === null && rank(view, step, value) === 0);
}
