/** Matches what each system needs with the other systems. No side effects. */

import {
  DNS_PORT,
  type HostNeed,
  Need,
  needsOf,
  proxiedUrlsOf,
  type OutsideRoute,
  isOfJob,
  isStore,
  servicesUsedBy,
} from '../../../contract/links.ts';
import { dependsOnAll, type Dependencies } from '../../../contract/recovery-order.ts';
import type { SnapshotCertificate } from '../../../contract/snapshot.ts';
import {
  describeCovered,
  describeExcluded,
  describeLacking,
  describeLostOwner,
  describeUnconfirmed,
  describeUnidentified,
  describeUnprotected,
  exclusionOf,
} from './describe-need.ts';
import { isOnHostOf, isProvidedBy, isSameHost, type Provider } from './provides.ts';
import { isLoopback, isPrivate } from '../../base/platform/socket-address.ts';
import { portOfUrl } from './proxy-ports.ts';
import { clusterNeedsOf, serversBehind } from './cluster-links.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import {
  type DatabaseOwners,
  databaseOwnersOf,
  ownerOfDatabase,
} from '../../runbooks/system-file/cluster/database-owners.ts';
import { findManagedDomain, outsideDatabaseNeedsOf } from './outside-databases.ts';
import type { SnapshotSettings } from '../../../contract/system.ts';
import { providerSnapshotsOf } from '../../runbooks/system-file/cluster/provider-snapshots.ts';

export interface LinkedSystem {
  system: string;
  deployment: Provider;
  depends_on?: readonly string[] | undefined;
  /** The keys of `snapshot.exclude`. */
  excluded?: readonly string[] | undefined;
  /** The keys of `snapshot.copies`. */
  copied?: readonly string[] | undefined;
  /** The URL of its health check. */
  healthUrl?: string | undefined;
  /** Its `snapshot.database_owners`. */
  owners?: DatabaseOwners | undefined;
  /** The keys of `snapshot.provider_snapshots`. */
  managed?: readonly string[] | undefined;
}

/** A database that a namespace uses outside its cluster. */
export interface OutsideDatabaseLink {
  name: string;
  need: HostNeed;
  /** The system that runs it. */
  provider: string | undefined;
  /** The provider has it in its snapshot, and does not exclude it. */
  is_restored: boolean;
  /** The system to which the namespace's system file leaves it. */
  owner: string | undefined;
  /** The namespace needs no backup for it, or a provider runs it. */
  is_settled: boolean;
}

export interface UnmetNeed {
  need: Need;
  text: string;
  /** It is `unknown` if the need is not certain, or if somebody else may protect it. */
  outcome: 'fail' | 'unknown';
  prerequisite: 'backups' | 'config';
  /** The host of an outside database. */
  next_server?: string;
}

export interface SystemLinks {
  /** Those of the system file, then the ones that were found. The latter never add a cycle. */
  depends_on: string[];
  /** Its URLs at the proxies of other systems. */
  addresses: string[];
  /** Those of its proxies. */
  certificates: SnapshotCertificate[];
  covered: { need: Need; system: string; text: string }[];
  unmet: UnmetNeed[];
  /** The outside stores that no system protects, and that have neither a copy nor an exclusion. */
  stores: Need[];
  outside_addresses?: Need[] | undefined;
  /** The private hosts that give it names, logins or secrets, and that are no system. */
  unknown_servers?: string[];
  outside_routes?: OutsideRoute[] | undefined;
  outside_databases?: OutsideDatabaseLink[];
}

interface Match {
  client: LinkedSystem;
  need: Need;
  provider: LinkedSystem | undefined;
}

type Provides = (need: Need, client: LinkedSystem, provider: LinkedSystem) => boolean;

const providesNow: Provides = (need, client, provider) => isProvidedBy(need, client.deployment, provider.deployment);

/** Returns the keys that exclude it. Without a proxy that is known to serve the system, its users would find a closed port. */
export function exclusionsOf(need: Need): string[] {
  if (need.kind === 'proxy' && need.found_by !== 'port' && !('cluster_object' in need.at)) return [];
  // An excluded database is found again as a store, which the new server must reach.
  const ofStore = need.kind === 'store' && 'host' in need.at ? [need.at.host, ...need.settings] : [];
  const variables = need.kind === 'database' ? need.settings : ofStore;
  return [exclusionOf(need), ...variables.map((name) => `database:${name}`)];
}

