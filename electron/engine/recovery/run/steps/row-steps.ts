/** Expands a step with `for_each` or multiple actions into one step for each row. */
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { StepState } from '../state/state.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import type { TemplateVariables } from '../rules/template-variables.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';
import type { RebuildCommand } from '../../../rebuild/host.ts';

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

export function underRowName(name: string, results: readonly AssertionResult[]): AssertionResult[] {
  return results.map((result) => ({
    ...result,
    title: result.title === undefined ? name : `${name}: ${result.title}`,
  }));
}

/** Returns a row for a command that is not one of the step's actions. It has the step's environment and timeout. */
export function commandRow(step: StepState, name: string, run: string[], env?: RebuildCommand['env']): RowStep {
  const { plan } = step;
  if (plan.block.kind !== 'run') throw new Error(`${plan.path} has no command`);
  const none = { pipe: undefined, stdin: undefined, verify: undefined, capture: undefined, wait_until: undefined };
  const block = { ...plan.block, ...none, actions: undefined, run, env: { ...plan.block.env, ...env } };
  return { key: name, name, isDone: false, step: { ...step, plan: { ...plan, block } }, action: undefined };
}

/** A row is not skipped while its condition variable is unset. */
export function isLeftOut({ action }: RowStep, { values }: TemplateVariables): boolean {
  const condition = action?.only_if;
  return condition !== undefined && (values[condition.name] ?? condition.is) !== condition.is;
}
