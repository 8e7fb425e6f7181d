/** Which signatures a report still waits for. Pure. */
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';

type Signing = Pick<ReportStatus, 'over' | 'roles'>;

/** Roles that nobody has signed in yet and somebody here may. */
export function unsignedRoles({ roles }: Signing): Signing['roles'] {
  return roles.filter(({ signed, may }) => signed === null && may.length > 0);
}

/** Every run has an operator. Another role that nobody holds is no lack. */
export function shownRoles({ roles }: Signing): Signing['roles'] {
  return roles.filter(({ role, signed, may }) => role === 'operator' || signed !== null || may.length > 0);
}

/** `signer`: it has no signature, and nobody here may give one. */
export function signingNeed(status: Signing): 'first' | 'further' | 'signer' | null {
  if (!status.over) return null;
  const isSigned = status.roles.some(({ signed }) => signed !== null);
  if (unsignedRoles(status).length > 0) return isSigned ? 'further' : 'first';
  return isSigned ? null : 'signer';
}