export const isExcludedNeed = (need: Need, excluded: readonly string[]): boolean =>
  exclusionsOf(need).some((key) => excluded.includes(key));

const allNeedsOf = (deployment: Provider): Need[] => [
  ...needsOf(deployment),
  ...(deployment.links?.job_needs ?? []),
  ...clusterNeedsOf(deployment),
];

/** Returns what the snapshot settings of a system file say about its links. */
export const linkSettingsOf = (
  settings: SnapshotSettings | undefined,
): Pick<LinkedSystem, 'excluded' | 'owners' | 'managed'> => ({
  excluded: Object.keys(settings?.exclude ?? {}),
  owners: databaseOwnersOf(settings),
  managed: Object.keys(providerSnapshotsOf(settings)),
});

/** Returns the databases that the namespace restores itself, because their host is no system. */
export const listUnprotectedDatabases = ({ outside_databases: all = [] }: Partial<SystemLinks>): HostNeed[] =>
  all.flatMap(({ need, provider, owner, is_settled }) => (is_settled || (provider ?? owner) !== undefined ? [] : need));

const isOnPrivateNetwork = ({ at }: Need): boolean => 'host' in at && at.addresses.some(isPrivate);

/** Returns the keys of `snapshot.exclude` that settle a need or a gap. */
export const listExclusions = (deployment: Provider): string[] => [
  ...allNeedsOf(deployment).flatMap((need) => (isStore(need) ? exclusionOf(need) : exclusionsOf(need))),
  ...servicesUsedBy(deployment).filter(isOnPrivateNetwork).map(exclusionOf),
  ...new Set(outsideDatabaseNeedsOf(deployment).map(exclusionOf)),
  ...deployment.gaps.flatMap(({ exclusion }) => exclusion ?? []),
];

const countApplications = ({ deployment }: LinkedSystem): number =>
  deployment.workloads.filter(({ role }) => role === 'application').length;

/** A whole server provides whatever is at its address, unless one of its containers has the port. */
function selectProvider({ at }: Need, providers: readonly LinkedSystem[]): LinkedSystem | undefined {
  const ofPort = 'host' in at ? providers.find(({ deployment }) => !modelOf(deployment).isWholeServer) : undefined;
  return ofPort ?? providers[0];
}

const isOnOtherServer = ({ client, provider }: Match): boolean =>
  provider !== undefined && !isSameHost(client.deployment.host, provider.deployment.host);

export function linkSystems(systems: readonly LinkedSystem[], provides = providesNow): Map<string, SystemLinks> {
  // A server on the host can also be part of an application's system. Its own system is preferred.
  const candidates = systems.toSorted((a, b) => countApplications(a) - countApplications(b));
  const match = (client: LinkedSystem, needs: readonly Need[]): Match[] =>
    needs
      .filter((need) => !isExcludedNeed(need, client.excluded ?? []))
      .map((need) => {
        const providers = candidates.filter((other) => other !== client && provides(need, client, other));
        return { client, need, provider: selectProvider(need, providers) };
      });
  const matches = systems.flatMap((client) => [
    ...match(client, allNeedsOf(client.deployment)).filter(
      ({ need, provider }) => provider === undefined || !isOfJob(need),
    ),
    ...match(client, servicesUsedBy(client.deployment)).filter(isOnOtherServer),
  ]);
  const servers = candidates.filter(({ deployment }) => modelOf(deployment).site === 'server');
  const outside = systems.flatMap((client) =>
    outsideDatabaseNeedsOf(client.deployment).map((need) => {
      const providers = servers.filter((other) => provides(need, client, other));
      return { client, need, provider: selectProvider(need, providers) };
    }),
  );
  const graph = orderSystems(systems, [...matches, ...outside.filter((one) => !isDropped(one))]);
  return new Map(
    systems.map((linked) => {
      const { system, deployment, copied = [] } = linked;
      const own = matches.filter(({ client }) => client.system === system);
      const proxies = own.flatMap(({ need, provider }) => (need.kind === 'proxy' ? (provider ?? []) : []));
      const databases = outside.filter(({ client }) => client === linked).map(toDatabaseLink);
      const links: SystemLinks = {
        depends_on: [...(graph.get(system) ?? [])],
        addresses: proxiedUrlsOf(deployment).map(({ url }) => url),
        certificates: proxies.flatMap((proxy) => proxy.deployment.certificates),
        outside_routes: deployment.links?.outside_routes,
        outside_addresses: deployment.links?.addresses?.filter((address) => !own.some(({ need }) => need === address)),
        unknown_servers: match(linked, servicesUsedBy(deployment)).flatMap(findUnknownServer),
        outside_databases: databases,
        covered: [...own.flatMap(toCovered), ...databases.flatMap(toOwned)],
        unmet: [...own.flatMap((match) => findUnmet(match) ?? []), ...databases.flatMap(judgeOwner)],
        stores: own.flatMap(({ need, provider }) =>
          isStore(need) && provider === undefined && !copied.includes(exclusionOf(need)) ? need : [],
        ),
      };
      return [system, links];
    }),
  );
}

