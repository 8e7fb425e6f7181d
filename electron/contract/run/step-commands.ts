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

/** Returns the command that was the last to finish with output, apart from `shown`. */
export function findLatestOutput(steps: readonly StepView[], shown: StepView): StepView | null {
  const printed = steps.filter(
    (step) => step.kind === 'run' && step.id !== shown.id && step.finished_at !== null && (step.output?.size ?? 0) > 0,
  );
  return printed.sort((a, b) => Date.parse(b.finished_at ?? '') - Date.parse(a.finished_at ?? ''))[0] ?? null;
}
