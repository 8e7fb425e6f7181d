/** Matches the targets in a system file with the data that a snapshot lists. */
import { posix } from 'node:path';
import type { RestoredTarget } from '../../../../contract/check.ts';
import type { DatabaseServer, DataItem, Deployment } from '../../../../contract/snapshot.ts';
import type { Target, SystemFile } from '../../../../contract/system.ts';
import { ADDRESSING, SERVER_PRODUCTS, EVERY_DATABASE } from '../../../../contract/databases.ts';
import { databaseOf, databasePathOf, engineOfServer, replacedDatabaseOf } from '../../../databases/registry.ts';
import { parentNameOf } from '../targets/parent-name.ts';
import { runtimeFacts } from '../platforms/models.ts';

type Places = Pick<SystemFile, 'places'>;

/** Returns null for a target that holds no data that a snapshot can list. The names are still templates. */
export function restoredTargetOf(system: Places, name: string): RestoredTarget | null {
  const place = system.places?.[name];
  if (typeof place !== 'object') return null;
  if ('volume' in place) return { kind: 'volume', name: place.volume };
  const parent = system.places?.[parentNameOf(place) ?? ''];
  const workload = workloadOf(parent);
  const server = workload === undefined ? {} : { server: workload };
  const database = databaseOf(place);
  const replaced = replacedDatabaseOf(place);
  if (database !== undefined && replaced !== undefined) {
    const port = database.by === 'port' && /^\d+$/u.test(database.address) ? { port: Number(database.address) } : {};
    const databases =
      replaced === EVERY_DATABASE ? ({ name: workload ?? name, all_databases: true } as const) : { name: replaced };
    const login = database.by === 'port' && 'password' in place ? ({ has_password: true } as const) : {};
    return { kind: database.engine.id, ...databases, ...login, ...(workload === undefined ? port : server) };
  }
  if (database?.by === 'path' && typeof parent === 'object' && 'volume' in parent)
    return { kind: database.engine.id, name: posix.join(parent.volume, database.address) };
  const path = pathOnHost(system, name);
  return path === null ? null : { kind: database?.engine.id ?? 'folder', name: path };
}

/** A pod's name or a Service does not say which workload it belongs to. */
function workloadOf(place: Target | undefined): string | undefined {
  if (typeof place !== 'object') return undefined;
  if ('pod' in place) return /^(?:statefulset|deployment|daemonset|pod)\//u.test(place.pod) ? place.pod : undefined;
  return 'container' in place ? place.container : undefined;
}

export const serversOf = (
  { database_servers: all }: Pick<Deployment, 'database_servers'>,
  { kind, server, port }: RestoredTarget,
): DatabaseServer[] =>
  all.filter(
    (one) =>
      SERVER_PRODUCTS[one.engine].engine === kind && (server ?? one.id) === one.id && (port ?? one.port) === one.port,
  );

/** A folder inside a volume does not stand for the volume. */
export function standsFor({ kind, name, server }: RestoredTarget, item: DataItem): boolean {
  if (item.file !== undefined) return kind === item.file.engine && item.name === name;
  if (kind === 'volume') return item.kind === 'volume' && item.name === name;
  if (ADDRESSING[kind].by === 'path') return item.path === name;
  return item.kind === 'database' && item.name === name && (server === undefined || isOn(item, server));
}

/** A backup of a volume may contain its path on a Docker host. */
export const usualPathOfVolume = (name: string): string => `/var/lib/docker/volumes/${name}/_data`;

export const isOn = ({ id, name }: DataItem, server: string): boolean => id === `database:${server}/${name}`;

