/** Finds the databases and services that a system uses, from its settings, connections and networks. No side effects. */

import { ADDRESSING } from '../../../contract/databases.ts';
import { createNeed, type Need } from '../../../contract/links.ts';
import { isAuxiliary, SERVER_ENGINES } from '../../databases/registry.ts';
import { databaseFamily } from '../../snapshots/inventory/recognise.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { listConnections, type Connection } from './connection-settings.ts';
import type { Neighbour } from './neighbours.ts';
import { projectAt, sharedNetworks, type ServerMap } from './server-map.ts';

const DATABASE_PORTS = SERVER_ENGINES.flatMap(({ id, family }) =>
  isAuxiliary(family) ? [] : (ADDRESSING[id].port ?? []),
);

/** A cache holds no databases that a system could name, so it counts as a service. */
function isDatabase({ image, processes }: Neighbour): boolean {
  const running = SERVER_ENGINES.find(({ server }) =>
    processes.some(({ name }) => server.detect.serverPrograms.test(name)),
  );
  const family = running?.family ?? databaseFamily(image, []);
  return family !== null && !isAuxiliary(family);
}

function needOf(other: Neighbour, foundBy: Need['found_by']): Need {
  return createNeed({
    kind: isDatabase(other) ? 'database' : 'service',
    name: other.name,
    at: other.at,
    found_by: foundBy,
  });
}

/** @param proxies The system's workloads that forward requests. Their upstreams depend on them, not the other way. */
export function findServices(server: ServerMap, reading: Reading, proxies: readonly string[]): Need[] {
  const needs = server.own.flatMap((own) => {
    const workload = reading.deployment.workloads.find(({ name }) => name === own.instance?.status.name);
    if (workload === undefined || workload.role === 'database') return [];
    const connections = listConnections(reading, workload, 'container' in own.at);
    if (workload.role === 'proxy' || proxies.includes(workload.name))
      return connections
        .filter((connection) => connection.isDatabase)
        .flatMap((connection) => fromSetting(server, own, connection));
    return [
      ...connections.flatMap((connection) => fromSetting(server, own, connection)),
      ...fromPeers(server, own),
      ...fromNetworks(server, own),
    ];
  });
  // A listener whose process the login cannot see may be the system's own, or part of the operating system.
  return needs.filter(({ at }) => !('program' in at) || at.program !== '');
}

function fromSetting(server: ServerMap, own: Neighbour, connection: Connection): Need[] {
  const { host, port, setting, databases } = connection;
  const ports = port === null && connection.isDatabase ? DATABASE_PORTS : [port];
  // A container reaches a database's Unix socket through a mount.
  const from = host === '' && connection.isDatabase && !server.own.some(isDatabase) ? { ...own, networks: null } : own;
  const found = ports.flatMap((candidate) => server.resolve(from, { host, port: candidate }) ?? []);
  const [other] = found;
  if (other === undefined || !found.every((candidate) => server.others.includes(candidate))) return [];
  const need = { ...needOf(other, 'setting'), settings: [setting], databases };
  if (connection.isDatabase) return [{ ...need, kind: 'database' }];
  // Configuration files are full of unused defaults such as localhost:3000.
  return need.kind === 'service' && setting.startsWith('/') && server.isOnServer(host) ? [] : [need];
}

function fromPeers(server: ServerMap, own: Neighbour): Need[] {
  return (own.instance?.peers ?? []).flatMap(({ address: host, port }) => {
    const other = server.resolve(own, { host, port });
    if (other !== undefined) return server.others.includes(other) ? needOf(other, 'connection') : [];
    if (server.isOnServer(host) || !DATABASE_PORTS.includes(port)) return [];
    return createNeed({ kind: 'database', name: host, at: { host, port, addresses: [host] }, found_by: 'connection' });
  });
}

/** Sharing a network only means something if the other project has nothing but a database on it, and no proxy is there. */
function fromNetworks(server: ServerMap, own: Neighbour): Need[] {
  const isForDatabase = (network: string, database: Neighbour): boolean =>
    !['bridge', 'podman'].includes(network) &&
    server.all
      .filter((member) => !isDatabase(member) && member.networks?.some(({ name }) => name === network))
      .every(
        ({ at, ports }) =>
          (projectAt(at) === '' || projectAt(at) !== projectAt(database.at)) &&
          !ports.some(({ port }) => port === 80 || port === 443),
      );
  return server.others
    .filter((other) => isDatabase(other) && sharedNetworks(own, other).some(({ name }) => isForDatabase(name, other)))
    .map((other) => needOf(other, 'network'));
}
