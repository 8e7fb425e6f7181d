/** Finds the files that a restore step would take from an opened backup, without moving them. */
import { posix } from 'node:path';
import { concatenate, namesOfFiles } from '../../backups/core/file-list.ts';
import type { ContentOrigin } from '../../backups/core/content-origin.ts';
import type { PathFilter } from '../../backups/core/restore-scope.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { matchesPath, pathPattern } from '../../backups/names/selection.ts';
import { type BackupTree, selectContent } from '../../backups/streamed/select-content.ts';
import { foldersAround, parentOf } from '../../backups/streamed/entry-tree.ts';

export const selectsEverything = (only: string): boolean => only === '' || only === '.';

interface Paths {
  folders: ReadonlySet<string>;
  entries: Iterable<string>;
}

/** Each folder of a server is selected from the same files. */
const PATHS = new WeakMap<RestoredFiles, Paths>();

function pathsOf(files: RestoredFiles): Paths {
  const known = PATHS.get(files);
  if (known !== undefined) return known;
  const leaves = concatenate(namesOfFiles(files.list), [...files.links().keys()]);
  const recorded = [...files.folders()];
  const folders = new Set([...recorded, ...foldersAround([leaves, recorded])]);
  const paths = {
    folders,
    entries: concatenate(
      [...folders].filter((folder) => folder !== ''),
      leaves,
    ),
  };
  PATHS.set(files, paths);
  return paths;
}

/**
 * @param only Empty if the step has none.
 * @returns null if the step takes nothing from this level of the backup.
 * @throws EngineError `usage` if `only` is ambiguous
 */
export function selectFiles(
  files: RestoredFiles,
  { path, depth, savedPaths }: ContentOrigin,
  only: string,
  knownAs: string,
): { files: RestoredFiles; folder: string } | null {
  // An archive among the selected files is restored as a file.
  if (depth > 0 && (selectsEverything(only) || matchesPath(only, path))) return null;
  const { folders, entries } = pathsOf(files);
  const pattern = pathPattern(only);
  const tree: BackupTree = {
    matches: selectsEverything(only) ? null : findShallowest(entries, (entry) => pattern.test(`${path}/${entry}`)),
    savedPaths,
    isFolder: (entry) => folders.has(entry),
    namesIn: (folder) =>
      Iterator.from(entries)
        .filter((entry) => parentOf(entry) === folder)
        .map((entry) => posix.basename(entry))
        .toArray(),
  };
  if (tree.matches?.length === 0) return null;
  const { top, names } = selectContent(tree, only, knownAs);
  return { folder: top, files: names === null ? files : limitTo(files, top, new Set(names)) };
}

/** A pattern also matches all that is below a match, which `selectContent` would only drop again. */
function findShallowest(paths: Iterable<string>, isMatch: PathFilter): string[] {
  let found: string[] = [];
  let least = Infinity;
  for (const path of paths) {
    let depth = 0;
    for (let at = path.indexOf('/'); at >= 0 && depth <= least; at = path.indexOf('/', at + 1)) depth += 1;
    if (depth > least || !isMatch(path)) continue;
    if (depth < least) found = [];
    least = depth;
    found.push(path);
  }
  return found;
}

function limitTo(files: RestoredFiles, top: string, names: ReadonlySet<string>): RestoredFiles {
  const prefix = top === '' ? '' : `${top}/`;
  const isTaken = (path: string): boolean =>
    path.startsWith(prefix) && names.has(path.slice(prefix.length).split('/')[0] ?? '');
  return {
    list: files.list.filter(({ name }) => isTaken(name)),
    links: () => new Map([...files.links()].filter(([name]) => isTaken(name))),
    folders: () => [...files.folders()].filter(isTaken),
    outline() {
      const { folders, links } = files.outline();
      return { folders: new Map([...folders].filter(([name]) => isTaken(name))), links: [...links].filter(isTaken) };
    },
    ...(files.digests && { digests: files.digests }),
    head: (name) => files.head(name),
    sample: () => files.sample().filter(({ name }) => isTaken(name)),
    onDisk: (wanted) => files.onDisk(wanted),
  };
}
