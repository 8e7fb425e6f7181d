/** Selects the steps that a parameter change repeats. The prompts and the engine share this, so they cannot disagree. */
import { isRecoveryTime } from '../point-in-time.ts';
import type { RunView, StepView } from '../run.ts';
import type { Dependent, ValueView } from './unplanned.ts';

type Steps = Pick<RunView, 'steps'>;

/** @param selected The optional steps that the operator repeats. */
export function isRepeated({ only_with }: Pick<Dependent, 'only_with'>, selected: readonly string[]): boolean {
  return only_with?.some((id) => selected.includes(id)) ?? true;
}

/** Returns the completed steps that the operator may repeat or keep. */
export function optionalRepeats({ steps }: Steps, { dependents = [] }: ValueView): StepView[] {
  return steps.filter(({ id }) => dependents.some(({ step, only_with }) => step === id && only_with?.includes(id)));
}

/** Returns the steps that are repeated in addition to the selected ones. */
export function impliedRepeats({ steps }: Steps, value: ValueView, selected: readonly string[]): StepView[] {
  const ids = (value.dependents ?? []).filter((one) => isRepeated(one, selected)).map(({ step }) => step);
  return steps.filter(({ id, off_path }) => ids.includes(id) && !selected.includes(id) && off_path !== true);
}

/** Another restore point, time or target has no effect until its steps are repeated. */
export function proposedRepeats(view: Steps, value: ValueView): string[] {
  const needsRepeat = value.is_copy || value.is_target === true || isRecoveryTime(value.name);
  return needsRepeat ? optionalRepeats(view, value).map(({ id }) => id) : [];
}
