/** Expands a step with `for_each` or multiple actions into one step for each row. */
import type { StepState } from '../state/state.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import { fillForDisplay, type TemplateVariables } from '../rules/template-variables.ts';

export interface RowStep {
  /** The row's identifier in the journal. `name` is the same text with values substituted. */
  key: string;
  name: string;
  isDone: boolean;
  step: StepState;
  action: StepAction | undefined;
}

export function rowStepsOf(step: StepState, names: TemplateVariables): RowStep[] {
  return rowsOf(step.plan.block).map(({ name, block, action }) => ({
    action,
    key: name,
    name: fillForDisplay(name, names),
    isDone: step.rowsDone.includes(name),
    step: { ...step, plan: { ...step.plan, block } },
  }));
}

/** A row is not skipped while its condition variable is unset. */
export function isLeftOut({ action }: RowStep, { values }: TemplateVariables): boolean {
  const condition = action?.only_if;
  return condition !== undefined && (values[condition.name] ?? condition.is) !== condition.is;
}
