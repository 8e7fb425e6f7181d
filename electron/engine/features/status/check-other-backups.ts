/**
 * A system's verdict counts all of its backups, but its rebuild only has a check for those that it restores. A database
 * that another system recovers is an example.
 */
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { readinessStateOf } from '../../checks/readiness/build-readiness-report.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type CheckRequest, runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import { listChecksToRun } from './prerequisite-checks.ts';

/** Tests the backups that only the system's other runbooks have a check for. */
export async function checkOtherBackups(
  folder: DataFolder,
  rebuild: Runbook,
  request: Pick<CheckRequest, 'signal' | 'secrets'>,
): Promise<CheckResult[]> {
  if (!isRebuild(rebuild)) return [];
  const runbooks = folder.library.runbooks().filter(({ front }) => front.system === rebuild.front.system);
  const due = listChecksToRun(runbooks, (runbook) => folder.readiness.view(runbook)).filter(
    ({ runbook, kind }) => kind === 'backup' && !isRebuild(runbook),
  );
  const results: CheckResult[] = [];
  for (const [runbook, listed] of Map.groupBy(due, (check) => check.runbook)) {
    const only = listed.map(({ id }) => id);
    const { checks } = await runReadinessChecks(folder, runbook, { ...request, only });
    const tested = checks.filter(({ id }) => only.includes(id));
    results.push(...tested.map((check) => ({ ...check, runbook: check.runbook ?? runbook.front.id })));
  }
  return results;
}

/** The other results can only make the state worse. */
export function withOtherBackups(report: ReadinessReport, others: readonly CheckResult[]): ReadinessReport {
  const checks = [...others, ...report.checks];
  const state = readinessStateOf(checks);
  const isWorse = state === 'NOT_READY' || (state === 'NEEDS_VERIFICATION' && report.state !== 'NOT_READY');
  return { ...report, checks, state: isWorse ? state : report.state };
}
