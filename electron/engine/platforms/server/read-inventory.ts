/** Reads everything that a server runs. It works with any read script, including that of a read-only key. */
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { judgeItems } from './judge-items.ts';
import { listServer } from './list-server.ts';
import type { ServerItem } from './server-item.ts';

const MAX_ITEMS = 5_000;

export interface ServerInventory {
  items: ServerItem[];
  /** Why the list may be incomplete. */
  problems: string[];
}

export async function readServerInventory(host: ProductionHost): Promise<ServerInventory> {
  const listing = await listServer(host);
  const items = judgeItems(listing);
  const cut = items.length > MAX_ITEMS ? [`Only the first ${MAX_ITEMS} of ${items.length} items are listed.`] : [];
  return { items: items.slice(0, MAX_ITEMS), problems: [...new Set(listing.problems), ...cut] };
}
