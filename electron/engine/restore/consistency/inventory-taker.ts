/** Populates a backup's inventory while its content is available. */
import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { findLayouts, type FoundLayout } from '../../detection/applications/find-layouts.ts';
import { findDumpTruncation, recogniseDatabase } from '../../detection/applications/recognise-database.ts';
import type { Content } from '../../backups/contents/content.ts';
import { Inventory } from './inventory.ts';
import { readDatabase } from './read-database.ts';
import { readSettingsKeys } from './settings-key.ts';
import type { RestoredContent } from '../../backups/core/restored.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import type { FoundPart } from '../../detection/parts/find-parts.ts';
import type { PathFilter } from '../../backups/core/restore-scope.ts';

interface TakenPart {
  found: FoundPart;
  shown: RestoreTestNode;
  isDatabase: boolean;
}

export class InventoryTaker {
  readonly inventory = new Inventory();
  readonly #copy: string;
  readonly #isAlone: boolean;

  /** @param isAlone true if the backup is not nested and no other backup is tested with it */
  constructor(copy: string, isAlone: boolean) {
    this.#copy = copy;
    this.#isAlone = isAlone;
  }

  /** Returns a fault if the application's layout shows that the dump is truncated. */
  async takeDatabase(
    { dialect }: Content,
    { query, databases = [] }: RestoredContent,
    tables: readonly CountedTable[],
  ): Promise<FoundFault | null> {
    if (dialect === undefined) return null;
    const cut = findDumpTruncation(tables, this.#copy);
    if (cut !== null) return cut;
    if (this.#isAlone) {
      const known = recogniseDatabase(
        tables.map(({ name }) => name),
        this.#copy,
      );
      this.inventory.databases.push({ at: '', application: known?.application ?? null });
      return null;
    }
    const queries = databases.length > 1 ? databases.map((one) => one.query) : [query];
    for (const one of queries) await readDatabase(this.inventory, dialect, one, this.#copy);
    return null;
  }

  async takeFiles(files: RestoredFiles, signal: AbortSignal, isJudged: PathFilter): Promise<FoundLayout[]> {
    const layouts = await findLayouts(files, this.#copy, signal);
    this.inventory.fileLists.push(files.list);
    this.inventory.layouts.push(...layouts.filter(({ root }) => root === '' || isJudged(root.slice(0, -1))));
    return layouts;
  }

  async takeParts(files: RestoredFiles, parts: readonly TakenPart[]): Promise<void> {
    const { inventory } = this;
    for (const { found, shown, isDatabase } of parts) {
      const { outcome } = shown;
      if (found.role !== 'main' || (outcome !== 'fail' && outcome !== 'unknown')) continue;
      inventory.unproven.push({ at: found.name, outcome, isDatabase });
      inventory.hasUnlistedFiles ||= !isDatabase;
    }
    if (!this.#isAlone || inventory.tokens.length > 0) inventory.keys.push(...(await readSettingsKeys(files)));
  }
}
