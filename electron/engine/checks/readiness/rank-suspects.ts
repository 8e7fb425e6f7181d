/**
 * Ranks the suspected causes of a failed check, using its result and the results of the checks linked to each suspect.
 */
import type { CheckResult } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { symptomRelevance } from './symptom-relevance.ts';

type Symptom = Runbook['symptoms'][number];

/** For comparison, a match on the fault itself scores up to 7. */
const CHECK_WEIGHTS = { for: 3, against: -3 } as const;

/**
 * The sort is stable, so suspects without evidence keep the author's order.
 * @param results The results of all of the runbook's checks.
 */
export function rankSuspects(
  check: CheckResult,
  runbook: Pick<Runbook, 'symptoms'>,
  results: readonly CheckResult[],
): CheckResult {
  if (check.outcome !== 'fail' || check.suspects.length < 2) return check;
  const { fault } = factsOf(check.evidence);
  const weights = new Map(
    check.suspects.map((id) => {
      const symptom = runbook.symptoms.find((one) => one.id === id);
      return [
        id,
        symptom === undefined
          ? 0
          : (fault === undefined ? 0 : symptomRelevance(symptom, fault)) + linkedCheckWeight(symptom, check, results),
      ];
    }),
  );
  return { ...check, suspects: check.suspects.toSorted((a, b) => (weights.get(b) ?? 0) - (weights.get(a) ?? 0)) };
}

/** A symptom can reference a check. It is more likely if that check failed, and less likely if it passed. */
function linkedCheckWeight(symptom: Symptom, { id }: CheckResult, results: readonly CheckResult[]): number {
  const other =
    symptom.check === undefined || symptom.check === id ? undefined : results.find((one) => one.id === symptom.check);
  if (other === undefined || other.expired) return 0;
  if (other.outcome === 'fail') return CHECK_WEIGHTS.for;
  return other.outcome === 'pass' ? CHECK_WEIGHTS.against : 0;
}
