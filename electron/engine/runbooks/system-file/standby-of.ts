/** Reads a system's standby from its system file. No side effects. */
import { formatHostAddress } from '../../../contract/host-address.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { hostAddressOf } from './rebuild/host-params.ts';
import { siteOfHost } from './site-of.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { standbyOf } from '../../../contract/standby.ts';

type System = Pick<SystemFile, 'snapshot' | 'places' | 'rehearsal'>;

export function addressOfStandby(system: System | undefined): string | null {
  const standby = standbyOf(system);
  return standby && formatHostAddress(standby.ssh, String(standby.port ?? ''));
}

/** True if a live run with these values connects to the standby. */
export function targetsStandby(system: System | undefined, values: Readonly<Record<string, string>>): boolean {
  const address = addressOfStandby(system);
  const target = system === undefined ? null : hostAddressOf(system, values);
  return address !== null && target !== null && siteOfHost(address) === siteOfHost(target.destination, target.port);
}

/** Names the standby in the audit log. */
export const identifyStandby = ({ front, system }: Runbook): { system: string; address: string } => ({
  system: front.system,
  address: addressOfStandby(system?.definition) ?? '',
});
