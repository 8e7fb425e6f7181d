/** What the new addresses mean for the site's DNS servers, and for the machines that survived. */
import {
  CONSENT,
  CORRECT_DNS,
  CORRECTION_TEXTS,
  findCorrectionOffer,
  isCorrectionWanted,
} from '../../../../../electron/contract/dns-correction.ts';
import { listChangesOfCheck } from '../../../../../electron/contract/handover-lists.ts';
import type { IncidentCheck } from '../../../../../electron/contract/incident-check.ts';
import { CheckField } from '../../../components/Fields.tsx';
import { withValue } from '../param-values.ts';
import { type PreparedPlan, runsOf } from '../use-recovery-plan.ts';

export function CorrectionOffer({ plan }: { plan: PreparedPlan }) {
  // The latest result stays while the next one loads, so that the checkbox keeps the focus.
  const offer = plan.check.latest && findCorrectionOffer(plan.check.latest);
  const offered = runsOf(plan)
    .filter(({ run }) => run.questions.some(({ name }) => name === CORRECT_DNS))
    .map(({ runbook }) => plan.values.of(runbook));
  if (offer === null || offered.length === 0) return null;
  const answer = (accepts: boolean): void => {
    for (const values of offered) values.setJudged(withValue(values.typed, CORRECT_DNS, accepts ? CONSENT : undefined));
  };
  const label = (
    <>
      {offer}. <span className="t2">{CORRECTION_TEXTS.scope}</span>
    </>
  );
  const isAccepted = offered.every(({ typed }) => isCorrectionWanted(typed[CORRECT_DNS]));
  return <CheckField label={label} value={isAccepted} onChange={answer} />;
}

export function ChangesElsewhere({ check }: { check: IncidentCheck }) {
  return listChangesOfCheck(check).map(({ title, lines }) => (
    <details key={title} className="folded">
      <summary>{`${title} (${lines.length})`}</summary>
      <ul className="bullets stack tight anywhere">
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </details>
  ));
}
