/** A server that is only known from a backup has no login. Its address is in a reserved domain that never resolves. */
import type { Deployment } from './snapshot.ts';

const DOMAIN = '.backup.invalid';

export const lostAddressOf = (hostName: string): string =>
  `root@${hostName.replace(/\..*/u, '').toLowerCase()}${DOMAIN}`;

export const isLostAddress = (address: string | null | undefined): boolean => address?.endsWith(DOMAIN) === true;

/** Returns undefined unless the system was read from a backup. */
export const lostServerOf = (deployment: Deployment | null | undefined): string | undefined =>
  isLostAddress(deployment?.host?.address) ? deployment?.host?.name : undefined;
