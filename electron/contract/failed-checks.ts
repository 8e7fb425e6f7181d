/** The health checks that hold a run. The systems that share a script fail together, and are decided together. */
import type { RunView, StepView } from './run.ts';

export const isClientChecks = ({ verb }: Pick<StepView, 'verb'>): boolean => verb === 'client-checks';

/** Returns the step at which a rebuild waits because a health check of any kind has not passed. */
export function findFailedChecks({ steps, finished_at, rebuild }: RunView): StepView | undefined {
  if (finished_at !== null || rebuild === undefined) return undefined;
  return steps.find(
    ({ state, waiting_for, check_result }) =>
      state === 'failed' && waiting_for === 'answer' && check_result !== undefined,
  );
}

/** Such a step has two ways on: its checks run again, or the operator gives a reason to cut over anyway. */
export const holdsCutover = (view: RunView, { id }: Pick<StepView, 'id'>): boolean =>
  view.mode === 'live' && findFailedChecks(view)?.id === id;

/** The results of client checks say all that there is. A direct check, or a step without results, also has its output. */
export const isAtClientResults = (view: RunView, step: StepView): boolean =>
  isClientChecks(step) && findFailedChecks(view)?.id === step.id && view.health_checks?.uncovered !== undefined;

const listScripts = ({ health_checks: report }: RunView): string[] =>
  report?.rows.flatMap(({ origin, check }) => (origin === 'script' ? check : [])) ?? [];

/**
 * Returns the run, and those that wait at the same step and share a script with it.
 * @param all The runs of its incident.
 */
export function listFailedTogether(view: RunView, all: readonly RunView[]): RunView[] {
  const scripts = new Set(findFailedChecks(view)?.verb === 'client-checks' ? listScripts(view) : []);
  const others = all.filter(
    (other) =>
      other.id !== view.id &&
      findFailedChecks(other)?.verb === 'client-checks' &&
      listScripts(other).some((script) => scripts.has(script)),
  );
  return [view, ...others];
}
