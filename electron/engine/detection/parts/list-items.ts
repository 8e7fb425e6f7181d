/** Lists the items of a backup that the search for parts can tell apart. A server has too many files to join and sort all. */
import type { FileList } from '../../backups/core/file-list.ts';
import { filterJoinable, type JoinedItem, joinFolders } from '../restore-points/join-folders.ts';

interface Selection {
  /** The folder that the names are relative to. */
  root: string;
  /** Selects the files that are needed whatever their size. */
  isNamed(name: string): boolean;
  /** This many of the largest items keep their rank. */
  largest: number;
}

/** Returns the items by size, largest first. It leaves out the single files that are neither named nor large. */
export function listItems(list: FileList, { root, isNamed, largest }: Selection): JoinedItem[] {
  const isJoinable = filterJoinable(list, root);
  const isNeeded = new Uint8Array(list.length);
  const sizesOfRest = new Float64Array(list.length);
  Iterator.from(list).forEach(({ name, size }, index) => {
    isNeeded[index] = Number(isNamed(name) || isJoinable(name));
    sizesOfRest[index] = isNeeded[index] === 1 ? -1 : size;
  });
  const smallest = sizesOfRest.sort().at(-largest) ?? -1;
  let tiesLeft = largest;
  const selected = list.filter(
    ({ size }, index) => isNeeded[index] === 1 || size > smallest || (size === smallest && tiesLeft-- > 0),
  );
  const placed = Array.from(selected, ({ name, size, mtimeMs }) => ({ at: `${root}/${name}`, size, mtimeMs }));
  return joinFolders(placed, root, { isInsideBackup: true }).toSorted((a, b) => b.size - a.size);
}
