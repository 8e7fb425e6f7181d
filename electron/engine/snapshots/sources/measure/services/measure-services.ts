/** Turns a platform's containers or units into one entry for each service. */
import type { Deployment } from '../../../../../contract/snapshot.ts';
import { missingService } from '../../../../comparison/services/judge-state.ts';
import {
  type ListeningPort,
  type MeasuredService,
  type MeasuredServices,
  SERVICE_LIMITS,
} from '../../../../comparison/services/measured.ts';
import type { ProductionHost } from '../../production-host.ts';
import { FIRST_EPHEMERAL, isLoopback, type SocketAddress } from '../../../../base/platform/socket-address.ts';
import type { MeasureRequest } from '../request.ts';
import type { Instance, Instances } from './instance.ts';
import { measureMounts } from './write-access.ts';

const PRIVATE_ADDRESS = /^(?:10\.|127\.|169\.254\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.|f[cde]|::1$)/u;

function fitnessOf({ status, listeners }: Instance): number {
  const signs = [
    status.state === 'running',
    status.health !== 'unhealthy',
    status.health !== 'starting',
    (listeners ?? []).length > 0,
    status.restarts === 0,
  ];
  return signs.reduce((score, sign) => 2 * score + Number(sign), 0);
}

/** Production's best replica shows what the service can do, and every rebuilt replica has to do the same. */
export function selectInstance(
  instances: readonly Instance[],
  name: string,
  site: MeasureRequest['site'],
): Instance | undefined {
  const replicas = instances
    .filter(({ status }) => status.name === name)
    .toSorted((a, b) => fitnessOf(b) - fitnessOf(a));
  return replicas.at(site === 'production' ? 0 : -1);
}

/** A UDP client looks like a listener, so a UDP port only counts if it is published or privileged. */
function listeningPorts(instance: Instance, { workloads }: Deployment): ListeningPort[] | null {
  const { listeners, addresses, status } = instance;
  if (listeners === null) return null;
  const published = addresses === null ? [] : (workloads.find(({ name }) => name === status.name)?.ports ?? []);
  const ports = new Map<string, ListeningPort>();
  for (const { address, port, protocol } of listeners) {
    const isPublished = published.some((entry) => entry.inner_port === port && entry.protocol === protocol);
    if (!isPublished && port >= (protocol === 'tcp' ? FIRST_EPHEMERAL : 1024)) continue;
    const key = `${port}/${protocol}`;
    ports.set(key, { port, protocol, is_loopback: isLoopback(address) && ports.get(key)?.is_loopback !== false });
  }
  return [...ports.values()].toSorted((a, b) => a.port - b.port).slice(0, SERVICE_LIMITS.ports);
}

function isReachedAt(server: Instance, client: Instance, peer: SocketAddress): boolean {
  if (server.addresses?.includes(peer.address) === true) return true;
  if (client.addresses !== null || !isLoopback(peer.address)) return false;
  const onHost = server.addresses === null ? (server.listeners ?? []) : server.published;
  return onHost.some(({ port }) => port === peer.port);
}

/** Leaves out the mounts, which take further requests. */
export function describeServices(
  instances: readonly Instance[],
  { deployment, site }: Pick<MeasureRequest, 'deployment' | 'site'>,
): MeasuredService[] {
  return deployment.workloads.map(({ name }) => {
    const instance = selectInstance(instances, name, site);
    if (instance === undefined) return missingService(name);
    const others = instances.filter(({ status }) => status.name !== name);
    const servers = others.filter((other) => instance.peers.some((peer) => isReachedAt(other, instance, peer)));
    return {
      ...instance.status,
      replicas: instances.filter(({ status }) => status.name === name && status.state === 'running').length,
      users: instance.users.map((user) => user.name).toSorted(),
      mounts: [],
      ports: listeningPorts(instance, deployment),
      connected_to: [...new Set(servers.map(({ status }) => status.name))].toSorted(),
      uses_internet: instance.peers.some(({ address }) => !PRIVATE_ADDRESS.test(address)),
    };
  });
}

export async function measureServices(
  host: ProductionHost,
  request: MeasureRequest,
  instances: Instances,
): Promise<MeasuredServices> {
  if ('unmeasured' in instances) return request.deployment.workloads.map(({ name }) => ({ name, ...instances }));
  return Promise.all(
    describeServices(instances, request).map(async (service) => {
      const instance = selectInstance(instances, service.name, request.site);
      return instance === undefined ? service : { ...service, mounts: await measureMounts(host, request, instance) };
    }),
  );
}
