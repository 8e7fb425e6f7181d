/** Completes a reading with what the system needs from the rest of its server, and from other hosts. */

import { isIP } from 'node:net';
import { needsOf, NO_LINKS, type Links, type Need, type OutsideRoute } from '../../../contract/links.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { isExcludedNeed } from '../../snapshots/links/link-systems.ts';
import { gap, sortGaps } from '../../snapshots/sources/gaps.ts';
import type { Instances } from '../../snapshots/sources/measure/services/instance.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { findSiteHints } from '../../snapshots/sources/site/site-address.ts';
import { isTls } from '../../snapshots/sources/site/web-ports.ts';
import { isLoopback } from '../../base/platform/socket-address.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { findServices } from './find-services.ts';
import { mergeNeeds, withinLimits } from './merge-needs.ts';
import { parseNeighbours, type Neighbour, isRunning, isTunnel } from './neighbours.ts';
import { mayBeEntrance, probeProxies, runsProxy } from './probe-proxies.ts';
import { RoutedProxy } from './routed-proxy.ts';
import { readRouting } from './routes/read-routing.ts';
import { canReach, isLocal, projectAt, ServerMap } from './server-map.ts';
import { mountsUsedBy, readNetworkMounts } from '../../snapshots/sources/network-mounts.ts';
import { type Surroundings, withOutsideAddresses } from './outside-addresses.ts';
import { isDefaultHost } from './named-addresses.ts';
import { isPausedTunnel } from '../../snapshots/inventory/tunnels.ts';
import { statedAddresses } from '../../snapshots/sources/site/host-names.ts';

type OpenProxy = (proxy: Neighbour) => Promise<RoutedProxy>;

const NOT_LISTED = gap(
  'config',
  'unknown',
  'The other services on the server could not be listed, so it is unknown which of them this system needs. Refresh the snapshot.',
);

const withDeployment = (reading: Reading, fields: Partial<Deployment>): Reading => ({
  ...reading,
  deployment: { ...reading.deployment, ...fields },
});

/**
 * @param reading Its needs are the outside databases that its variables name.
 * @param excluded The keys of `snapshot.exclude`.
 */
export async function withLinks(
  host: ProductionHost,
  reading: Reading,
  listInstances: (host: ProductionHost, deployment: Deployment) => Promise<Instances>,
  excluded: readonly string[],
): Promise<Reading> {
  const { deployment } = reading;
  if (deployment.host === null) return withOutsideAddresses(reading);
  const [listing, instances] = await Promise.all([host.ask('neighbours'), listInstances(host, deployment)]);
  const unlisted = withDeployment(reading, { gaps: sortGaps([...deployment.gaps, NOT_LISTED]) });
  if (listing.status !== 0 || 'unmeasured' in instances) return withOutsideAddresses(unlisted);
  const server = new ServerMap(parseNeighbours(listing.stdout.toString(), instances), deployment.host, excluded);
  if (modelOf(deployment).hasContainers && server.own.some(({ at }) => !('container' in at)))
    return withOutsideAddresses(unlisted);
  const hints = [...findSiteHints(reading).names, ...instances.flatMap(({ hostNames }) => hostNames)];
  const open: OpenProxy = async (proxy) =>
    new RoutedProxy(server, proxy, await readRouting(host, server, proxy), hints);
  const own = await describeOwnProxies(server, deployment, open);
  const possible = server.others.filter((other) => runsProxy(other) || mayBeEntrance(other));
  const candidates = possible.filter((other) => server.own.some((member) => canReach(other, member)));
  const opened = await Promise.all(candidates.map(open));
  const proxies = await findProxies(host, server, withDeployment(reading, { links: own }), opened);
  if (lacksTlsRoute(server, opened, proxies)) own.lacks_tls_route = true;
  const used = findServices(
    server,
    reading,
    own.proxies.map(({ workload }) => workload),
  );
  const outside = needsOf(deployment).filter((need) => !isLocated(server, need, used));
  const all = mergeNeeds([...proxies, ...(await withOutsideDatabases(host, outside, used, excluded))]);
  const needs = all.filter((need) => !isExcludedNeed(need, excluded) && concerns(deployment, need));
  const routes = findOutsideRoutes(server, reading, needs);
  if (routes.length > 0) own.outside_routes = routes;
  const mounts = mountsUsedBy(deployment, await readNetworkMounts(host));
  if (mounts.length > 0) own.mounts = mounts;
  const containers = server.own.flatMap(({ at }) => ('container' in at && projectAt(at) === '' ? at.container : []));
  const runningProxies = possible.filter(isRunning).map(({ name }) => name);
  const workloads = withSharedTunnels(server, deployment);
  const linked = withDeployment(reading, { workloads, links: { ...deployment.links, ...own, containers, needs } });
  return {
    ...(await withResolvedNames(host, withOutsideAddresses(linked, surroundingsOf(server, opened)))),
    runningProxies,
  };
}

