/** Finds the IP address that a client has, because a server's firewall may only admit certain ones. */
import { isIP } from 'node:net';
import { isLoopback } from '../base/platform/socket-address.ts';
import { SnapshotCatalog } from '../snapshots/store/catalog.ts';

const LAST_HOST_NUMBER = 254;

/**
 * Returns the address of a sandbox's client: the one that this laptop had for production, or else one beside the hosts.
 * @param systems Those that have client checks. Without any, no client is needed.
 */
export function chooseClientAddress(
  dataDir: string,
  systems: readonly string[],
  hosts: readonly string[],
): string | undefined {
  const first = hosts.find((address) => isIP(address) === 4);
  if (systems.length === 0 || first === undefined) return undefined;
  const catalog = new SnapshotCatalog(dataDir);
  const known = systems.flatMap((system) => catalog.productionHealth(system)?.client ?? []);
  const neighbours = Array.from({ length: LAST_HOST_NUMBER }, (_, index) =>
    first.replace(/\d+$/u, String(LAST_HOST_NUMBER - index)),
  );
  return [...known, ...neighbours].find((one) => isIP(one) === 4 && !isLoopback(one) && !hosts.includes(one));
}
