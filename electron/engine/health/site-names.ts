/** Decides how a client finds the servers of a site: which DNS servers it asks, and which names bypass DNS. */
import { isIP } from 'node:net';
import { parseHostAddress } from '../../contract/host-address.ts';
import { DNS_PORT } from '../../contract/links.ts';
import type { Deployment, Snapshot } from '../../contract/snapshot.ts';
import { isLoopback } from '../base/platform/socket-address.ts';
import { listServedZones } from '../comparison/host/served-zones.ts';
import { BaselineStore } from '../comparison/store.ts';
import { type AddressMap, reachedAddresses } from '../rebuild/addresses.ts';
import { hostNames } from '../rebuild/on-host.ts';

export interface SiteServer {
  snapshot: Snapshot;
  /** Where clients reach it now. Null if it is not part of the recovery, so the real DNS leads to it. */
  address: string | null;
}

export interface SiteNames {
  /** Empty if the site has no DNS server for its clients. */
  nameservers: string[];
  search: string[];
  /** The zones of the DNS servers that were rebuilt. */
  zones: string[];
  /** The addresses of the names that DNS will only have after the cutover. */
  pins: ReadonlyMap<string, string>;
}

/** The names as the real DNS has them. */
export const REAL_NAMES: SiteNames = { nameservers: [], search: [], zones: [], pins: new Map() };

export const isInZone = (name: string, zone: string): boolean => `.${name}`.endsWith(`.${zone}`);

export const loginHostOf = ({ host }: Deployment): string => parseHostAddress(host?.address ?? '')?.host ?? '';

/** Returns the address of production that clients most likely use. */
export function mainAddressOf(snapshot: Deployment): string | undefined {
  const addresses = reachedAddresses(snapshot);
  const ipv4 = addresses.filter((address) => isIP(address) === 4);
  return ipv4.find((address) => address === loginHostOf(snapshot)) ?? ipv4[0] ?? addresses[0];
}

export const servesDns = ({ workloads }: Snapshot): boolean =>
  workloads.some(({ ports }) => ports.some(({ port, address }) => port === DNS_PORT && !isLoopback(address)));

/** A server that asks itself stands for the clients that ask it. */
function listResolvers(snapshot: Snapshot): string[] {
  const { servers = [] } = snapshot.links?.resolver ?? {};
  return servers.flatMap((server) => (isLoopback(server) ? (mainAddressOf(snapshot) ?? []) : server));
}

function listPublicNames(snapshot: Snapshot, dataDir: string): string[] {
  const names = [...hostNames(snapshot, '', dataDir), loginHostOf(snapshot)];
  return names.filter((name) => /^\w[\w.-]*$/u.test(name) && isIP(name) === 0 && name !== 'localhost');
}

/** @param servers The checked system comes first, so its settings and names take precedence. */
export function planSiteNames(servers: readonly SiteServer[], moves: AddressMap, dataDir: string): SiteNames {
  const snapshots = servers.map(({ snapshot }) => snapshot);
  const ofDns = snapshots.filter(servesDns);
  const dnsAddresses = ofDns.flatMap(reachedAddresses);
  // Systems that are merely stored on the same laptop may belong to another site.
  const recovered = servers.flatMap(({ snapshot, address }) => (address === null ? [] : snapshot));
  const used = recovered.flatMap(listResolvers).filter((server) => dnsAddresses.includes(server));
  const nameservers = [...new Set(used.map((server) => moves[server] ?? server))];
  const baselines = new BaselineStore(dataDir);
  // A DNS server that has survived keeps the old addresses until the cutover.
  const zones = (nameservers.length === 0 ? [] : recovered.filter(servesDns)).flatMap(({ system }) =>
    listServedZones(baselines.latest(system)?.measurement).map(({ zone }) => zone),
  );
  const pins = new Map<string, string>();
  for (const { snapshot, address } of servers.toReversed())
    for (const name of address === null ? [] : listPublicNames(snapshot, dataDir))
      // A pin would hide an old address in the site's own DNS.
      if (!zones.some((zone) => isInZone(name.toLowerCase(), zone))) pins.set(name.toLowerCase(), address ?? '');
  const search = [...new Set(recovered.flatMap(({ links }) => links?.resolver?.search ?? []))];
  return { nameservers, search: search.filter((domain) => /^[\w.-]+$/u.test(domain)), zones, pins };
}
