/**
 * A database outside the cluster can belong to the system of its host. That system restores and measures it. The
 * namespace only uses it, and keeps a backup and a target for its rehearsals.
 */
import type { DataItem, Deployment } from '../../../../contract/snapshot.ts';
import { isOnCluster, type SnapshotSettings, type SystemFile } from '../../../../contract/system.ts';
import { isOn } from '../rebuild/data-of-target.ts';
import { listOutsideDatabases } from './outside-databases.ts';

/** The id of a system, keyed by the name of a database. */
export type DatabaseOwners = Readonly<Record<string, string>>;

type Data = Pick<Deployment, 'data' | 'database_servers'>;

/** The parameter of a restore in place that leaves such a database to its owner. */
export const SKIP_OWNED_DATABASES = 'skip_owned_databases';

export const databaseOwnersOf = (settings: SnapshotSettings | undefined): DatabaseOwners =>
  (isOnCluster(settings) ? settings.database_owners : undefined) ?? {};

export const ownerOfDatabase = (owners: DatabaseOwners, name: string): string | undefined =>
  Object.hasOwn(owners, name) ? owners[name] : undefined;

export function ownerOfTarget(
  system: Pick<SystemFile, 'places' | 'snapshot'> | null,
  target: string,
): string | undefined {
  const outside = listOutsideDatabases(system ?? {}).find(({ place }) => place === target);
  return outside && ownerOfDatabase(databaseOwnersOf(system?.snapshot), outside.database);
}

export function withoutOwnedDatabases<T extends Data>(deployment: T, settings: SnapshotSettings | undefined): T {
  const owners = databaseOwnersOf(settings);
  const outside = deployment.database_servers.filter(({ placement }) => placement === 'outside');
  const isOwned = (item: DataItem): boolean =>
    ownerOfDatabase(owners, item.name) !== undefined && outside.some(({ id }) => isOn(item, id));
  const data = deployment.data.filter((item) => !isOwned(item));
  if (data.length === deployment.data.length) return deployment;
  const servers = deployment.database_servers.filter(
    (server) => !outside.includes(server) || data.some((item) => isOn(item, server.id)),
  );
  return { ...deployment, data, database_servers: servers };
}

/** Returns the items of a measurement that the owner compares instead: the databases, and the servers that have no others. */
export function listOwnedItems(deployment: Data, settings: SnapshotSettings | undefined): string[] {
  const own = withoutOwnedDatabases(deployment, settings);
  const items = deployment.data.filter((item) => !own.data.includes(item));
  const servers = deployment.database_servers.filter((server) => !own.database_servers.includes(server));
  return [...items.map(({ id }) => id), ...servers.map(({ id }) => `server:${id}`)];
}
