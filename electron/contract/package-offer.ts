/** The offer to install the packages that the targets of a recovery lack. */
import type { IncidentCheck } from './incident-check.ts';
import { joinWithAnd } from './wording.ts';

/** This parameter of a rebuild holds the operator's consent: the names of the packages, or `ALL_PACKAGES`. */
export const INSTALL_PACKAGES = 'install_packages';
export const ALL_PACKAGES = 'all';

export const isConsented = (name: string, consent = ''): boolean =>
  consent === ALL_PACKAGES || consent.split(/[\s,]+/u).includes(name);

export interface PackageOffer {
  /** A command, such as "Install cron and restic on the target". */
  title: string;
  /** `consent` is the value of the parameter that accepts the offer. */
  systems: { system: string; packages: string[]; consent: string }[];
}

/** Returns null if nothing is missing that a target can install. */
export function findPackageOffer(check: IncidentCheck): PackageOffer | null {
  const systems = check.systems.flatMap(({ system, rebuild }) => {
    const packages = rebuild?.installable ?? [];
    return packages.length === 0 ? [] : [{ system, packages, consent: packages.join(',') }];
  });
  const names = [...new Set(systems.flatMap(({ packages }) => packages))].toSorted();
  return names.length === 0 ? null : { title: `Install ${joinWithAnd(names)} on the target`, systems };
}

export const PACKAGE_SOURCE = 'The target must be able to reach its package repositories.';
