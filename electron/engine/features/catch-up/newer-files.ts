/** Finds the settings, software and folders that a backup has and an older snapshot lacks. No side effects. */
import { posix } from 'node:path';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { type FileList, filesWithPrefix, findFile, selectNames } from '../../backups/core/file-list.ts';
import type { RestoredFile } from '../../backups/core/restored-files.ts';
import type { ListedPath } from '../../comparison/host/disk-listing.ts';
import { pathMatcher } from '../../platforms/server/name-patterns.ts';
import { NOT_NEEDED, OWN_PATHS } from '../../platforms/server/not-restored.ts';
import { findUnrestoredFiles } from '../../snapshots/checks/unrestored/find-unrestored-files.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';

export interface BackupListing {
  /** The files in /etc, by their path on the server. */
  settings: readonly RestoredFile[];
  /** All other files, sorted by name. An unknown time is 0. */
  others: FileList;
}

export interface KnownServer {
  snapshot: Snapshot;
  /** The snapshots of the other systems on the server. */
  neighbours: readonly Snapshot[];
  /** Production's disks, if they were listed. */
  disk: readonly ListedPath[] | undefined;
  /** When the snapshot last matched production. */
  matchedMs: number;
}

const SOFTWARE = ['/usr', '/opt', '/var/spool/cron'];
const PACKAGE_DATABASE = '/var/lib/dpkg/status';
/** borgmatic puts its dumps here in an archive. The server has no such folder. */
export const BORGMATIC_FOLDER = '/borgmatic';
const matchIgnored = pathMatcher([...OWN_PATHS, ...NOT_NEEDED, BORGMATIC_FOLDER]);

function differs({ size, mtimeMs }: RestoredFile, listed: ListedPath | undefined): boolean {
  if (listed === undefined) return true;
  // A tar archive has a further name of a file as an empty one.
  if (size === 0 && listed.inode !== '') return false;
  // A ZIP archive rounds a time to two seconds.
  return listed.size !== size || (mtimeMs !== 0 && Math.abs(listed.modified - mtimeMs / 1000) > 2);
}

/** Matches the small state that a snapshot stores with the settings. The nearest folder above it decides. */
function matchStored({ storage }: Snapshot): (name: string) => boolean {
  const parts = Map.groupBy(storage?.parts ?? [], ({ path }) => path);
  return (name) => {
    let path = name;
    while (path !== '/' && !parts.has(path)) path = posix.dirname(path);
    return parts.get(path)?.every((part) => part.class === 'settings') === true;
  };
}

/** Returns, for each file, the topmost folder above it that production did not have. */
function listUnlistedFolders(files: Iterable<RestoredFile>, listed: ReadonlyMap<string, ListedPath>): string[] {
  return [...new Set(Iterator.from(files).map(({ name }) => posix.dirname(name)))].flatMap((parent) => {
    const above = parent.split('/').map((_, index, parts) => parts.slice(0, index + 1).join('/'));
    return above.find((folder) => folder !== '' && !listed.has(folder)) ?? [];
  });
}

const hasFilesIn = (files: FileList, folder: string): boolean =>
  filesWithPrefix(files, `${folder}/`).next().done !== true;

/** A folder without any file was probably excluded, but an emptied .ssh folder means that somebody has lost access. */
function isDeleted(path: string, others: FileList): boolean {
  const folder = posix.dirname(path);
  const covered = folder.endsWith('/.ssh') ? posix.dirname(folder) : folder;
  return findFile(others, path) === undefined && hasFilesIn(others, covered);
}

/** Returns paths on the server, those in /etc first. A folder stands for all that is in it. */
export function findNewerFiles({ settings, others }: BackupListing, known: KnownServer): string[] {
  const { snapshot, neighbours, disk, matchedMs } = known;
  const listed = new Map(disk?.map((entry) => [entry.path, entry]));
  const data = [snapshot, ...neighbours].flatMap((one) => one.data).flatMap(({ path }) => path ?? []);
  const counts = (path: string): boolean => matchIgnored(path) === '' && !data.some((folder) => isInside(path, folder));
  const isEdited = (file: RestoredFile): boolean =>
    disk === undefined ? file.mtimeMs > matchedMs : differs(file, listed.get(file.name));
  const isSoftware = (name: string): boolean =>
    name === PACKAGE_DATABASE || (SOFTWARE.some((folder) => isInside(name, folder)) && counts(name));
  const present = new Set(settings.map(({ name }) => name));
  // A backup with some folders of /etc says nothing about the others.
  const isWhole = present.has('/etc/passwd');
  // A rebuild also puts back the snapshot's files that a restored data folder lacks, so those count too.
  const deleted = snapshot.files
    .flatMap(({ kind, path }) => (kind === 'file' && matchIgnored(path) === '' ? path : []))
    .filter((path) => (isInside(path, '/etc') ? isWhole && !present.has(path) : isDeleted(path, others)));
  const names = { [Symbol.iterator]: () => Iterator.from(others).map(({ name }) => name.slice(1)) };
  const unknown = findUnrestoredFiles(names, [], [snapshot, ...neighbours]).map(({ path }) => `/${path}`);
  const isNew = (folder: string): boolean =>
    disk !== undefined && folder !== '/' && !listed.has(folder) && counts(folder);
  const isStored = matchStored(snapshot);
  const newFolders = [
    ...unknown,
    ...listUnlistedFolders(
      others.filter(({ name }) => isStored(name)),
      listed,
    ),
  ];
  // Programs rewrite their files in /var all the time.
  const isState = (name: string): boolean => isStored(name) && !isInside(name, '/var') && counts(name);
  return [
    ...settings
      .filter(isEdited)
      .map(({ name }) => name)
      .filter(counts),
    ...deleted,
    ...new Set(newFolders.filter(isNew)),
    ...selectNames(others, (file) => (isSoftware(file.name) || isState(file.name)) && isEdited(file)),
  ];
}
