/** Derives the results of a run's health checks from its steps. */
import {
  addSummaries,
  HealthReport,
  type HealthRow,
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
