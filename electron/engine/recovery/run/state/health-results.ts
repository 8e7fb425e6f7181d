/** Derives the results of a run's health checks from its steps. */
import { addSummaries, HealthReport, type HealthSummary } from '../../../../contract/health-results.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import type { RunState } from './state.ts';

/** A step that is repeated, or that a new target has reset, no longer has its results. */
function listCurrent({ healthChecked = {}, order }: RunState) {
  const ended = order.filter(({ state }) => state !== 'pending' && state !== 'running');
  return ended.flatMap(({ plan }) => healthChecked[plan.path] ?? []);
}

export function summariseHealthOf(run: RunState): HealthSummary | undefined {
  const summaries = listCurrent(run).map(({ summary }) => summary);
  return summaries.length === 0 ? undefined : summaries.reduce(addSummaries);
}

export function loadHealthReport(
  run: RunState,
  load: (blob: BlobReference) => string | null,
): HealthReport | undefined {
  const texts = listCurrent(run).flatMap(({ report }) => load(report) ?? []);
  const reports = texts.map((text) => HealthReport.parse(JSON.parse(text)));
  const last = reports.at(-1);
  return last && { ...last, rows: reports.flatMap(({ rows }) => rows) };
}
