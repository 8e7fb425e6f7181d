/** Assigns the systems of a rehearsal to throwaway hosts, with the addresses and names that production had. */
import { isIP } from 'node:net';
import { parseHostAddress } from '../../../contract/host-address.ts';
import { needsOf, servicesUsedBy } from '../../../contract/links.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { type AddressMap, reachedAddresses } from '../../rebuild/addresses.ts';
import { isPrivate } from '../../base/platform/socket-address.ts';
import type { PlannedHost } from '../../sandbox/host-group.ts';
import type { Guest } from '../../sandbox/rebuild-host.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { isSameHost } from '../../snapshots/links/provides.ts';

export interface SitedGuest extends Guest {
  site: string;
  /** The addresses that replace production's. */
  moves?: AddressMap;
  /** The sites that it serves. */
  urls: string[];
}

const latestOf = (guests: readonly Guest[]): Snapshot[] => guests.flatMap(({ snapshots }) => snapshots.slice(-1));

/** One server may have been added under two addresses. */
const isSameServer = (a: SitedGuest, b: SitedGuest): boolean =>
  a.site === b.site || isSameHost(a.snapshots.at(-1)?.host ?? null, b.snapshots.at(-1)?.host ?? null);

export function planHosts(all: readonly SitedGuest[]): PlannedHost[] {
  const servers = Map.groupBy(all, (guest) => all.find((other) => isSameServer(guest, other))?.site);
  return [...servers.values()].map((guests) => {
    const current = latestOf(guests).flatMap(reachedAddresses);
    // An older backup is rehearsed with an older snapshot, whose address may belong to another server by now.
    const taken = latestOf(all).flatMap(reachedAddresses);
    const former = guests.flatMap(({ snapshots }) => snapshots).flatMap(reachedAddresses);
    const addresses = [...new Set([...current, ...former.filter((address) => !taken.includes(address))])];
    const move = (address: string): string => guests[0]?.moves?.[address] ?? address;
    const names = [...listResolvedNames(all, addresses), ...listOwnNames(guests, addresses)]
      .filter(({ name }) => name !== '' && isIP(name) === 0 && !isServedBySite(name, all))
      .map(({ name, address }) => ({ name, address: move(address) }));
    return { guests, addresses: addresses.map(move), names };
  });
}

/** Such a name is left to the site's own DNS server, so that the rehearsal tests it. */
function isServedBySite(name: string, all: readonly Guest[]): boolean {
  const snapshots = latestOf(all);
  const servers = snapshots.filter((one) => modelOf(one).isWholeServer).flatMap(reachedAddresses);
  return snapshots.every((snapshot) => {
    const { servers: [first = ''] = [], search = [] } = snapshot.links?.resolver ?? {};
    return (
      modelOf(snapshot).isWholeServer && servers.includes(first) && search.some((domain) => name.endsWith(`.${domain}`))
    );
  });
}

/** Returns the names that production's systems resolved to one of these addresses. */
function listResolvedNames(clients: readonly Guest[], addresses: readonly string[]): PlannedHost['names'] {
  const needs = clients
    .flatMap(({ snapshots }) => snapshots.toReversed())
    .flatMap((snapshot) => [...needsOf(snapshot), ...servicesUsedBy(snapshot)]);
  return needs.flatMap(({ at }) => {
    if (!('host' in at)) return [];
    const own = at.addresses.filter((address) => addresses.includes(address));
    return own.toSorted((a, b) => isIP(a) - isIP(b)).map((address) => ({ name: at.host, address }));
  });
}

function listOwnNames(guests: readonly SitedGuest[], addresses: readonly string[]): PlannedHost['names'] {
  const ipv4 = addresses.filter((address) => isIP(address) === 4);
  const [first = addresses[0]] = ipv4;
  if (first === undefined) return [];
  const inner = ipv4.find(isPrivate) ?? first;
  const outer = ipv4.find((address) => !isPrivate(address)) ?? first;
  const ofHost = latestOf(guests).flatMap(({ host }) => [host?.name, parseHostAddress(host?.address ?? '')?.host]);
  const ofSites = guests.flatMap(({ urls }) => urls).map((url) => URL.parse(url)?.hostname);
  return [
    ...ofHost.map((name = '') => ({ name, address: inner })),
    ...ofSites.map((name = '') => ({ name, address: outer })),
  ];
}