/** Those of Kerberos, LDAP and Vault. */
const LOGIN_PORTS = [88, 389, 636, 8200];

/**
 * Where two systems need each other, names come first, then logins and secrets, then a database, then a proxy. A guess
 * comes last, and so does the need of a server system for one of its containers, because it is rebuilt before them.
 */
function rankOf(match: Match): number {
  const { need, client } = match;
  const kinds = Need.shape.kind.options;
  const port = 'host' in need.at ? need.at.port : null;
  if (modelOf(client.deployment).isWholeServer && !isOnOtherServer(match)) return kinds.length + 1;
  if (port === DNS_PORT) return -2;
  if (port !== null && LOGIN_PORTS.includes(port)) return -1;
  return need.found_by === 'network' || need.found_by === 'port' ? kinds.length : kinds.indexOf(need.kind);
}

function orderSystems(systems: readonly LinkedSystem[], matches: readonly Match[]): Dependencies {
  const graph = new Map(systems.map(({ system, depends_on: declared }) => [system, [...new Set(declared)]]));
  for (const { client, provider } of matches.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const own = graph.get(client.system) ?? [];
    if (provider === undefined || own.includes(provider.system)) continue;
    if (!dependsOnAll(graph, provider.system).has(client.system)) own.push(provider.system);
  }
  return graph;
}

const isDropped = ({ client, need }: Match): boolean => isExcludedNeed(need, client.excluded ?? []);

function toDatabaseLink(match: Match & { need: HostNeed }): OutsideDatabaseLink {
  const { client, need, provider } = match;
  const [name = ''] = need.databases;
  const items = provider?.deployment.data.filter((item) => item.kind === 'database' && item.name === name) ?? [];
  const isManaged = findManagedDomain(need.name) !== undefined || client.managed?.includes(need.name) === true;
  const isExcluded = isDropped(match) || client.excluded?.includes(`database:${need.name}/${name}`) === true;
  return {
    name,
    need,
    provider: provider?.system,
    is_restored: !isDropped(match) && items.some(({ id }) => provider?.excluded?.includes(id) !== true),
    owner: ownerOfDatabase(client.owners ?? {}, name),
    is_settled: isManaged || isExcluded,
  };
}

function toOwned({ need, provider, owner, is_restored }: OutsideDatabaseLink): SystemLinks['covered'] {
  if (owner === undefined || owner !== provider || !is_restored) return [];
  return [{ need, system: owner, text: describeCovered(need, owner) }];
}

/** Without an owner, the namespace restores the database itself, so nothing is unmet. */
function judgeOwner(link: OutsideDatabaseLink): UnmetNeed[] {
  const { need, provider, owner } = link;
  if (owner === undefined || toOwned(link).length > 0) return [];
  // After a rebuild, the two systems name different hosts until both are refreshed.
  const outcome = provider === undefined ? 'unknown' : 'fail';
  return [{ need, prerequisite: 'backups', outcome, text: describeLostOwner(need, owner) }];
}

