/** Derives the rows of the health checks that a rehearsal has not recorded, so that none is missing from its results. */
import type { HealthRow } from '../../../../contract/health-results.ts';
import { actionsOf, type ImpliedChecks } from '../../../../contract/step.ts';
import { paramsInScope, type RunState, type StepState } from './state.ts';

const NOT_RUN = 'The rehearsal did not run this step.';

function listImpliedChecks({ plan: { block } }: StepState, hasRun: boolean): ImpliedChecks {
  const implied = ('implied_checks' in block ? block.implied_checks : undefined) ?? [];
  if (hasRun) return implied;
  const ofActions: ImpliedChecks = actionsOf(block).flatMap(({ health_check: check }) =>
    check === undefined ? [] : { title: check.title },
  );
  return [...ofActions, ...implied].map(({ title, skipped = NOT_RUN }) => ({ title, skipped }));
}

/** The step of a rebuild records all of its rows itself. */
export function listImpliedRows(run: RunState, step: StepState): HealthRow[] {
  const { plan, state, offPath, simulated, attempts, byHand } = step;
  const hasEnded = ['succeeded', 'failed', 'overridden', 'skipped'].includes(state);
  if (run.mode !== 'rehearsal' || !hasEnded || offPath || plan.block.at?.verb !== undefined) return [];
  const hasRun = run.healthChecked?.[plan.path] !== undefined || (!simulated && attempts > 0 && byHand === null);
  return listImpliedChecks(step, hasRun).map(({ title, skipped }) => {
    const params = paramsInScope(run, plan.scope);
    const name = title.replace(/\{\{(\w+)\}\}/gu, (_whole, param: string) => params[param] ?? `‹${param}›`);
    const row = { check: name, name, origin: 'user' } as const;
    if (skipped !== undefined) return { ...row, result: 'skipped', detail: skipped };
    if (state === 'succeeded') return { ...row, result: 'passed', detail: '' };
    return { ...row, result: 'failed', detail: 'The application did not pass the check. See the output of the step.' };
  });
}
