/** Names the restored tables that have the address of a lost server. Data is never edited. */
import type { SiteHandover } from '../../contract/rebuild.ts';
import { mapLostAddresses } from '../rebuild/lost-addresses.ts';
import type { ContextOf } from '../rebuild/task.ts';
import { platformOf } from './registry.ts';

/** The cutover waits for the search. */
const SECONDS = 30;

type Found = Pick<SiteHandover, 'databases' | 'old_addresses' | 'unsearched'>;

/** A failure must not stop a recovery, so it only makes the search incomplete. */
export async function findAddressesInDatabases(context: ContextOf<'hand-over'>): Promise<Found> {
  const { comparing, settings, signal } = context;
  const deployment = context.snapshot();
  const holders = [
    ...deployment.database_servers.map(({ id }) => id),
    ...deployment.data.flatMap(({ name, file }) => (file === undefined ? [] : name)),
  ];
  let lost = mapLostAddresses(context, []);
  if (comparing?.access == null || holders.length === 0 || Object.keys(lost).length === 0) return {};
  const withReaders = platformOf(settings).measuring.rebuilt({ ...context, access: comparing.access });
  const search = withReaders(signal, async (readers) => {
    lost = mapLostAddresses(context, (await readers.addresses?.()) ?? []);
    const addresses = Object.keys(lost);
    return addresses.length === 0 ? undefined : readers.searchDatabases?.({ deployment, addresses, seconds: SECONDS });
  });
  const { found = [], incomplete = [] } = (await search.catch(() => ({ found: [], incomplete: holders }))) ?? {};
  if (found.length + incomplete.length === 0) return {};
  return {
    databases: found,
    old_addresses: lost,
    unsearched: incomplete.map((holder) => `The search of ${holder} was cut short, or is not possible.`),
  };
}
