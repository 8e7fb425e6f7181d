/** Pure functions that determine which signatures a report still needs. */
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';

type Signing = Pick<ReportStatus, 'over' | 'roles'>;

/** Returns the unsigned roles that have an eligible signer on this laptop. */
export function unsignedRoles({ roles }: Signing): Signing['roles'] {
  return roles.filter(({ signed, may }) => signed === null && may.length > 0);
}

/** The operator role is always shown. Any other role is hidden if it is unsigned and has no eligible signer. */
export function shownRoles({ roles }: Signing): Signing['roles'] {
  return roles.filter(({ role, signed, may }) => role === 'operator' || signed !== null || may.length > 0);
}

/** Returns `signer` if the report is unsigned and this laptop has no eligible signer. */
export function signingNeed(status: Signing): 'first' | 'further' | 'signer' | null {
  if (!status.over) return null;
  const isSigned = status.roles.some(({ signed }) => signed !== null);
  if (unsignedRoles(status).length > 0) return isSigned ? 'further' : 'first';
  return isSigned ? null : 'signer';
}

/** Anyone can lead an exercise. A tabletop's facilitator may be missing although other people can sign. */
export function mustEnrolFacilitator({ over, roles }: Signing, isTabletop: boolean): boolean {
  return (
    (isTabletop || signingNeed({ over, roles }) === 'signer') &&
    over &&
    roles.some(({ role, signed, may }) => role === 'operator' && signed === null && may.length === 0)
  );
}
