/** Offers to install the packages that the targets lack. */
import {
  findPackageOffer,
  INSTALL_PACKAGES,
  isConsented,
  PACKAGE_SOURCE,
} from '../../../../../electron/contract/package-offer.ts';
import { CheckField } from '../../../components/Fields.tsx';
import { withValue } from '../param-values.ts';
import { type PreparedPlan, runsOf } from '../use-recovery-plan.ts';

export function PackageOffer({ plan }: { plan: PreparedPlan }) {
  // The latest result stays while the next one loads, so that the checkbox keeps the focus.
  const offer = plan.check.latest && findPackageOffer(plan.check.latest);
  if (offer === null) return null;
  const offered = runsOf(plan).flatMap(({ system, runbook }) =>
    offer.systems.filter((one) => one.system === system).map((one) => ({ ...one, values: plan.values.of(runbook) })),
  );
  if (offered.length === 0) return null;
  const isAccepted = offered.every(({ packages, values }) =>
    packages.every((name) => isConsented(name, values.typed[INSTALL_PACKAGES])),
  );
  const answer = (accepts: boolean): void => {
    for (const { consent, values } of offered)
      values.setJudged(withValue(values.typed, INSTALL_PACKAGES, accepts ? consent : undefined));
  };
  const label = (
    <>
      {offer.title}. <span className="t2">{PACKAGE_SOURCE}</span>
    </>
  );
  return <CheckField label={label} value={isAccepted} onChange={answer} />;
}