/** Returns the server that a database target stands for. */
export function findServer(
  deployment: Pick<Deployment, 'database_servers'>,
  system: Places,
  name: string,
): DatabaseServer | undefined {
  const place = system.places?.[name];
  const target = restoredTargetOf(system, name);
  if (place === undefined || target === null) return undefined;
  const parent = system.places?.[parentNameOf(place) ?? ''];
  const service = typeof parent === 'object' && 'pod' in parent ? parent.pod.replace(/^service\//u, '') : null;
  const rank = ({ databases, hosts = [], placement }: DatabaseServer): number =>
    4 * Number(hosts.some((host) => host.split('.')[0] === service)) +
    2 * Number(databases.some((one) => one.name === target.name)) +
    Number((placement === 'outside') === (service === null));
  return serversOf(deployment, target).toSorted((a, b) => rank(b) - rank(a))[0];
}

export const serverOf = ({ database_servers: all }: Deployment, item: DataItem): DatabaseServer | undefined =>
  all.find(({ id }) => isOn(item, id));

/** Returns the volumes and folders whose backup or exclusion also counts for this database. */
export function holdersOf(deployment: Pick<Deployment, 'data' | 'database_servers'>, item: DataItem): DataItem[] {
  const { data, database_servers: servers } = deployment;
  if (item.file !== undefined) return data.filter(({ id }) => id === item.file?.holder);
  const server = servers.find(({ id }) => isOn(item, id));
  if (server === undefined || engineOfServer(server).server.directory === undefined) return [];
  return data.filter(({ files_of }) => files_of === server.id);
}

/** Returns the volumes and folders that have the files of a database. Excluding those of an SQL server does not exclude it. */
export const storageOf = ({ data }: Deployment, item: DataItem): DataItem[] =>
  data.filter(({ id, files_of }) => id === item.file?.holder || (files_of !== null && isOn(item, files_of)));

/** Returns the data item that a restore into this target brings back completely, or null. */
export function dataItemOfTarget(system: Places, place: string, { data }: Pick<Deployment, 'data'>): DataItem | null {
  const target = restoredTargetOf(system, place);
  if (target === null) return null;
  const literal = { ...target, name: target.name.replaceAll('{{{{', '{{') };
  return data.find((item) => standsFor(literal, item)) ?? null;
}

export const isPackagedDirectory = ({ database_servers: servers }: Deployment, { files_of }: DataItem): boolean =>
  servers.some((server) => server.id === files_of && engineOfServer(server).server.packaged !== undefined);

export const contains = ({ path }: Pick<DataItem, 'path'>, inner: string | null): boolean =>
  path !== null && `${inner}/`.startsWith(`${path}/`);

/** Returns true if restoring the item would move files away that a running database server needs. */
export function holdsDatabaseFiles(
  { runtime, workloads, data, database_servers: servers }: Deployment,
  item: DataItem,
): boolean {
  const needed = servers.flatMap(({ id }) => [
    ...(runtimeFacts({ runtime }).startupPaths ?? []),
    ...data.filter(({ files_of }) => files_of === id).map(({ path }) => path),
    ...workloads
      .flatMap(({ name, mounts }) => (name === id ? mounts : []))
      .flatMap(({ kind, source }) => (kind === 'bind' && source !== item.path ? source : [])),
  ]);
  return servers.some(({ id }) => id === item.files_of) || needed.some((path) => contains(item, path));
}

/** Returns the path of a folder, a Compose project or a database file, as it is written. */
export function ownPathOf(place: Exclude<Target, 'laptop'>): string | undefined {
  if ('folder' in place) return place.folder;
  return 'compose' in place ? place.compose : databasePathOf(place);
}

function pathOnHost(system: Places, name: string, depth = 0): string | null {
  const place = system.places?.[name];
  if (typeof place !== 'object' || depth > 8) return null;
  const own = ownPathOf(place);
  if (own === undefined) return null;
  const parentName = parentNameOf(place) ?? '';
  const parent = system.places?.[parentName];
  // A parameter may be an absolute path.
  if (/^\{\{\w/u.test(own) && (typeof parent !== 'object' || 'ssh' in parent)) return own;
  const above = typeof parent !== 'object' || 'ssh' in parent ? '/' : pathOnHost(system, parentName, depth + 1);
  return above === null ? null : posix.join(above, own).replace(/(?<=.)\/$/u, '');
}
