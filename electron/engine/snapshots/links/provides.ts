/** Decides whether a deployment has what another one needs. No side effects. */

import type { Location, Need } from '../../../contract/links.ts';
import { type Deployment, imagesOf, type SnapshotHost } from '../../../contract/snapshot.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { clusterObjectsOf, isSameCluster } from './cluster-links.ts';

/** A reading has no list of files in its deployment, but a snapshot does. */
export type Provider = Deployment & { files?: readonly { path: string }[] };

/** Servers that were cloned from one image share their host keys. */
export function isSameHost(a: SnapshotHost | null, b: SnapshotHost | null): boolean {
  if (a === null || b === null) return false;
  const sharesKey = a.host_keys.some((key) => b.host_keys.includes(key));
  const sharesAddress = a.address === b.address || a.ip_addresses.some((address) => b.ip_addresses.includes(address));
  return sharesAddress && (sharesKey || a.name === b.name);
}

export function isOnHostOf({ at }: Need, client: Deployment, provider: Deployment): boolean {
  if ('namespace' in at || 'cluster_object' in at) return isSameCluster(client, provider);
  const { host } = provider;
  if (host === null) return false;
  if (!('host' in at)) return isSameHost(client.host, host);
  const known = [host.address.replace(/^.*@/u, ''), ...host.ip_addresses];
  // A short name such as "db" means another machine in each network, so its address counts for more.
  if (at.addresses.length === 0) known.push(host.name);
  return [at.host, ...at.addresses].some((name) => name !== '' && known.includes(name));
}

/** Docker Hub and the tag "latest" are implied. */
const shortImageName = (name: string): string => name.replace(/^(?:docker\.io\/)?(?:library\/)?|:latest$/gu, '');

function runs(provider: Deployment, at: Location): boolean {
  const { workloads, database_servers: servers, links } = provider;
  const has = (wanted: string): boolean => workloads.some(({ name }) => name === wanted);
  if ('unit' in at) return has(at.unit);
  if ('namespace' in at) return runtimeFacts(provider).cluster?.namespace === at.namespace;
  if ('cluster_object' in at) return clusterObjectsOf(provider).includes(at.cluster_object);
  if ('program' in at) return false;
  if ('image' in at)
    return workloads.flatMap(imagesOf).some(({ name }) => shortImageName(name) === shortImageName(at.image));
  if ('compose_file' in at) {
    const { definitionFiles = [] } = runtimeFacts(provider);
    return at.compose_file.some((path) => definitionFiles.includes(path)) && (at.runs === '' || has(at.runs));
  }
  if ('container' in at) {
    const [, project] = runtimeFacts(provider).containerLookup ?? [];
    return (project === at.project && has(at.service)) || links?.containers.includes(at.container) === true;
  }
  return workloads.some(({ name, ports, privileges }) => {
    const server = servers.find(({ id }) => id === name);
    const wanted = at.port ?? (server?.persistence === undefined ? server?.port : undefined);
    if (privileges.includes('network_mode: host')) return server !== undefined && server.port === wanted;
    return ports.some(({ port }) => port === wanted);
  });
}

/** A systemd application stores only its own sites and databases of a server that it shares. */
function hasShareOf({ kind, name: server, files, databases }: Need, provider: Provider): boolean {
  const applications = provider.workloads.flatMap(({ name, role }) => (role === 'application' ? name : []));
  const { hasContainers, isWholeServer } = modelOf(provider);
  const isPartial = !hasContainers && !isWholeServer && applications.length > 0 && !applications.includes(server);
  if (!isPartial || kind === 'service') return true;
  const wanted = kind === 'proxy' ? files : databases;
  const stored = kind === 'proxy' ? provider.files?.map(({ path }) => path) : provider.data.map(({ name }) => name);
  return wanted.length > 0 && wanted.every((name) => stored?.includes(name) === true);
}

/** A setting may name no port, and some ports belong to no workload, as those of SSH and NFS. */
const comesWithServer = ({ kind, at }: Need, provider: Provider): boolean =>
  'host' in at && ['service', 'share'].includes(kind) && modelOf(provider).isWholeServer === true;

/** Ignores which host the provider is on. */
export const offers = (provider: Provider, need: Need): boolean =>
  (runs(provider, need.at) && hasShareOf(need, provider)) || comesWithServer(need, provider);

export const isProvidedBy = (need: Need, client: Deployment, provider: Provider): boolean =>
  isOnHostOf(need, client, provider) && offers(provider, need);
