/** Finds the folders of a repository's listing that a step and the later ones restore. No side effects. */
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { nullIfRefused } from '../../../../contract/errors.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { ListedEntry } from '../../core/repository-source.ts';
import type { RestoredFile } from '../../core/restored-files.ts';
import { NOT_LITERAL } from '../../formats/plan-extraction.ts';
import { pathPattern } from '../../names/selection.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import type { BackupFolder } from '../../target-restore/restore-folders.ts';
import { TargetUnable } from '../../target-restore/target-commands.ts';
import { type ContentRules, isInside } from './plan-content.ts';
import { type BackupTree, selectContent } from './select-content.ts';

export interface OwnFolder extends BackupFolder {
  /** False for a folder that the backup only implies. */
  isRecorded(folder: string): boolean;
  /** Lists the backup's other files. Returns undefined if there are none. */
  omitted(): RestoredFile[] | undefined;
}

interface Listing {
  entries: readonly ListedEntry[];
  recorded: ReadonlySet<string>;
  /** Includes the implied ones. */
  folders: ReadonlySet<string>;
}

const listings = new WeakMap<readonly ListedEntry[], Listing>();

/** @throws TargetUnable unless the step restores one whole folder */
export function selectFolders(
  entries: readonly ListedEntry[],
  { request, savedPaths, rootGuard }: ContentRules,
  requests: readonly StageRequest[],
): { own: OwnFolder; others: BackupFolder[] } {
  const listing = listings.get(entries) ?? indexFolders(entries);
  listings.set(entries, listing);
  const path = findFolder(listing, request, savedPaths);
  if (path === null) throw new TargetUnable('the step does not select one folder of the repository');
  if (path === '' && rootGuard?.findProblem(entries.map(({ name }) => name)) != null)
    throw new TargetUnable('the backup also has other data');

  // A folder inside another one would be moved with it.
  const destinations = new Map([[path, request.target]]);
  for (const other of requests) {
    const found = findFolder(listing, other, savedPaths);
    if (found === null || !/^\/\P{Cc}*$/u.test(other.target)) continue;
    const overlaps = (taken: string): boolean => taken === found || isInside(found, taken) || isInside(taken, found);
    if (![...destinations.keys()].some(overlaps)) destinations.set(found, other.target);
  }
  const folders = measureFolders(entries, destinations);
  const omitted = (): RestoredFile[] | undefined => {
    const outside = entries.filter(({ type, name }) => type === 'file' && !isInside(name, path));
    return outside.length === 0 ? undefined : outside.map(({ name, size }) => ({ name, size, mtimeMs: 0 }));
  };
  const [own, ...others] = folders;
  if (own === undefined) throw new Error("the step's own folder was not measured");
  return { own: { ...own, omitted, isRecorded: (folder) => listing.recorded.has(folder) }, others };
}

/** With a repeated name, an older restic could write a file through a symlink. */
function indexFolders(entries: readonly ListedEntry[]): Listing {
  const recorded = new Set<string>();
  const folders = new Set(['']);
  for (const { name, type } of entries) {
    if (type === 'folder') recorded.add(name);
    for (let at = type === 'folder' ? name : parentOf(name); !folders.has(at); at = parentOf(at)) folders.add(at);
  }
  const links = new Set(entries.flatMap(({ name, type }) => (type === 'symlink' ? name : [])));
  if (
    entries.some(({ name, type }) => (type === 'file' && links.has(name)) || (type !== 'folder' && folders.has(name)))
  )
    throw new TargetUnable("the backup's listing has ambiguous names");
  return { entries, recorded, folders };
}

function findFolder(listing: Listing, request: StageRequest, savedPaths: readonly string[]): string | null {
  const { entries, folders } = listing;
  const { only } = request.backup;
  if (request.into !== 'folder') return null;
  const tree: BackupTree = {
    matches: only === undefined || only === '.' ? null : listMatches(listing, only),
    savedPaths,
    isFolder: (path) => folders.has(path),
    namesIn(folder) {
      const paths = [...folders, ...entries.flatMap(({ name, type }) => (type === 'folder' ? [] : name))];
      return paths.filter((path) => path !== '' && parentOf(path) === folder).map((path) => posix.basename(path));
    },
  };
  if (tree.matches?.length === 0) return null;
  const selected = nullIfRefused(() => selectContent(tree, only, request.known_as));
  const isWhole = selected?.names === null && selected.top === selected.top.trim();
  return isWhole && !NOT_LITERAL.test(selected.top) ? selected.top : null;
}

function listMatches({ entries, folders }: Listing, only: string): string[] {
  // Nothing can match further out.
  if (folders.has(only)) return [only];
  const pattern = pathPattern(only);
  const isOutermost = (path: string): boolean => pattern.test(path) && !pattern.test(parentOf(path));
  const files = entries.filter(({ name, type }) => type !== 'folder' && type !== 'special' && isOutermost(name));
  return [...[...folders].filter(isOutermost), ...files.map(({ name }) => name)].sort();
}

/** @param destinations Keyed by the path in the backup. */
function measureFolders(entries: readonly ListedEntry[], destinations: ReadonlyMap<string, string>): BackupFolder[] {
  const folders = new Map<string, BackupFolder>();
  for (const [path, destination] of destinations)
    folders.set(path, { id: hash('sha256', path).slice(0, 12), path, destination, files: 0, bytes: 0 });
  for (const { name, type, size } of entries) {
    if (type !== 'file') continue;
    let above = parentOf(name);
    while (above !== '' && !folders.has(above)) above = parentOf(above);
    const folder = folders.get(above);
    if (folder === undefined) continue;
    folder.files += 1;
    folder.bytes += size;
  }
  return [...folders.values()];
}
