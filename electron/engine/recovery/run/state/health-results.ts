/** Derives the results of a run's health checks from its steps. */
import {
  addSummaries,
  HealthReport,
  type HealthSummary,
  summariseHealth,
} from '../../../../contract/health-results.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import { listImpliedRows } from './implied-health-rows.ts';
import type { RunState } from './state.ts';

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

export function loadHealthReport(
  run: RunState,
  load: (blob: BlobReference) => string | null,
): HealthReport | undefined {
  const reports = listCurrent(run).flatMap(({ recorded, implied }): HealthReport[] => {
    const text = recorded === undefined ? null : load(recorded.report);
    if (text === null) return implied.length === 0 ? [] : [{ rows: implied }];
    const report = HealthReport.parse(JSON.parse(text));
    return [{ ...report, rows: [...report.rows, ...implied] }];
  });
  const last = reports.at(-1);
  return last && { ...last, rows: reports.flatMap(({ rows }) => rows) };
}
