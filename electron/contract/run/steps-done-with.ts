/** Which steps a person may do again after changing a value. Pure. */
import type { RunView, StepView } from '../run.ts';
import type { ValueView } from './unplanned.ts';

export function stepsDoneWith({ steps }: RunView, { used_by }: ValueView): StepView[] {
  return steps.filter(({ id, state, kind }) => used_by.includes(id) && state === 'succeeded' && kind !== 'call');
}
