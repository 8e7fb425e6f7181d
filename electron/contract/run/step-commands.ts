/** Helpers for reading commands from a step view, whether the step has one command, a table or several actions. */
import type { StepView } from '../run.ts';

type Shown = Pick<StepView, 'commands' | 'rows'>;

/** Returns an empty list for a step with a single command, even if it runs once per table row. */
export function actionsShown({ rows = [] }: Pick<StepView, 'rows'>): NonNullable<StepView['rows']> {
  return rows.filter(({ values }) => Object.keys(values).length === 0);
}

/** Returns the argv of every command in the step. */
export function programsShown(step: Shown): string[][] {
  return [...step.commands, ...actionsShown(step).flatMap(({ commands }) => commands)];
}