function findUnknownServer({ client, need, provider }: Match): string[] {
  const { at } = need;
  if (provider !== undefined || !('host' in at) || !isOnPrivateNetwork(need)) return [];
  const isOwn = isOnHostOf(need, client.deployment, client.deployment) || at.addresses.some(isLoopback);
  return !isOwn && [DNS_PORT, ...LOGIN_PORTS].includes(at.port ?? 0) ? [at.host] : [];
}

function toCovered(match: Match): SystemLinks['covered'] {
  const { need, provider } = match;
  if (provider === undefined || findUnmet(match) !== null) return [];
  return [{ need, system: provider.system, text: describeCovered(need, provider.system) }];
}

function findUnmet({ client, need, provider }: Match): UnmetNeed | null {
  const about = { need, prerequisite: need.kind === 'database' ? 'backups' : 'config' } as const;
  if (need.found_by === 'network' || 'cluster_object' in need.at || isStore(need)) return null;
  if (need.found_by === 'port') {
    const url = URL.parse(client.healthUrl ?? '');
    // A tunnel has no port on the server that a health check could use.
    const isTested = need.ports.length === 0 || (url !== null && need.ports.includes(portOfUrl(url)));
    if (provider !== undefined && isTested && need.is_stopped !== true) return null;
    return { ...about, outcome: 'unknown', text: describeUnconfirmed(need, provider !== undefined) };
  }
  if (provider === undefined) {
    const text = describeUnprotected(need);
    if (!('host' in need.at)) return { ...about, outcome: 'fail', text };
    return { ...about, outcome: 'unknown', text, ...(need.at.host === '' ? {} : { next_server: need.at.host }) };
  }
  if ('namespace' in need.at && need.kind === 'database') {
    const problem = judgeDatabaseInCluster(need, need.at.service, provider);
    return problem && { ...about, ...problem };
  }
  const lost = provider.deployment.data.find(
    ({ id, kind, name }) => kind === 'database' && need.databases.includes(name) && provider.excluded?.includes(id),
  );
  return lost === undefined
    ? null
    : { ...about, outcome: 'fail', text: describeExcluded(need, provider.system, lost.id) };
}

/** The snapshot of a namespace only has the databases that something names, so it may lack that of a client. */
function judgeDatabaseInCluster(
  need: Need,
  service: string,
  { system, deployment, excluded = [] }: LinkedSystem,
): Pick<UnmetNeed, 'outcome' | 'text'> | null {
  const servers = serversBehind(deployment, service).map(({ id }) => id);
  // A replicated server without SQL is restored from its claims, or by its operator.
  const stores = deployment.workloads.flatMap(({ name, role }) => (role === 'database' ? name : []));
  const items = deployment.data.filter(({ kind, workloads }) =>
    servers.length > 0
      ? kind === 'database' && workloads.some((name) => servers.includes(name))
      : kind === 'database' || workloads.some((name) => stores.includes(name)),
  );
  if (items.length + servers.length === 0) return { outcome: 'unknown', text: describeUnidentified(need, system) };
  const hasNames = servers.length > 0 && need.databases.length > 0 && !items.some((item) => item.is_whole_server);
  const used = items.filter(({ name }) => !hasNames || need.databases.includes(name));
  const lacking = need.databases.find((name) => hasNames && !used.some((item) => item.name === name));
  if (lacking !== undefined) return { outcome: 'fail', text: describeLacking(need, system, lacking) };
  // If no database of a server is known, its claims are all that can be backed up.
  const needed = used.length > 0 ? used : deployment.data.filter(({ files_of }) => servers.includes(files_of ?? ''));
  const lost = needed.filter(({ id }) => excluded.includes(id));
  if (lost[0] === undefined) {
    // The Service may lead to such a replicated server instead of a pooler.
    const known = deployment.database_servers;
    const others = stores.filter((name) => !known.some(({ id, hosts }) => id === name || hosts?.includes(service)));
    const doubtful = deployment.data.find(
      ({ id, workloads }) => excluded.includes(id) && workloads.some((name) => others.includes(name)),
    );
    return doubtful === undefined ? null : { outcome: 'unknown', text: describeExcluded(need, system, doubtful.id) };
  }
  const outcome = hasNames || lost.length === needed.length ? 'fail' : 'unknown';
  return { outcome, text: describeExcluded(need, system, lost[0].id) };
}
