/** Lists what a rebuild cannot change, because it is on a server that has survived or on the site's clients. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { systemName } from '../../../../contract/wording.ts';
import { filesWithAddress, ownAddresses, addressesOf } from '../../../rebuild/addresses.ts';
import { listNames } from '../../../snapshots/links/describe-need.ts';
import { isSameHost } from '../../../snapshots/links/provides.ts';
import { isPrivate } from '../../../base/platform/socket-address.ts';
import { servesDns } from '../../../health/site-names.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

const MAX_FILES = 3;

function listMoves(context: RebuildContext): [old: string, now: string][] {
  const own = ownAddresses(context.snapshot());
  return Object.entries(addressesOf(context)).filter(([old]) => own.includes(old));
}

function listSurvivors({ store, records, snapshot }: RebuildContext): Snapshot[] {
  const recovered = [snapshot().system, ...(records?.listOtherSystems() ?? [])];
  const others = store.systems().flatMap((system) => (recovered.includes(system) ? [] : (store.latest(system) ?? [])));
  return others.filter(({ host }) => !isSameHost(host, snapshot().host));
}

async function listChangesOnSurvivors(context: RebuildContext): Promise<string[]> {
  const moves = listMoves(context);
  const items: string[] = [];
  for (const survivor of moves.length === 0 ? [] : listSurvivors(context)) {
    // Its own checks report a snapshot that cannot be opened.
    const { files = [] } = (await context.open(survivor).catch(() => null)) ?? {};
    for (const [old, now] of moves) {
      const asksIt = survivor.links?.resolver?.servers.includes(old) === true;
      const paths = [...(asksIt ? ['its resolver'] : []), ...filesWithAddress(files, old)];
      if (paths.length > 0)
        items.push(`On ${systemName(survivor.system)}, replace ${old} with ${now} in ${listNames(paths, MAX_FILES)}`);
    }
  }
  return items;
}

function listChangesOnClients(context: RebuildContext): string[] {
  if (!servesDns(context.snapshot())) return [];
  return listMoves(context).map(([old, now]) => {
    const places = isPrivate(old) ? 'DHCP' : "the registrar's glue records and on secondary servers";
    return `Give the clients of the DNS server ${old} its new address ${now}, for example in ${places}`;
  });
}

export const listChangesElsewhere = async (context: RebuildContext): Promise<string[]> => [
  ...listChangesOnClients(context),
  ...(await listChangesOnSurvivors(context)),
];
