/** Reads what a dump requires of the server that it is loaded into. */
import type { DumpNeeds } from '../../../backups/core/dump-summary.ts';
import type { DumpItem, DumpItems } from './dump-item.ts';
import { DumpRoles } from './dump-roles.ts';
import { extensionCreatedBy } from './named-objects.ts';
import { readStatement } from './statement.ts';

export class NeedsCollector {
  hasTable = false;
  readonly #extensions: DumpNeeds['extensions'] = [];
  readonly #roles = new DumpRoles();
  #database: string | null = null;

  take(item: DumpItem): void {
    if (item.type === 'connect') this.#database = item.database;
    if (item.type !== 'statement') return;
    const start = item.sql.toString('latin1', 0, 40);
    this.hasTable ||= /^create\s+table\b/iu.test(start);
    if (!/^(?:create|alter)\s+(?:extension|role)\b/iu.test(start)) return;
    const statement = readStatement(item.sql, item.at);
    const name = statement.head.startsWith('create extension') ? extensionCreatedBy(statement.words)?.value : undefined;
    if (name === undefined) this.#roles.take(statement);
    else this.#extensions.push({ name, database: this.#database });
  }

  async *watch(items: DumpItems): DumpItems {
    for await (const group of items) {
      for (const item of group) this.take(item);
      yield group;
    }
  }

  get needs(): DumpNeeds {
    const hashes = [...this.#roles.logins].flatMap(([role, options]) => {
      const hash = /PASSWORD '([^']+)'/u.exec(options)?.[1];
      return hash === undefined ? [] : [[Buffer.from(role, 'latin1').toString('utf8'), hash] as const];
    });
    return { extensions: this.#extensions, hashes: new Map(hashes) };
  }
}

/** @param isOneDatabase If true, all extensions precede the first table, so the scan stops there. */
export async function readDumpNeeds(items: DumpItems, isOneDatabase: boolean): Promise<DumpNeeds> {
  const collector = new NeedsCollector();
  for await (const _ of collector.watch(items)) if (isOneDatabase && collector.hasTable) break;
  return collector.needs;
}
