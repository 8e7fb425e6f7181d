/** A managed database. The rebuild restores one on RDS itself, and a person any other from its provider's snapshot. */
import { parseRdsAddress, type RdsSource } from '../../../../contract/rds.ts';
import { isOnCluster, type SnapshotSettings } from '../../../../contract/system.ts';

export const providerSnapshotsOf = (settings: SnapshotSettings | undefined): Readonly<Record<string, string>> =>
  (isOnCluster(settings) ? settings.provider_snapshots : undefined) ?? {};

export const hasProviderSnapshot = (settings: SnapshotSettings | undefined, host: string): boolean =>
  Object.hasOwn(providerSnapshotsOf(settings), host);

/** Returns the databases of a scanned system that have an RDS address, keyed by their host. */
export function listRdsSources(settings: SnapshotSettings | undefined): Map<string, RdsSource> {
  const sources = new Map<string, RdsSource>();
  for (const [host, name] of Object.entries(providerSnapshotsOf(settings))) {
    const source = parseRdsAddress(name);
    if (source !== null) sources.set(host, source);
  }
  return sources;
}

/** @param addresses The new host name of each server. */
export function describeProviderRestores(
  settings: SnapshotSettings | undefined,
  addresses: Readonly<Record<string, string>> = {},
  time = '',
): string[] {
  const manual = Object.entries(providerSnapshotsOf(settings)).filter(([, name]) => parseRdsAddress(name) === null);
  return manual.map(
    ([host, name]) =>
      `With the provider's tools, restore the snapshot ${name} of ${host}${time === '' ? '' : `, as of ${time},`} to a new server. The cluster and this computer must reach it as ${addresses[host] ?? host}.`,
  );
}
