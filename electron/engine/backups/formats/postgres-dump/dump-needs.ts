/** Reads what a dump requires of the server that it is loaded into. */
import type { DumpItems } from './dump-item.ts';
import { DumpRoles } from './dump-roles.ts';
import { extensionCreatedBy } from './named-objects.ts';
import { readStatement } from './statement.ts';

export interface DumpNeeds {
  /** `database` is null unless the dump connects to its own databases. */
  extensions: { name: string; database: string | null }[];
  /** Password hashes by role. Only a cluster dump has them. */
  hashes: Map<string, string>;
}

/** @param isOneDatabase If true, all extensions precede the first table, so the scan stops there. */
export async function readDumpNeeds(items: DumpItems, isOneDatabase: boolean): Promise<DumpNeeds> {
  const extensions: DumpNeeds['extensions'] = [];
  const roles = new DumpRoles();
  let database: string | null = null;
  for await (const group of items)
    for (const item of group) {
      if (item.type === 'connect') database = item.database;
      if (item.type !== 'statement' || !/^(?:create|alter role)/iu.test(item.sql.toString('latin1', 0, 10))) continue;
      const statement = readStatement(item.sql, item.at);
      const { head, words } = statement;
      if (isOneDatabase && head.startsWith('create table ')) return { extensions, hashes: new Map() };
      const name = head.startsWith('create extension') ? extensionCreatedBy(words)?.value : undefined;
      if (name !== undefined) extensions.push({ name, database });
      if (/^(?:create|alter) role /u.test(head)) roles.take(statement);
    }
  const hashes = [...roles.logins].flatMap(([role, options]) => {
    const hash = /PASSWORD '([^']+)'/u.exec(options)?.[1];
    return hash === undefined ? [] : [[Buffer.from(role, 'latin1').toString('utf8'), hash] as const];
  });
  return { extensions, hashes: new Map(hashes) };
}
