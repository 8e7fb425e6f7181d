/** Turns a platform's containers or units into one entry for each service. */
import { posix } from 'node:path';
import type { Deployment } from '../../../../../contract/snapshot.ts';
import { missingService } from '../../../../comparison/services/judge-state.ts';
import {
  type ListeningPort,
  type MeasuredService,
  type MeasuredServices,
  SERVICE_LIMITS,
  type MeasuredMount,
  type WriteAccess,
} from '../../../../comparison/services/measured.ts';
import type { ProductionHost } from '../../production-host.ts';
import { FIRST_EPHEMERAL, isLoopback, type SocketAddress } from '../../../../base/platform/socket-address.ts';
import type { MeasureRequest } from '../request.ts';
import type { Instance, Instances, InstanceMount } from './instance.ts';
import { isInside } from '../../host-files.ts';
import { shortDigest } from '../../../../comparison/short-digest.ts';
import type { ProcessUser } from './processes.ts';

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

/** These belong to the host, and no rebuild restores them. */
const OF_HOST = /^\/(?:$|(?:dev|proc|sys|run|var\/run)(?:\/|$))/u;
/** Each of the verb's paths can be 4 kB long. */
const ANSWER = { maxBytes: 32 * 1024 ** 2 };

const depthOf = (path: string): number => path.split('/').length;

/** Tests where the users of a service can write in its mounts. */
export function measureMounts(
  host: ProductionHost,
  request: MeasureRequest,
  instance: Instance,
): Promise<MeasuredMount[]> {
  const isProduction = request.site === 'production';
  const mounts = instance.mounts.slice(0, SERVICE_LIMITS.mounts);

  async function testAccess(mount: InstanceMount, user: ProcessUser): Promise<WriteAccess[]> {
    if (mount.is_read_only || OF_HOST.test(mount.path)) return [];
    const kind = user.isPrivileged ? 'privileged' : 'plain';
    const args = [mount.path, user.uid, user.groups, kind, isProduction ? 'writable' : 'denied'];
    const { status, stdout } = await host.ask('write_access', args, ANSWER);
    if (status !== 0) return [];
    // The service never sees what another mount covers.
    const nested = mounts.filter((other) => other !== mount && isInside(other.target, mount.target));
    const isCovered = (path: string): boolean =>
      nested.some(({ target }) => isInside(posix.join(mount.target, path), target));
    const entries = [...new Set(stdout.toString().split('\n'))]
      .filter((line) => line.startsWith('/') && line.length <= SERVICE_LIMITS.text && !isCovered(line))
      .toSorted((a, b) => depthOf(a) - depthOf(b))
      .slice(0, SERVICE_LIMITS.paths)
      .map((line) => ({ path: line.slice(1), digest: shortDigest(request.key, line) }));
    if (isProduction) return [{ user: user.name, writable: entries.map(({ digest }) => digest), denied: [] }];
    return [{ user: user.name, writable: [], denied: entries }];
  }

  return Promise.all(
    mounts.map(async (mount) => {
      const access = await Promise.all(instance.users.map((user) => testAccess(mount, user)));
      const { path: _, ...described } = mount;
      return { ...described, access: access.flat() };
    }),
  );
}
