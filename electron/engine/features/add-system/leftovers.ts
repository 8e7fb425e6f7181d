/** Accounts for everything on the scanned server that no row has, and holds the decisions about it until they are saved. */
import type { ProposedFinding, ServerProposal } from '../../../contract/add-server.ts';
import { iso } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { addOtherDatabases } from '../../platforms/server/other-databases.ts';
import type { ServerInventory } from '../../platforms/server/read-inventory.ts';
import { findOwners, needsOwner, type ServerItem } from '../../platforms/server/server-item.ts';
import { findingsOfServer, requireItem } from '../servers/server-status.ts';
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

  /** @param problems What the scan could not search. */
  describe(rows: readonly Row[], problems: readonly string[]): Pick<ServerProposal, 'findings' | 'os_items'> {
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
      .map(({ id, title, detail }) => ({ ...about, id, title, detail, ignored: null }));
    const status = { server: this.#server, scanned_at: about.since, not_protected: items, ignored: [] };
    const unread = [...problems, ...(this.#inventory?.problems ?? [])];
    const found = findingsOfServer(this.#folder.journal, { ...status, problems: unread });
    const findings = found.map(({ accepted: recorded, can_accept: _, ...finding }): ProposedFinding => {
      const { id, code } = finding;
      const reason = this.#reasons.get(id);
      const accepted = reason == null ? undefined : { by: 'you', at: about.since, ...recorded, reason };
      if (code !== 'not-protected') return { ...finding, accepted };
      return {
        ...finding,
        accepted,
        can_accept: true,
        decision: { kind: code, item: id, row: offers.get(id)?.id ?? null },
      };
    });
    return { findings, os_items: left.filter((item) => item.is_os).length };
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

/** A new cron job needs no system of its own if the server's jobs are one already. */
export function adviseRefresh(rows: readonly Row[], left: readonly ProposedFinding[]): string[] {
  const hasNewJob = left.some(({ id, accepted }) => accepted === undefined && /^cron:|\.timer$/u.test(id));
  const system = rows.find(mustBeRead)?.added?.file.definition.system;
  return hasNewJob && system !== undefined ? [`To store the new jobs, run: blackstart system refresh ${system}`] : [];
}
