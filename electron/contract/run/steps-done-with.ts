/** Finds the steps that the operator can rerun after changing a parameter. */
import type { RunView, StepView } from '../run.ts';
import type { ValueView } from './unplanned.ts';

export function stepsDoneWith({ steps }: RunView, { used_by }: ValueView): StepView[] {
  return steps.filter(({ id, state, kind }) => used_by.includes(id) && state === 'succeeded' && kind !== 'call');
}
