/**
 * tar lists excluded files exactly like unchanged ones. These heuristics distinguish a full archive with exclusions
 * from an incremental one.
 */
import { posix } from 'node:path';
import { DAY_MS } from '../../../../contract/wording.ts';
import { levelInName } from '../../names/chain-names.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import type { Listings } from './read-listings.ts';

const FOLDERS = String.raw`\.?(?:caches?|te?mp|logs?|sessions?|trash|venv|git|svn)|node_modules|__pycache__|lost\+found|proc|sys|dev|run|mnt`;
const USUAL_NAME = new RegExp(
  String.raw`\.(?:log|te?mp|bak|old|sw[op]|pid|sock|lock|cache|pyc|o|class|iso|part|snar)(?=$|[.-](?:\d|gz$))|~$|^(?:${FOLDERS}|\.DS_Store|Thumbs\.db|swapfile)$`,
  'iu',
);
const USUAL_FOLDER = new RegExp(String.raw`(?<=^|/)(?:${FOLDERS})/`, 'iu');
/** Longer than a monthly backup cycle. */
const OLD_MS = 40 * DAY_MS;
const MAX_EXCLUDE_PATTERNS = 8;

/** `likely-full` is overruled if an earlier archive contains the omitted files. */
export type ArchiveLevel = 'full' | 'likely-full' | 'doubtful' | 'increment';

/** Returns what an exclude pattern would match: the extension, or the name without digits if there is no extension. */
export const kindOf = (path: string): string => posix.extname(path) || posix.basename(path).replace(/\d+/gu, '');

const usualPattern = (path: string): string | undefined =>
  (USUAL_NAME.exec(posix.basename(path)) ?? USUAL_FOLDER.exec(path))?.[0];

/** Filters out commonly excluded files such as logs and caches, unless the archives contain such files. */
export function withoutUsualExclusions(paths: Iterable<string>, archives: readonly Listings[]): string[] {
  const packed = new Set(archives.flatMap((archive) => [...new Set([...archive.packed].map(usualPattern))]));
  return [...paths].filter((path) => {
    const pattern = usualPattern(path);
    return pattern === undefined || packed.has(pattern);
  });
}

/**
 * Infers the backup job's exclude patterns from a full archive, in which every omitted file must have been excluded.
 */
export function exclusionsOf({ omitted, packed }: Listings): (path: string) => boolean {
  const onlyOmitted = (keyOf: (path: string) => string): Set<string> => {
    const keys = new Set([...omitted].map(keyOf));
    for (const path of packed) keys.delete(keyOf(path));
    return keys;
  };
  const kinds = onlyOmitted(kindOf);
  const folders = onlyOmitted(parentOf);
  return (path) => omitted.has(path) || kinds.has(kindOf(path)) || folders.has(parentOf(path));
}

export function guessLevel(listings: Listings, name: string): ArchiveLevel {
  const { omitted, packed } = listings;
  if (omitted.size === 0) return 'full';
  if (packed.size === 0) return 'increment';
  const unusual = withoutUsualExclusions(omitted, [listings]);
  if (packsOldFolders(listings))
    return unusual.length === 0 && omitted.size * 10 < packed.size ? 'full' : 'likely-full';
  const placeOf = (path: string): string => `${parentOf(path)}/${kindOf(path)}`;
  const places = new Set([...packed].map(placeOf));
  // An exclude pattern would not omit one file and include a similar one in the same directory.
  const mixed = unusual.filter((path) => places.has(placeOf(path))).length;
  const level = levelInName(name);
  if (unusual.length === 0 || (level === 0 && mixed < packed.size)) return 'likely-full';
  const isNamedIncrement = level !== null && level > 0;
  if (mixed > 0)
    return mixed < 3 && unusual.length * 4 <= packed.size && !isNamedIncrement ? 'likely-full' : 'increment';
  const kinds = new Set(unusual.map(kindOf)).size;
  if (unusual.length < packed.size && kinds <= MAX_EXCLUDE_PATTERNS)
    return isNamedIncrement || unusual.length * 4 > packed.size ? 'doubtful' : 'likely-full';
  return kinds <= 2 && packed.size >= 3 && !isNamedIncrement ? 'doubtful' : 'increment';
}

/** An incremental archive omits the files of most directories that have not changed for a long time. */
function packsOldFolders({ folders, packed, omitted }: Listings): boolean {
  const latest = [...folders.values()].reduce((a, b) => Math.max(a, b), 0);
  const oldParents = (paths: ReadonlySet<string>): Set<string> =>
    new Set([...paths].map(parentOf).filter((folder) => (folders.get(folder) ?? latest) < latest - OLD_MS));
  const incomplete = oldParents(omitted);
  const complete = [...oldParents(packed)].filter((folder) => !incomplete.has(folder)).length;
  return complete >= 3 && complete > 4 * incomplete.size;
}
