/** Lists a Borg archive, which reads no file contents. */
import { FaultError } from '../../core/fault.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import { type ListedEntry, pathsTo } from '../plan-extraction.ts';
import type { BorgRunner } from './run-borg.ts';

export interface BorgListing {
  entries: ListedEntry[];
  /** The devices and FIFOs, which are never extracted. */
  specials: string[];
  size: number;
}

const ITEM = /(\S) (\d+) (\w*) ([^\0]*)\0/gu;
const TYPES: Record<string, ListedEntry['type']> = { '-': 'file', h: 'file', d: 'folder', l: 'symlink' };

/** @throws FaultError if the archive cannot be restored safely */
export async function listArchive(run: BorgRunner, archive: string): Promise<BorgListing> {
  const listed = await run(['list', '--format', '{type} {size} {health} {path}{NUL}', archive]);
  const listing: BorgListing = { entries: [], specials: [], size: 0 };
  const links = new Set<string>();
  for (const [, letter = '', bytes, health, path = ''] of listed.matchAll(ITEM)) {
    if (health === 'broken')
      throw new FaultError('the archive is corrupt: a repair replaced lost file data with zeros');
    if (pathsTo(path).some((above) => links.has(above)))
      throw new FaultError(
        'the archive contains a path through a symlink, which could be written outside the target folder',
      );
    const type = TYPES[letter] ?? 'special';
    if (type === 'symlink') links.add(path);
    if ('bcp'.includes(letter) && !path.includes('\n')) listing.specials.push(path);
    listing.entries.push({ name: plainPath(path) ?? path, type, size: type === 'file' ? Number(bytes) : 0 });
    listing.size += Number(bytes);
  }
  return listing;
}
