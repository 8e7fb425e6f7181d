/** Finds the settings, software and folders that a backup has and an older snapshot lacks. No side effects. */
import { posix } from 'node:path';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { type FileList, selectNames } from '../../backups/core/file-list.ts';
import type { RestoredFile } from '../../backups/core/restored-files.ts';
import type { ListedPath } from '../../baselines/host/disk-listing.ts';
import { pathMatcher } from '../../platforms/server/name-patterns.ts';
import { NOT_NEEDED, OWN_PATHS } from '../../platforms/server/not-restored.ts';
import { findUnrestoredFiles } from '../../snapshots/checks/comparison/find-unrestored-files.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';

export interface BackupListing {
  /** The files in /etc, by their path on the server. */
  settings: readonly RestoredFile[];
  /** All other files. Their times are unknown. */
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
const matchIgnored = pathMatcher([...OWN_PATHS, ...NOT_NEEDED]);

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

/** Returns paths on the server, those in /etc first. A folder stands for all that is in it. */
export function findNewerFiles({ settings, others }: BackupListing, known: KnownServer): string[] {
  const { snapshot, neighbours, disk, matchedMs } = known;
  const listed = new Map(disk?.map((entry) => [entry.path, entry]));
  const data = [snapshot, ...neighbours].flatMap((one) => one.data).flatMap(({ path }) => path ?? []);
  const counts = (path: string): boolean => matchIgnored(path) === '' && !data.some((folder) => isInside(path, folder));
  const isEdited = ({ name, size, mtimeMs }: RestoredFile): boolean => {
    if (disk === undefined) return mtimeMs > matchedMs;
    // A ZIP archive rounds a time to two seconds.
    return listed.get(name)?.size !== size || Math.abs((listed.get(name)?.modified ?? 0) - mtimeMs / 1000) > 2;
  };
  // A tar archive has a further name of a file as an empty one.
  const hasOtherSize = (name: string, size: number): boolean =>
    listed.get(name)?.size !== size && !(size === 0 && (listed.get(name)?.inode ?? '') !== '');
  const isOtherSoftware = ({ name, size }: RestoredFile): boolean => {
    const isSoftware = name === PACKAGE_DATABASE || (SOFTWARE.some((folder) => isInside(name, folder)) && counts(name));
    return isSoftware && disk !== undefined && hasOtherSize(name, size);
  };
  const present = new Set(settings.map(({ name }) => name));
  // A backup with some folders of /etc says nothing about the others.
  const isWhole = present.has('/etc/passwd');
  const deleted = snapshot.files.filter(
    ({ kind, path }) => kind === 'file' && isInside(path, '/etc') && !present.has(path),
  );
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
  const isOtherState = ({ name, size }: RestoredFile): boolean =>
    disk !== undefined && isStored(name) && !isInside(name, '/var') && counts(name) && hasOtherSize(name, size);
  return [
    ...settings
      .filter(isEdited)
      .map(({ name }) => name)
      .filter(counts),
    ...(isWhole ? deleted.map(({ path }) => path).filter(counts) : []),
    ...new Set(newFolders.filter(isNew)),
    ...selectNames(others, (file) => isOtherSoftware(file) || isOtherState(file)),
  ];
}
