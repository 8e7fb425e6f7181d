/** The addresses that the servers of a live recovery no longer have. */
import { isIP } from 'node:net';
import { type AddressMap, mapMovedHost, parseHostMap, reachedAddresses } from './addresses.ts';
import { readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { RebuildContext } from './context.ts';

/**
 * Returns the addresses of the other replaced servers whose family the new ones lack. The parameter `addresses` has all others.
 * A server that has been cut over may already have a snapshot of its new host, so each snapshot is asked.
 */
function listWithoutSuccessor({ records, store }: RebuildContext, moves: AddressMap): string[] {
  const servers = (records?.listOtherSystems() ?? []).flatMap((system) => store.list(system).map(reachedAddresses));
  return servers.flatMap((addresses) => {
    const moved = addresses.filter((old) => (moves[old] ?? old) !== old);
    return moved.length === 0 ? [] : addresses.filter((old) => moved.every((one) => isIP(one) !== isIP(old)));
  });
}

/**
 * Maps each lost address to its successor, or to an empty string if that is not known.
 * @param hostAddresses Those on the new server's interfaces.
 */
export function mapLostAddresses(context: RebuildContext, hostAddresses: string[]): AddressMap {
  const { snapshot, values } = context;
  const own = reachedAddresses(snapshot());
  const target = readValue(values, 'target_address');
  const given = parseHostMap(readValue(values, 'addresses')) ?? {};
  const moves = { ...mapMovedHost(own, hostAddresses, target), ...given };
  const all = [...own, ...Object.keys(moves), ...listWithoutSuccessor(context, given)];
  const lost = all.filter((old) => isIP(old) !== 0 && old !== target && moves[old] !== old);
  return Object.fromEntries(lost.map((old) => [old, moves[old] ?? '']));
}
