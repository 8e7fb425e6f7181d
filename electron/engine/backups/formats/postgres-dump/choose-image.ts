/** Selects the container image for a restore when several images of the same version were added. */
import type { PostgresImage } from '../../servers/added-images.ts';
import type { DumpItems } from './dump-item.ts';
import { readDumpNeeds } from './dump-needs.ts';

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
  const needs = await openDump()
    .then((items) => readDumpNeeds(items, isOneDatabase))
    .catch(() => null);
  const needed = new Set(needs?.extensions.map(({ name }) => name));
  const count = ({ extensions }: PostgresImage): number => extensions.filter((name) => needed.has(name)).length;
  return images.toSorted((a, b) => count(b) - count(a))[0];
}
