/** What the last look at a runbook's backups found wrong with them. */
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { ObservedFault } from '../../../contract/suspect.ts';
import { factsOf } from '../../../contract/backup-facts.ts';

/** Of failed backup checks, also of overridden ones: an override mends nothing. Only the runbook's own, in its order. */
export function backupFaultsOf({ checks }: Pick<ReadinessReport, 'checks'>): (ObservedFault & { check: string })[] {
  return checks
    .filter(({ runbook }) => runbook === undefined)
    .flatMap(({ id, title, evidence, summary }) => {
      const kind = factsOf(evidence).fault;
      return kind === undefined ? [] : [{ check: id, kind, words: `${title}: ${summary}`.slice(0, 300) }];
    })
    .slice(0, 8);
}
