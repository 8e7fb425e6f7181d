import type { Runbook } from '../../../contract/runbook.ts';

const OF_REPORTS = ['operator', 'witness', 'compliance-officer'];

/**
 * Returns every role that is required anywhere. A person enrolled with any other role, such as a typo, cannot approve
 * anything.
 */
export function listKnownRoles(runbooks: readonly Runbook[]): string[] {
  const named = runbooks.flatMap(({ front, steps, checks }) => [
    ...Object.keys(front.roles ?? {}),
    ...steps.flatMap(({ block }) => (block.kind === 'approve' ? block.by : (block.approve?.by ?? []))),
    ...checks.flatMap(({ block }) => (block.kind === 'attest' ? (block.by ?? []) : [])),
  ]);
  return [...new Set([...OF_REPORTS, ...named.sort()])];
}

/**
 * Lists the systems that use each role, to help distinguish roles such as "ops" and "operator". The roles that sign
 * every report have no systems.
 */
export function systemsByRole(runbooks: readonly Runbook[]): { role: string; systems: string[] }[] {
  const named = runbooks.flatMap((runbook) =>
    listKnownRoles([runbook]).map((role) => ({ role, system: runbook.front.system })),
  );
  return listKnownRoles(runbooks).map((role) => ({
    role,
    systems: OF_REPORTS.includes(role)
      ? []
      : [...new Set(named.filter((one) => one.role === role).map(({ system }) => system))],
  }));
}
