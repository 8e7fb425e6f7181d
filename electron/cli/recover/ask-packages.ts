/** Offers to install the packages that the targets lack. */
import type { IncidentCheck } from '../../contract/incident-check.ts';
import {
  ALL_PACKAGES,
  findPackageOffer,
  INSTALL_PACKAGES,
  isConsented,
  PACKAGE_SOURCE,
} from '../../contract/package-offer.ts';
import { isRebuild } from '../../contract/step.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import type { StartDraft } from './start-draft.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';

/**
 * Returns true if the operator has agreed, so that the check is outdated.
 * @param declined The offers that are not repeated.
 */
export async function askPackages(draft: StartDraft, check: IncidentCheck, declined: Set<string>): Promise<boolean> {
  const offer = findPackageOffer(check);
  const isOpen = offer?.systems.some(({ system, packages }) =>
    packages.some((name) => !isConsented(name, draft.paramsOf(system)[INSTALL_PACKAGES])),
  );
  if (offer === null || isOpen !== true || declined.has(offer.title)) return false;
  draft.questions.say(`The recovery can install the missing packages. ${PACKAGE_SOURCE}`);
  if (!(await askYesOrNo({ questions: draft.questions }, `${offer.title}?`))) {
    declined.add(offer.title);
    return false;
  }
  for (const { system, consent } of offer.systems) draft.setParams(system, { [INSTALL_PACKAGES]: consent });
  return true;
}

/** Applies `install_packages` of an answers file to every rebuild on a server. */
export function consentToPackages(draft: StartDraft, given: boolean | readonly string[] = false): void {
  if (given === false) return;
  const consent = given === true ? ALL_PACKAGES : given.join(',');
  for (const { system, runbook } of selectSystems(draft.folder, draft.request))
    if (isRebuild(runbook) && runbook.front.params?.[INSTALL_PACKAGES] !== undefined)
      draft.setParams(system, { [INSTALL_PACKAGES]: draft.paramsOf(system)[INSTALL_PACKAGES] || consent });
}
