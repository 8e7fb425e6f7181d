import type { RunView, StepView } from '../run.ts';
import type { ValueView } from './unplanned.ts';

/**
 * Sorts parameters by how likely they are to be wrong: used by the step, not used by a successful step, and mentioned
 * in the error.
 */
export function sortValues({ values, steps }: Pick<RunView, 'values' | 'steps'>, step: StepView | null): ValueView[] {
  const said = `${step?.said ?? ''} ${step?.reason ?? ''}`;
  const rank = ({ used_by, value }: ValueView): number => {
    if (!used_by.includes(step?.id ?? '')) return 4;
    const hasWorked = steps.some(({ id, state }) => state === 'succeeded' && used_by.includes(id));
    return (hasWorked ? 2 : 0) + (value !== '' && said.includes(value) ? 0 : 1);
  };
  return values.toSorted((a, b) => rank(a) - rank(b));
}
