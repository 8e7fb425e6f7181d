/** Accounts for everything on the servers of the given systems. `status` loads this, so it only reads what is stored. */
import type { ServerStatus } from '../../../contract/not-protected.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { needsOwner } from '../../platforms/server/server-item.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { readIgnored } from './ignore-item.ts';
import { readInventory, type StoredInventory } from './inventory-store.ts';

interface Folder {
  dataDir: string;
  journal: Pick<JournalReader, 'events'>;
}

export type AccountedItem = StoredInventory['items'][number] & {
  state: 'system' | 'os' | 'ignored' | 'not-protected';
  ignored: string | null;
};

export type AccountedServer = Omit<StoredInventory, 'items'> & { items: AccountedItem[] };

/**
 * A server that all its systems have left is no longer listed. What a removed system had is not protected again.
 * @param runbooks Those of all the user's own systems.
 */
export function readServers({ dataDir, journal }: Folder, runbooks: readonly Runbook[]): AccountedServer[] {
  const systems = Map.groupBy(runbooks, ({ front }) => front.system);
  const sites = new Set([...systems.values()].flatMap((own) => siteOfSystem(own) ?? []));
  const inventories = [...sites].sort().flatMap((site) => readInventory(dataDir, site) ?? []);
  return inventories.map((inventory) => {
    const reasons = readIgnored(journal, inventory.server);
    const items = inventory.items.map((item): AccountedItem => {
      if (systems.has(item.system ?? '')) return { ...item, state: 'system', ignored: null };
      if (item.is_os) return { ...item, system: null, state: 'os', ignored: null };
      const ignored = reasons.get(item.part_of ?? item.id) ?? null;
      return { ...item, system: null, state: ignored === null ? 'not-protected' : 'ignored', ignored };
    });
    return { ...inventory, items };
  });
}

export function readServerStatus(folder: Folder, runbooks: readonly Runbook[]): ServerStatus[] {
  return readServers(folder, runbooks).map(({ items, ...about }) => {
    const list = (wanted: AccountedItem['state']) =>
      items
        .filter((item) => item.state === wanted && needsOwner(item))
        .map(({ id, title, detail, since, ignored }) => ({ server: about.server, id, title, detail, since, ignored }));
    return { ...about, not_protected: list('not-protected'), ignored: list('ignored') };
  });
}
