/** Derives the results of a run's health checks from its steps. */
import {
  addSummaries,
  HealthReport,
  type HealthRow,
  type HealthSummary,
  summariseHealth,
} from '../../../../contract/health-results.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import { type RunState, paramsInScope, type StepState } from './state.ts';
import { actionsOf, type ImpliedChecks } from '../../../../contract/step.ts';

/** A step that is repeated, or that a new target has reset, no longer has its results. */
function listCurrent(run: RunState) {
  const ended = run.order.filter(({ state }) => state !== 'pending' && state !== 'running');
  return ended.map((step) => ({ recorded: run.healthChecked?.[step.plan.path], implied: listImpliedRows(run, step) }));
}

export function summariseHealthOf(run: RunState): HealthSummary | undefined {
  const summaries = listCurrent(run).flatMap(({ recorded, implied }) => [
    ...(recorded === undefined ? [] : [recorded.summary]),
    ...(implied.length === 0 ? [] : [summariseHealth(implied)]),
  ]);
  return summaries.length === 0 ? undefined : summaries.reduce(addSummaries);
}

export const listHealthReports = (run: RunState): BlobReference[] =>
  listCurrent(run).flatMap(({ recorded }) => recorded?.report ?? []);

export const listImpliedHealth = (run: RunState): HealthRow[] => listCurrent(run).flatMap(({ implied }) => implied);

export function loadHealthReport(
  blobs: readonly BlobReference[],
  implied: readonly HealthRow[],
  load: (blob: BlobReference) => string | null,
): HealthReport | undefined {
  const texts = blobs.flatMap((blob) => load(blob) ?? []);
  const reports = texts.map((text) => HealthReport.parse(JSON.parse(text)));
  if (reports.length === 0 && implied.length === 0) return undefined;
  return { ...reports.at(-1), rows: [...reports.flatMap(({ rows }) => rows), ...implied] };
}

const NOT_RUN = 'The rehearsal did not run this step.';

function listImpliedChecks({ plan: { block } }: StepState, hasRun: boolean): ImpliedChecks {
  const implied = ('implied_checks' in block ? block.implied_checks : undefined) ?? [];
  if (hasRun) return implied;
  const ofActions: ImpliedChecks = actionsOf(block).flatMap(({ health_check: check }) =>
    check === undefined ? [] : { title: check.title },
  );
  return [...ofActions, ...implied].map(({ title, skipped = NOT_RUN }) => ({ title, skipped }));
}

/**
 * Derives the rows of the health checks that a rehearsal has not recorded, so that none is missing from its results.
 * The step of a rebuild records all of its rows itself.
 */
function listImpliedRows(run: RunState, step: StepState): HealthRow[] {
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
