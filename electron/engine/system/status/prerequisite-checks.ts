/** Lists the checks that must run to renew a system's prerequisites. */
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { withoutRepeatedSnapshotChecks } from './system-checks.ts';

/** Checks that are derived from the system file share their results, so each is listed under one runbook. */
export function listChecksToRun(
  runbooks: readonly Runbook[],
  reportOf: (runbook: Runbook) => ReadinessReport,
): { runbook: Runbook; id: string; kind: string; severity: CheckResult['severity'] }[] {
  const all = runbooks
    .toSorted((a, b) => Number(isRebuild(b)) - Number(isRebuild(a)))
    .flatMap((runbook) =>
      reportOf(runbook).checks.map(({ id, kind, severity }) => {
        const { block, follows } = runbook.checks.find((one) => one.id === id) ?? {};
        const key = follows === undefined ? `${runbook.front.id} ${id}` : JSON.stringify({ ...block, severity: null });
        return { runbook, id, kind, severity, key };
      }),
    );
  return withoutRepeatedSnapshotChecks(
    all.filter(({ key }, index) => all.findIndex((one) => one.key === key) === index),
  );
}
