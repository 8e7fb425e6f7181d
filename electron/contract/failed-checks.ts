/** The systems of a site fail together on a script that they share, so the operator decides once for all of them. */
import { isOpenRow } from './health-table.ts';
import type { RunView, StepView } from './run.ts';

export const isClientChecks = ({ verb }: Pick<StepView, 'verb'>): boolean => verb === 'client-checks';

/** Returns the step if it waits because a check has not passed. It can also fail before it has any result. */
export function findFailedChecks({ steps, health_checks: report, finished_at }: RunView): StepView | undefined {
  if (finished_at !== null || report?.rows.some(isOpenRow) !== true) return undefined;
  return steps.find((step) => isClientChecks(step) && step.state === 'failed');
}

const listScripts = ({ health_checks: report }: RunView): string[] =>
  report?.rows.flatMap(({ origin, check }) => (origin === 'script' ? check : [])) ?? [];

/**
 * Returns the run, and those that wait at the same step and share a script with it.
 * @param all The runs of its incident.
 */
export function listFailedTogether(view: RunView, all: readonly RunView[]): RunView[] {
  const scripts = new Set(listScripts(view));
  const others = all.filter(
    (other) =>
      other.id !== view.id &&
      findFailedChecks(other) !== undefined &&
      listScripts(other).some((script) => scripts.has(script)),
  );
  return [view, ...others];
}