/** The addresses show which other system is meant. Those of a bucket's endpoint change all the time. */
async function withResolvedNames(host: ProductionHost, reading: Reading): Promise<Reading> {
  const { links = NO_LINKS } = reading.deployment;
  const resolve = async (need: Need): Promise<Need> =>
    ['database', 'bucket'].includes(need.kind) ? need : withAddresses(host, need);
  const needs = await Promise.all(links.needs.map(resolve));
  const addresses = links.addresses && (await Promise.all(links.addresses.map(resolve)));
  return withDeployment(reading, { links: { ...links, needs, ...(addresses && { addresses }) } });
}

/** A whole server has every unit itself, and a container's web port is no sign of a proxy in front of it. */
const concerns = (deployment: Deployment, { at, found_by: foundBy }: Need): boolean =>
  !modelOf(deployment).isWholeServer || !('unit' in at || foundBy === 'port');

/** A container that uses a tunnel's network cannot start without it, so that tunnel is not paused. */
function withSharedTunnels(server: ServerMap, { workloads }: Deployment): Deployment['workloads'] {
  const used = server.all.flatMap(({ networkOf }) => networkOf ?? []);
  const shared = server.own.filter(({ name, instance }) => used.includes(name) || used.includes(instance?.id ?? ''));
  const names = shared.map(({ instance }) => instance?.status.name);
  return workloads.map((one) =>
    isPausedTunnel(one) && names.includes(one.name) ? { ...one, role: 'application' } : one,
  );
}

function surroundingsOf(server: ServerMap, proxies: readonly RoutedProxy[]): Surroundings {
  const aliases = server.all.flatMap(({ networks }) => networks ?? []).flatMap((one) => [one.address, ...one.aliases]);
  const services = server.all.flatMap(({ at }) => ('container' in at ? at.service : []));
  const sites = proxies.flatMap(({ routing }) => routing.routes.flatMap((route) => route.names));
  const names = new Set([...aliases, ...services, ...sites]);
  return {
    isInside: ({ host }) => server.isOnServer(host) || names.has(host) || isDefaultHost(host),
    peersOf: ({ name }) =>
      server.own
        .flatMap(({ instance }) => (instance?.status.name === name ? instance.peers : []))
        .map(({ address, port }) => ({ host: address, port })),
  };
}

async function describeOwnProxies(server: ServerMap, deployment: Deployment, open: OpenProxy): Promise<Links> {
  const { workloads } = deployment;
  const links: Links = { ...NO_LINKS, proxies: [], unread_proxies: [] };
  for (const { name, role } of workloads) {
    const own = server.own.find(({ instance }) => instance?.status.name === name);
    if (own === undefined || (role !== 'proxy' && !runsProxy(own))) continue;
    const hasApplication = workloads.some((other) => other.role === 'application' && other.name !== name);
    // A systemd application stores only those sites of the host's proxy that are its own.
    if (hasApplication && 'unit' in own.at && !modelOf(deployment).isWholeServer) continue;
    const proxy = await open(own);
    const shared = proxy.describeShared(name, modelOf(deployment).isWholeServer);
    if (shared !== null) {
      const { own_urls: urls, static_upstreams: names } = shared;
      links.proxies.push({ ...shared, own_urls: urls && withinLimits(urls), static_upstreams: withinLimits(names) });
    }
    if (role === 'proxy' && !hasApplication && !proxy.routing.isComplete) links.unread_proxies.push(name);
  }
  return links;
}

async function findProxies(
  host: ProductionHost,
  server: ServerMap,
  reading: Reading,
  proxies: readonly RoutedProxy[],
): Promise<Need[]> {
  const routed = proxies.flatMap((proxy) => proxy.listNeeds());
  if (routed.length === 0) return probeProxies(host, server, reading, proxies);
  // Where one proxy forwards to another, the pages belong to the systems behind the second.
  const isOwnPage = ({ url, workload }: Need['routes'][number]): boolean => {
    const urls = reading.deployment.links?.proxies.find((proxy) => proxy.workload === workload)?.own_urls;
    return urls?.some((own) => new URL(own).hostname === new URL(url).hostname) ?? true;
  };
  return routed.map((need) => ({ ...need, routes: need.routes.filter(isOwnPage) }));
}

