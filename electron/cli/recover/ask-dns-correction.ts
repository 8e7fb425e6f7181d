/** Offers to correct the old addresses in the rebuilt DNS servers. */
import { CONSENT, CORRECT_DNS, CORRECTION_TEXTS, findCorrectionOffer } from '../../contract/dns-correction.ts';
import type { IncidentCheck } from '../../contract/incident-check.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import type { StartDraft } from './start-draft.ts';

/** Returns null if there is nothing to correct, or if the operator has already decided with the parameter. */
function findOpenOffer(draft: StartDraft, check: IncidentCheck): string | null {
  const isDecided = check.systems.some(({ system }) => CORRECT_DNS in draft.paramsOf(system));
  return isDecided ? null : findCorrectionOffer(check);
}

export async function askDnsCorrection(draft: StartDraft, check: IncidentCheck): Promise<void> {
  const offer = findOpenOffer(draft, check);
  if (offer === null) return;
  draft.questions.say(CORRECTION_TEXTS.scope);
  if (!(await askYesOrNo({ questions: draft.questions }, `${offer}?`, 'yes'))) return;
  for (const { system, runbook } of selectSystems(draft.folder, draft.request))
    if (runbook.front.params?.[CORRECT_DNS] !== undefined) draft.setParams(system, { [CORRECT_DNS]: CONSENT });
}

export function mentionDnsCorrection(draft: StartDraft, check: IncidentCheck): void {
  const offer = findOpenOffer(draft, check);
  if (offer !== null)
    draft.questions.say(
      `${offer}: to agree, add --param ${CORRECT_DNS}=${CONSENT}. Without that parameter, they are only listed.`,
    );
}
