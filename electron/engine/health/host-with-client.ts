/** Starts the throwaway host of a system that is rehearsed alone, with production's addresses and a client beside it. */
import { parseAddressMap, reachedAddresses } from '../rebuild/addresses.ts';
import { HostGroup } from '../sandbox/host-group.ts';
import { Machine } from '../sandbox/machine.ts';
import { readGuest, type SizedHostSpec } from '../sandbox/rebuild-host.ts';
import type { Laptop } from '../sandbox/sandbox-server.ts';
import { chooseClientAddress } from './client-address.ts';

/**
 * @param replacements The parameter `addresses`.
 * @throws MissingPrerequisiteError for this laptop, or EngineError `refused` for a sandbox server.
 */
export async function startHostWithClient(spec: SizedHostSpec, laptop: Laptop, replacements: string) {
  const guest = readGuest(spec, laptop.dataDir);
  const moves = parseAddressMap(replacements) ?? {};
  const ofProduction = guest.snapshots.toReversed().flatMap(reachedAddresses);
  const addresses = [...new Set(ofProduction.map((address) => moves[address] ?? address))];
  const client = chooseClientAddress(laptop.dataDir, [spec.system], addresses);
  const group = new HostGroup(new Machine(spec.on, laptop), [{ guests: [guest], addresses, names: [] }], client);
  try {
    return { ...(await group.hostOf(spec.system)), stop: () => group.stop() };
  } catch (thrown) {
    await group.stop();
    throw thrown;
  }
}
