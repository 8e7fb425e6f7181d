/** Selects the container image for a restore when several images of the same version were added. */
import type { PostgresImage } from '../../servers/added-images.ts';
import type { DumpItems } from './dump-item.ts';
import { extensionCreatedBy } from './named-objects.ts';
import { readStatement } from './statement.ts';

/**
 * Returns the image that provides most of the dump's extensions.
 * @param isOneDatabase If true, all extensions precede the first table, so the scan can stop there.
 */
export async function chooseImage(
  images: readonly PostgresImage[],
  openDump: () => Promise<DumpItems>,
  isOneDatabase: boolean,
): Promise<PostgresImage | undefined> {
  if (images.length < 2) return images[0];
  // Ignore errors here. The restore hits the same corruption and reports it.
  const needed = await listExtensions(openDump, isOneDatabase).catch(() => new Set<string>());
  const count = ({ extensions }: PostgresImage): number => extensions.filter((name) => needed.has(name)).length;
  return images.toSorted((a, b) => count(b) - count(a))[0];
}

async function listExtensions(openDump: () => Promise<DumpItems>, isOneDatabase: boolean): Promise<Set<string>> {
  const names = new Set<string>();
  for await (const group of await openDump())
    for (const item of group) {
      if (item.type !== 'statement' || item.sql.toString('latin1', 0, 6).toLowerCase() !== 'create') continue;
      const { head, words } = readStatement(item.sql, item.at);
      if (isOneDatabase && head.startsWith('create table ')) return names;
      if (head.startsWith('create extension')) names.add(extensionCreatedBy(words)?.value ?? '');
    }
  return names;
}
