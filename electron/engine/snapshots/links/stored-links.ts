/** Links systems by their stored snapshots. It needs no key. */

import { needsOf, type Need } from '../../../contract/links.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { SnapshotCatalog } from '../store/catalog.ts';
import { usesVelero } from '../../../contract/velero.ts';
import { withVeleroNeed } from './cluster-links.ts';
import { linkSettingsOf, linkSystems, type LinkedSystem, type SystemLinks } from './link-systems.ts';
import { isOnHostOf, offers } from './provides.ts';
import { clusterNeedsOf } from './cluster-links.ts';
import { mainUrlOf } from '../../runbooks/system-file/health-check-address.ts';
import { outsideDatabaseNeedsOf } from './outside-databases.ts';

type OfSystem = { system?: { definition: SystemFile } | undefined };

/** After a rebuild, the systems of a server are refreshed one by one, so their latest snapshots may name different hosts. */
function provides(catalog: SnapshotCatalog, need: Need, client: Snapshot, provider: Snapshot): boolean {
  if (!offers(provider, need)) return false;
  if (isOnHostOf(need, client, provider)) return true;
  const isSeenAfter = ({ system, id, taken_at }: Snapshot, other: Snapshot): boolean =>
    (catalog.history(system).confirmed[id] ?? taken_at) > other.taken_at;
  if (!isSeenAfter(client, provider))
    return catalog.list(provider.system).some((earlier) => isOnHostOf(need, client, earlier));
  if ('host' in need.at || isSeenAfter(provider, client)) return false;
  return catalog.list(client.system).some((earlier) => isOnHostOf(need, earlier, provider));
}

/** Leaves out the systems that have no snapshot. */
export function linkStoredSystems(catalog: SnapshotCatalog, runbooks: readonly OfSystem[]): Map<string, SystemLinks> {
  const definitions = runbooks.flatMap(({ system }) => system?.definition ?? []);
  const snapshots = new Map<string, Snapshot>();
  const systems: LinkedSystem[] = [];
  for (const { system, snapshot: settings, depends_on, works, backups, not_needed } of definitions) {
    const deployment = settings === undefined || snapshots.has(system) ? null : catalog.latest(system);
    if (deployment === null) continue;
    const healthUrl = mainUrlOf({ works });
    snapshots.set(system, deployment);
    systems.push({
      system,
      deployment: withVeleroNeed(deployment, usesVelero({ backups })),
      depends_on,
      healthUrl,
      ...linkSettingsOf(settings),
      // Without the Backups check, nothing compares a copy.
      copied: not_needed?.backups === undefined ? Object.keys(settings?.copies ?? {}) : [],
    });
  }
  return linkSystems(systems, (need, client, provider) => {
    const ofClient = snapshots.get(client.system);
    const ofProvider = snapshots.get(provider.system);
    return ofClient !== undefined && ofProvider !== undefined && provides(catalog, need, ofClient, ofProvider);
  });
}

const latestOfOthers = (catalog: SnapshotCatalog, { system }: Snapshot): Snapshot[] =>
  catalog.systems().flatMap((other) => (other === system ? [] : (catalog.latest(other) ?? [])));

/** Returns the latest snapshots of the proxies in front of a snapshot, which may be an earlier one. */
export function findProxySnapshots(catalog: SnapshotCatalog, client: Snapshot): Snapshot[] {
  const needs = [...needsOf(client), ...clusterNeedsOf(client)].filter(({ kind }) => kind === 'proxy');
  if (needs.length === 0) return [];
  return latestOfOthers(catalog, client).filter((other) =>
    needs.some((need) => provides(catalog, need, client, other)),
  );
}

/** Returns what other systems need from the database servers of a snapshot. */
export function findDatabaseClients(catalog: SnapshotCatalog, provider: Snapshot): { system: string; need: Need }[] {
  if (provider.database_servers.length === 0) return [];
  return latestOfOthers(catalog, provider).flatMap((client) =>
    [...needsOf(client), ...outsideDatabaseNeedsOf(client)]
      .filter((need) => need.kind === 'database' && provides(catalog, need, client, provider))
      .map((need) => ({ system: client.system, need })),
  );
}
