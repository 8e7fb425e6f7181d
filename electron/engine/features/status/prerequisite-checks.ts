/** Lists the checks that must run to renew a system's prerequisites. */
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { withoutRepeatedChecks } from './system-checks.ts';

/** Checks that are derived from the system file share their results, so each is listed under one runbook. */
export function listChecksToRun(
  runbooks: readonly Runbook[],
  reportOf: (runbook: Runbook) => ReadinessReport,
): { runbook: Runbook; id: string; kind: string }[] {
  const all = runbooks
    .toSorted((a, b) => Number(isRebuild(b)) - Number(isRebuild(a)))
    .flatMap((runbook) =>
      withoutRepeatedChecks(reportOf(runbook), runbook, runbooks).checks.map(({ id, kind }) => {
        const { block, follows } = runbook.checks.find((one) => one.id === id) ?? {};
        const key = follows === undefined ? `${runbook.front.id} ${id}` : JSON.stringify({ ...block, severity: null });
        return { runbook, id, kind, key };
      }),
    );
  return all.filter(({ key }, index) => all.findIndex((one) => one.key === key) === index);
}
