/** What a client check is run against, and what it finds. */
import type { HealthRow } from '../../contract/health-results.ts';
import type { ServedZone } from '../comparison/host/measured.ts';
import type { AddressMap } from '../rebuild/addresses.ts';
import type { Client } from './client.ts';

export interface CheckedSite {
  client: Client;
  /** Where clients reach the system's own server or load balancer. Empty if that is not known. */
  address: string;
  /** The new address of each one that a rebuild has changed. */
  moves: AddressMap;
  /** Production's addresses of all servers of the site. */
  serverAddresses: readonly string[];
  /** The zones of the system's server, as production had them. */
  zones: readonly ServedZone[];
  /** The certificates that a client trusts, in PEM format. */
  trustAnchors: string;
  /** After the cutover, nothing may stand in for a name that DNS does not have. */
  usesRealDns: boolean;
  readSecret(name: string): Promise<Uint8Array | null>;
}

export interface Outcome extends Pick<HealthRow, 'result' | 'detail'> {
  /** Set for each of a script's own results. */
  name?: string;
  /** `unreachable` means that no connection was made. */
  cause?: 'unreachable';
}

/** An old address can have been given to another server of the site. */
export const isOldAddress = (address: string, { moves }: CheckedSite): boolean =>
  Object.hasOwn(moves, address) && !Object.values(moves).includes(address);

export const passed = (detail = ''): Outcome => ({ result: 'passed', detail });
export const failed = (detail: string): Outcome => ({ result: 'failed', detail });
export const unknown = (detail: string): Outcome => ({ result: 'unknown', detail });
export const skipped = (detail: string): Outcome => ({ result: 'skipped', detail });
export const unreachable = (detail: string): Outcome => ({ ...failed(detail), cause: 'unreachable' });

export const missingProgram = (program: string, { machine }: Client): Outcome =>
  unknown(`It needs the program ${program} on ${machine}.`);
