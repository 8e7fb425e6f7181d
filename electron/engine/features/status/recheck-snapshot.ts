/** Renews the results that a refresh has outdated. */
import type { Runbook } from '../../../contract/runbook.ts';
import {
  type CheckRequest,
  type CheckSources,
  runReadinessChecks,
} from '../../data-folder/open/run-readiness-checks.ts';
import { listChecksToRun } from './prerequisite-checks.ts';

/** Only snapshot and tool checks without a current result run, so a refresh that finds no change stays fast. */
export async function recheckSnapshot(
  folder: CheckSources,
  runbooks: readonly Runbook[],
  { onStart, ...request }: Pick<CheckRequest, 'signal' | 'reads'> & { onStart: () => void },
): Promise<void> {
  const due = listChecksToRun(runbooks, (runbook) => {
    const report = folder.readiness.view(runbook);
    return { ...report, checks: report.checks.filter(({ checked_at, expired }) => checked_at === null || expired) };
  }).filter(({ kind }) => kind === 'snapshot' || kind === 'tool');
  if (due.some(({ kind }) => kind === 'snapshot')) onStart();
  for (const [runbook, checks] of Map.groupBy(due, (check) => check.runbook))
    await runReadinessChecks(folder, runbook, { ...request, only: checks.map(({ id }) => id) });
}
