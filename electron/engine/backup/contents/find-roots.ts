/** Which paths of an archive have a place of their own on a server: etc/gitea/ and var/lib/gitea/, and never etc/ or var/. */
import { isSharedFolder } from '../../../contract/system-answers.ts';
import type { RestoredFile } from '../core/restored-files.ts';
import { mayBeSettings } from '../core/settings-files.ts';
import { FOREIGN_FOLDERS } from '../names/folders.ts';
import { kindOfEnding } from '../names/endings.ts';

type File = Pick<RestoredFile, 'name' | 'size'>;
type Entry = [path: string, files: File[]];

const MOST_ROOTS = 8;

function entriesOf(folder: string, files: readonly File[]): Entry[] {
  return [...Map.groupBy(files, ({ name }) => `${folder}${/^[^/]*\/?/u.exec(name.slice(folder.length))?.[0] ?? ''}`)];
}

const isDump = ({ name }: File): boolean => kindOfEnding(name) === 'dump' && !FOREIGN_FOLDERS.test(name);
const isOnlyDumps = ([, files]: Entry): boolean => files.every(isDump);

/** A backup script has collected these, so they do not lie together on the server. */
const isCollected = (entries: readonly Entry[]): boolean => entries.some(isOnlyDumps);

/** @returns folders with their final slash, and settings files; none where the archive is the content of one folder */
export function findRoots(files: readonly File[]): string[] {
  const top = entriesOf('', files);
  const isWhole = top.length > 1 && !isCollected(top) && !top.some(([path]) => isSharedFolder(path));
  const roots = isWhole ? [] : top.flatMap((entry) => rootsOf(entry, '', top.length === 1));
  return roots.length > MOST_ROOTS ? [] : roots;
}

/** @param isAlone nothing else is in the folder `above` */
function rootsOf(entry: Entry, above: string, isAlone: boolean): string[] {
  const [path, files] = entry;
  if (isOnlyDumps(entry)) return [];
  // The names of other files may be people's data.
  if (!path.endsWith('/')) return files.some(mayBeSettings) || (above !== '' && isSharedFolder(above)) ? [path] : [];
  const inside = entriesOf(path, files);
  const isAbsolute = isSharedFolder(path.slice(0, path.indexOf('/')));
  const isOnlyWay = isAbsolute && inside.length === 1 && inside[0]?.[0].endsWith('/') === true;
  const goesOn =
    isSharedFolder(path) || (!FOREIGN_FOLDERS.test(path) && (isOnlyWay || (isAlone && isCollected(inside))));
  return goesOn ? inside.flatMap((one) => rootsOf(one, path, inside.length === 1)) : [path];
}
