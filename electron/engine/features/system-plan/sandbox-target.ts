/** Reads and sets the cluster or server that rehearses a rebuild. */
import type { TargetOf, SystemFile } from '../../../contract/system.ts';
import { formatHostAddress } from '../../../contract/host-address.ts';
import { bootsOwnSoftware } from '../../runbooks/system-file/platforms/models.ts';
import type { CheckResult } from '../../../contract/readiness.ts';

type System = Pick<SystemFile, 'snapshot' | 'rehearsal'>;

export function sandboxOf({ snapshot, rehearsal }: System = {}): TargetOf<'kubernetes'> | null {
  const place = rehearsal?.places?.[snapshot?.on ?? ''];
  return typeof place === 'object' && 'kubernetes' in place ? place : null;
}

/** Returns null if the system has no sandbox server. */
export function addressOfSandbox({ snapshot, rehearsal }: System = {}): string | null {
  const place = rehearsal?.places?.[snapshot?.on ?? ''];
  return typeof place === 'object' && 'ssh' in place ? formatHostAddress(place.ssh, String(place.port ?? '')) : null;
}

export const hasSandbox = (system?: System): boolean => (addressOfSandbox(system) ?? sandboxOf(system)) !== null;

const without = <T>(all: Readonly<Record<string, T>> | undefined, name: string): Record<string, T> =>
  Object.fromEntries(Object.entries(all ?? {}).filter(([key]) => key !== name));

/** @param on The name of the production cluster's target. */
export function withSandbox(
  system: System,
  on: string,
  sandbox: TargetOf<'kubernetes'> | null,
  registry: string,
): SystemFile['rehearsal'] {
  const { rehearsal } = system;
  const { places, values } = rehearsal ?? {};
  if (sandbox !== null) return { ...rehearsal, places: { ...places, [on]: sandbox }, values: { ...values, registry } };
  if (sandboxOf(system) === null) return rehearsal;
  return { ...rehearsal, places: without(places, on), values: without(values, 'registry') };
}

/** Whether a rehearsal can load the data that this restore test could not. */
export const loadsInRehearsal = (system: Parameters<typeof hasSandbox>[0], { evidence }: CheckResult): boolean =>
  evidence['not_started'] === true || hasSandbox(system) || bootsOwnSoftware(system);
