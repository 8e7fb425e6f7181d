/** Journals the results of a step's health checks. */
import { type HealthReport, summariseHealth } from '../../../../contract/health-results.ts';
import type { RunContext } from './run-context.ts';

export function recordHealth(context: RunContext, step: string, report: HealthReport): Promise<void> {
  return context.record(() => {
    const blob = context.journal.blobs.put(Buffer.from(JSON.stringify(report)));
    return [{ type: 'run.health-checked', data: { step, report: blob, summary: summariseHealth(report.rows) } }];
  });
}
