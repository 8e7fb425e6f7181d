/** The commands of a step in its view, whether it has one, a table, or several actions. */
import type { StepView } from '../run.ts';

type Shown = Pick<StepView, 'commands' | 'rows'>;

/** None for a step with one command, also where that runs for each row of a table. */
export function actionsShown({ rows = [] }: Pick<StepView, 'rows'>): NonNullable<StepView['rows']> {
  return rows.filter(({ values }) => Object.keys(values).length === 0);
}

/** Every program of the step, as its arguments. */
export function programsShown(step: Shown): string[][] {
  return [...step.commands, ...actionsShown(step).flatMap(({ commands }) => commands)];
}

/** Of a step with actions, those of the first that is not done. */
export function currentCommands(step: Shown): string[][] {
  const actions = actionsShown(step);
  return (actions.find(({ done }) => !done) ?? actions.at(-1) ?? step).commands;
}
