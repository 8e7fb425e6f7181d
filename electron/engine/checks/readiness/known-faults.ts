/** The faults found by the most recent checks of a runbook's backups. */
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { ObservedFault } from '../../../contract/suspect.ts';
import { factsOf } from '../../../contract/backup-facts.ts';

/**
 * Includes overridden checks, because an override does not fix the backup. Only the runbook's own checks are listed, in
 * runbook order.
 */
export function backupFaultsOf({ checks }: Pick<ReadinessReport, 'checks'>): (ObservedFault & { check: string })[] {
  return checks
    .filter(({ runbook }) => runbook === undefined)
    .flatMap(({ id, title, evidence, summary }) => {
      const kind = factsOf(evidence).fault;
      return kind === undefined ? [] : [{ check: id, kind, words: `${title}: ${summary}`.slice(0, 300) }];
    })
    .slice(0, 8);
}
