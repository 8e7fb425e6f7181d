/** A managed database that a person restores from its provider's snapshot. The rebuild only verifies the result. */
import { isOnCluster, type SnapshotSettings } from '../../../../contract/system.ts';

export const providerSnapshotsOf = (settings: SnapshotSettings | undefined): Readonly<Record<string, string>> =>
  (isOnCluster(settings) ? settings.provider_snapshots : undefined) ?? {};

export const hasProviderSnapshot = (settings: SnapshotSettings | undefined, host: string): boolean =>
  Object.hasOwn(providerSnapshotsOf(settings), host);

/** @param addresses The new host name of each server. */
export function describeProviderRestores(
  settings: SnapshotSettings | undefined,
  addresses: Readonly<Record<string, string>> = {},
  time = '',
): string[] {
  return Object.entries(providerSnapshotsOf(settings)).map(
    ([host, name]) =>
      `With the provider's tools, restore the snapshot ${name} of ${host}${time === '' ? '' : `, as of ${time},`} to a new server. The cluster and this computer must reach it as ${addresses[host] ?? host}.`,
  );
}
