/** Accounts for everything on the servers of the given systems. `status` loads this, so it only reads what is stored. */
import { NOT_PROTECTED, type ServerStatus } from '../../../contract/not-protected.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { needsOwner } from '../../platforms/server/server-item.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { readInventory, type StoredInventory } from './inventory-store.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Finding } from '../../../contract/findings.ts';
import { applyAcceptances, readAcceptances } from '../../findings/acceptances.ts';
import { createFinding, type FindingDraft } from '../../findings/create-finding.ts';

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
    const acceptances = readAcceptances(journal, inventory.server);
    const items = inventory.items.map((item): AccountedItem => {
      if (systems.has(item.system ?? '')) return { ...item, state: 'system', ignored: null };
      if (item.is_os) return { ...item, system: null, state: 'os', ignored: null };
      const ignored = acceptances.get(item.part_of ?? item.id)?.reason ?? null;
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

/** An item keeps its id, such as port:9000, because `system ignore` takes that. */
export function findingsOfServer(journal: Folder['journal'], status: Omit<ServerStatus, 'login'>): Finding[] {
  const { server, not_protected, ignored, problems, scanned_at } = status;
  const create = (draft: FindingDraft): Finding => createFinding(server, { systems: [], server, ...draft });
  const items = [...not_protected, ...ignored].map(({ id, title, detail, since }) =>
    create({
      id,
      code: 'not-protected',
      level: 'at-risk',
      subject: title,
      text: `${NOT_PROTECTED}: ${title}. A recovery does not bring it back.`,
      evidence: detail,
      since,
      action: { title: 'Add it as a system', action: 'add' },
      can_accept: true,
    }),
  );
  const gaps = problems.map((problem) =>
    create({
      code: 'inventory-incomplete',
      level: 'not-checked',
      text: `The inventory of ${server} may be incomplete. ${problem}`,
      since: scanned_at,
      can_accept: true,
    }),
  );
  return applyAcceptances([...items, ...gaps], readAcceptances(journal, server));
}

/**
 * Accepts an id such as port:9000, or what follows its colon.
 * @throws EngineError `not-found` unless exactly one item has that name.
 */
export function requireItem<Item extends { id: string }>(items: readonly Item[], name: string): Item {
  const [item, second] = items.filter(({ id }) => id === name || id.slice(id.indexOf(':') + 1) === name);
  if (item !== undefined && second === undefined) return item;
  if (second !== undefined)
    throw new EngineError('usage', `Several items are named ${name}.`, {
      hint: 'Use the full id. If several servers have it, add --server.',
    });
  throw new EngineError('not-found', `No unprotected or ignored item is named ${name}.`, {
    hint: `Use one of: ${items.map(({ id }) => id).join(', ') || 'none'}.`,
  });
}
