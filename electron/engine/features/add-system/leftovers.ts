/** Accounts for everything on the scanned server that no row has, and holds the decisions about it until they are saved. */
import type { Decision, ServerProposal } from '../../../contract/add-server.ts';
import { NOT_PROTECTED } from '../../../contract/not-protected.ts';
import { iso } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { addOtherDatabases } from '../../platforms/server/other-databases.ts';
import type { ServerInventory } from '../../platforms/server/read-inventory.ts';
import { findOwners, needsOwner, type ServerItem } from '../../platforms/server/server-item.ts';
import { requireItem } from '../servers/server-status.ts';
import { recordInventory } from '../servers/refresh-inventory.ts';
import { listItemsOfRow, mustBeRead, type Row } from './server-rows.ts';
import { readAcceptances, recordDecision, requireReason } from '../../findings/acceptances.ts';

export class Leftovers {
  readonly #folder: DataFolder;
  readonly #server: string;
  readonly #inventory: ServerInventory | null;
  /** The reason for each ignored item, including those that are not saved yet. */
  readonly #reasons: Map<string, string | null>;

  /** @param inventory Null unless a server or a cluster was searched. */
  constructor(folder: DataFolder, server: string, inventory: ServerInventory | null, earlier?: Leftovers) {
    this.#folder = folder;
    this.#server = server;
    this.#inventory = inventory;
    const accepted = [...readAcceptances(folder.journal, server)];
    this.#reasons =
      earlier === undefined ? new Map(accepted.map(([id, { reason }]) => [id, reason])) : earlier.#reasons;
  }

  get #items(): ServerItem[] {
    return this.#inventory?.items ?? [];
  }

  /** Adds what only the selected rows' readings show. */
  #itemsWith(rows: readonly Row[]): ServerItem[] {
    const deployments = rows.flatMap(({ isSelected, reading }) => (isSelected ? (reading?.deployment ?? []) : []));
    return addOtherDatabases(this.#items, deployments);
  }

  #isAll(row: Row, test: (item: ServerItem) => boolean): boolean {
    const ids = listItemsOfRow(row);
    const own = this.#items.filter(({ id }) => ids.includes(id));
    return own.length > 0 && own.every(test);
  }

  /** True for a packaged service without config, data or ports. Jobs are worth keeping without any of those. */
  isOfOs(row: Row): boolean {
    return !mustBeRead(row) && this.#isAll(row, (item) => item.is_os);
  }

  hasIgnored(): boolean {
    return this.#reasons.size > 0;
  }

  isIgnored(row: Row): boolean {
    return this.#isAll(row, ({ id, part_of: whole }) => this.#reasons.get(whole ?? id) != null);
  }

  /** @throws EngineError if the item is unknown, or the reason is invalid. */
  ignore(rows: readonly Row[], name: string, reason: string | null): void {
    const { id } = requireItem(this.#itemsWith(rows).filter(needsOwner), name);
    this.#reasons.set(id, reason === null ? null : requireReason(reason));
  }

  describe(rows: readonly Row[]): Pick<ServerProposal, 'decisions' | 'ignored' | 'os_items' | 'notes'> {
    const all = this.#itemsWith(rows);
    const ownersAmong = (some: readonly Row[]) =>
      findOwners(
        all,
        some.map((row) => [row, listItemsOfRow(row)] as const),
      );
    const owners = ownersAmong(rows.filter((row) => row.isSelected || row.added !== undefined));
    const offers = ownersAmong(rows.filter(({ failure }) => failure === undefined));
    const left = all.filter(({ id }) => !owners.has(id));
    const about = { server: this.#server, since: iso(this.#folder.options.clock.now()) };
    const items = left
      .filter(needsOwner)
      .map(({ id, title, detail }) => ({ ...about, id, title, detail, ignored: this.#reasons.get(id) ?? null }));
    const decisions = items
      .filter(({ ignored }) => ignored === null)
      .map(({ id, title, detail }): Decision => {
        const row = offers.get(id)?.id ?? null;
        return { kind: 'not-protected', title: `${NOT_PROTECTED}: ${title}`, detail, item: id, row };
      });
    return {
      decisions,
      ignored: items.filter(({ ignored }) => ignored !== null),
      os_items: left.filter((item) => item.is_os).length,
      notes: this.#inventory?.problems ?? [],
    };
  }

  /** Call this after the systems are saved. */
  save([row]: readonly Row[], by: string): void {
    const server = this.#server;
    const place = row?.subject.host;
    if (this.#inventory === null || typeof place !== 'object' || !('ssh' in place || 'kubernetes' in place)) return;
    const recorded = readAcceptances(this.#folder.journal, server);
    for (const [item, reason] of this.#reasons)
      if (reason !== (recorded.get(item)?.reason ?? null))
        recordDecision(this.#folder.journal, { server, id: item }, { reason, by });
    recordInventory(this.#folder, { server, place }, this.#inventory);
  }
}