function lacksTlsRoute({ own, others }: ServerMap, reaching: readonly RoutedProxy[], needs: readonly Need[]): boolean {
  const hasTlsPort = ({ ports }: Neighbour): boolean => ports.some(isTls);
  const isPlain = ({ routes }: Need): boolean =>
    routes.length > 0 && routes.every(({ url }) => url.startsWith('http:'));
  const isAllRead = reaching.every(({ proxy, routing }) => routing.isComplete || !hasTlsPort(proxy));
  const isPublic = ({ ports }: Neighbour): boolean => ports.some(({ address }) => !isLoopback(address));
  // Any program on the host could forward to a loopback port, from a port of its own choice.
  const isOnLoopback = needs.length === 0 && own.some((member) => member.ports.length > 0 && !isPublic(member));
  const unread = others.filter(
    (other) => other.networks === null && isPublic(other) && !reaching.some(({ proxy }) => proxy === other),
  );
  if (isOnLoopback && unread.length > 0) return false;
  return others.some(hasTlsPort) && isAllRead && needs.every(isPlain);
}

/** Two services can have the same variable with different hosts, so its name alone does not tell. */
function isLocated(server: ServerMap, { at, settings }: Need, used: readonly Need[]): boolean {
  if (!('host' in at) || !used.some((need) => need.settings.some((name) => settings.includes(name)))) return false;
  return server.isOnServer(at.host) || server.own.some((own) => server.resolve(own, at) !== undefined);
}

/** Adds the databases that are not on this server, with their addresses. */
async function withOutsideDatabases(
  host: ProductionHost,
  outside: readonly Need[],
  used: readonly Need[],
  excluded: readonly string[],
): Promise<Need[]> {
  const named = await Promise.all(outside.map((need) => withAddresses(host, need)));
  const addresses = named.flatMap(({ at }) => ('host' in at ? at.addresses : []));
  // A database that is excluded by its variable still has open connections.
  const excludesVariable = excluded.some((key) => /^database:\w+$/u.test(key));
  return [...named, ...used.filter(({ at }) => !('host' in at) || !(excludesVariable || addresses.includes(at.host)))];
}

async function withAddresses(host: ProductionHost, need: Need): Promise<Need> {
  const { at } = need;
  if (!('host' in at) || isLocal(at.host)) return need;
  const answer = isIP(at.host) === 0 ? (await host.ask('host_addresses', [at.host])).stdout.toString() : at.host;
  const addresses = withinLimits(
    answer
      .split(/\s+/u)
      .filter((word) => isIP(word) !== 0)
      .toSorted(),
  );
  return { ...need, at: { ...at, addresses } };
}

/** For a reading whose server could not ask a DNS server. */
export function withKnownNames(reading: Reading, resolve: (name: string) => string[]): Reading {
  const { links = NO_LINKS } = reading.deployment;
  const complete = (need: Need): Need => {
    const { at, kind } = need;
    const isOpen = 'host' in at && at.addresses.length === 0 && kind !== 'bucket';
    return isOpen ? { ...need, at: { ...at, addresses: resolve(at.host) } } : need;
  };
  const addresses = links.addresses?.map(complete);
  return withDeployment(reading, {
    links: { ...links, needs: links.needs.map(complete), ...(addresses && { addresses }) },
  });
}

/** Finds evidence that users reach a system through something outside its server. */
export function findOutsideRoutes(server: ServerMap, reading: Reading, needs: readonly Need[]): OutsideRoute[] {
  const { workloads, certificates } = reading.deployment;
  if (workloads.every(({ role }) => role === 'database' || role === 'job')) return [];
  const proxies = needs.filter(({ kind }) => kind === 'proxy');
  const inFront = server.others.filter((other) => proxies.some(({ name }) => name === other.name));
  const entrances = [...server.own, ...inFront];
  const tunnel = server.all.filter(isTunnel).find((one) => entrances.some((entrance) => canReach(one, entrance)));
  if (tunnel !== undefined) return [{ kind: 'tunnel', name: tunnel.name }];
  const hasTls = certificates.length > 0 || server.own.some(({ ports }) => ports.some(isTls));
  const mayAddTls = ({ routes }: Need): boolean =>
    routes.length === 0 || routes.some(({ url }) => url.startsWith('https:'));
  if (hasTls || proxies.some(mayAddTls)) return [];
  const stated = statedAddresses(reading).find(
    ({ url, isCertain }) => isCertain && url.protocol === 'https:' && !isLocal(url.hostname),
  );
  return stated === undefined ? [] : [{ kind: 'https', name: stated.url.hostname.slice(0, 253) }];
}
