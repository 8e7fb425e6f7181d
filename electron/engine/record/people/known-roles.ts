import type { Runbook } from '../../../contract/runbook.ts';

const OF_REPORTS = ['operator', 'witness', 'compliance-officer'];

/** Every role that something asks for. A person with another one, by a typo, can approve nothing. */
export function listKnownRoles(runbooks: readonly Runbook[]): string[] {
  const named = runbooks.flatMap(({ front, steps, checks }) => [
    ...Object.keys(front.roles ?? {}),
    ...steps.flatMap(({ block }) => (block.kind === 'approve' ? block.by : (block.approve?.by ?? []))),
    ...steps.flatMap(({ block }) => block.role ?? []),
    ...checks.flatMap(({ block }) => (block.kind === 'attest' ? (block.by ?? []) : [])),
  ]);
  return [...new Set([...OF_REPORTS, ...named.sort()])];
}

/** Which systems name each role, so that "ops" and "operator" can be told apart. The roles that sign every report have none. */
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
