/** Lists the health checks of a system for the printed plan. */
import { type ListedCheck, listHealthChecks, titleOfCheck } from '../../../contract/health-checks.ts';
import type { FilledRunbook } from '../status/filled-runbook.ts';
import { withoutCredentials } from './safe-text.ts';

/** A command or a query can contain a password, so only its name is printed. */
function describeCheck(check: ListedCheck): string {
  if ('run' in check) return check.name ?? 'The command in the system file succeeds';
  if ('sql' in check) return check.name ?? 'The query in the system file finds the data';
  return 'script' in check ? `The script ${titleOfCheck(check)} passes` : titleOfCheck(check);
}

export function listPlannedChecks(filled: readonly FilledRunbook[]): string[] {
  const own = filled.find(({ runbook }) => runbook.system !== undefined);
  if (own === undefined) return [];
  return listHealthChecks(own.runbook.system?.definition).map((check) =>
    withoutCredentials(own.fill(describeCheck(check))),
  );
}
