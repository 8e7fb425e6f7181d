/** A site comes back under new addresses, so its rehearsal gets other addresses than production too. No side effects. */
import { isIPv4 } from 'node:net';
import { needsOf, servicesUsedBy } from '../../../contract/links.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { type AddressMap, reachedAddresses } from '../../rebuild/addresses.ts';

const LAST_OCTETS = 256;

const listUsedAddresses = (snapshot: Snapshot): string[] => [
  ...reachedAddresses(snapshot),
  ...[...needsOf(snapshot), ...servicesUsedBy(snapshot)].flatMap(({ at }) => ('host' in at ? at.addresses : [])),
];

/** The nearest free address stays in the subnets that a firewall admits, and in the same reverse zone. */
function findNearby(address: string, taken: ReadonlySet<string>): string | undefined {
  const prefix = address.slice(0, address.lastIndexOf('.') + 1);
  const last = Number(address.slice(prefix.length));
  const octets = Array.from({ length: LAST_OCTETS }, (_, bits) => last ^ bits);
  const candidates = octets.filter((octet) => octet > 1 && octet < LAST_OCTETS - 1).map((octet) => `${prefix}${octet}`);
  return candidates.find((candidate) => !taken.has(candidate));
}

/**
 * An address that two servers share, such as a floating one, stays.
 * @param others The known addresses of other machines.
 */
export function chooseRehearsalAddresses(servers: readonly Snapshot[], others: Iterable<string> = []): AddressMap {
  const taken = new Set([...servers.flatMap(listUsedAddresses), ...others]);
  const all = servers.flatMap(reachedAddresses).filter((address) => isIPv4(address));
  const map: AddressMap = {};
  for (const old of all.filter((address) => all.indexOf(address) === all.lastIndexOf(address))) {
    const now = findNearby(old, taken);
    if (now === undefined) continue;
    taken.add(now);
    map[old] = now;
  }
  return map;
}
