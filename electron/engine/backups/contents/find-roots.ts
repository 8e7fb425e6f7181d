/**
 * Finds the paths in an archive that can each have their own target, such as etc/gitea/ and var/lib/gitea/, but never
 * etc/ or var/.
 */
import { isSharedFolder } from '../../../contract/system-answers.ts';
import type { ReadonlyList } from '../core/packed-list.ts';
import { filesWithPrefix, findFile, listChildren } from '../core/file-list.ts';
import type { RestoredFile } from '../core/restored-files.ts';
import { mayBeSettings } from '../core/settings-files.ts';
import { FOREIGN_FOLDERS } from '../names/folders.ts';
import { kindOfExtension } from '../names/extensions.ts';

type File = Pick<RestoredFile, 'name' | 'size'>;
/** `files` is the whole archive, sorted by name. */
type Entry = [path: string, files: ReadonlyList<File>];

const MAX_ROOTS = 8;

const entriesOf = (folder: string, files: ReadonlyList<File>): Entry[] =>
  Array.from(listChildren(files, folder), (path) => [path, files]);

const isDump = (name: string): boolean => kindOfExtension(name) === 'dump' && !FOREIGN_FOLDERS.test(name);
const isOnlyDumps = ([path, files]: Entry): boolean =>
  path.endsWith('/') ? filesWithPrefix(files, path).every(({ name }) => isDump(name)) : isDump(path);

/** True if a backup script assembled these entries, in which case they are not siblings on the server. */
const isCollected = (entries: readonly Entry[]): boolean => entries.some(isOnlyDumps);

/**
 * Returns folders (with a trailing slash) and config files, or an empty list if the archive is the content of a single
 * folder.
 * @param files sorted by name
 */
export function findRoots(files: ReadonlyList<File>): string[] {
  const top = entriesOf('', files);
  const isWhole = top.length > 1 && !isCollected(top) && !top.some(([path]) => isSharedFolder(path));
  const roots = isWhole ? [] : top.flatMap((entry) => rootsOf(entry, '', top.length === 1));
  return roots.length > MAX_ROOTS ? [] : roots;
}

/** @param isAlone whether this is the only entry in `above` */
function rootsOf(entry: Entry, above: string, isAlone: boolean): string[] {
  const [path, files] = entry;
  if (isOnlyDumps(entry)) return [];
  // Other file names are omitted because they may contain personal data.
  const file = findFile(files, path);
  if (file !== undefined) return mayBeSettings(file) || (above !== '' && isSharedFolder(above)) ? [path] : [];
  const inside = entriesOf(path, files);
  const isAbsolute = isSharedFolder(path.slice(0, path.indexOf('/')));
  const isOnlyWay = isAbsolute && inside.length === 1 && inside[0]?.[0].endsWith('/') === true;
  const goesOn =
    isSharedFolder(path) || (!FOREIGN_FOLDERS.test(path) && (isOnlyWay || (isAlone && isCollected(inside))));
  return goesOn ? inside.flatMap((one) => rootsOf(one, path, inside.length === 1)) : [path];
}
