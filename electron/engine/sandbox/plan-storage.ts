/** Decides what a throwaway host keeps on disk. A snapshot's files may hold secrets, so they stay in memory. */
import { posix } from 'node:path';
import type { DatabaseServer, Snapshot } from '../../contract/snapshot.ts';
import { isSecurityAttribute } from '../base/files/attribute-rules.ts';
import type { MeasuredFiles } from '../comparison/files/measured.ts';
import { contains } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { deviceOf } from '../snapshots/compose-file/bound-volumes.ts';
import { ON_DISK } from './scripts/disk-folders.ts';
import type { HostMount } from './throwaway-host.ts';
import { howToChooseSandbox } from '../../contract/setup-commands.ts';

export interface StoragePlan {
  mounts: HostMount[];
  /** The data that stays in memory because a snapshot's file is inside it, largest first. */
  inMemory: { path: string; size: number }[];
}

interface ServerData extends Pick<Snapshot, 'data'> {
  database_servers: Pick<DatabaseServer, 'data_directory'>[];
}

interface Stored extends Pick<Snapshot, 'data' | 'files'> {
  databaseFolders?: string[];
}

const MAX_ATTRIBUTED_BYTES = 1e9;

/** Selects the folders that must be in memory to get their attributes, such as Samba's Windows ACLs. Small ones come first. */
export function selectAttributed(measured: MeasuredFiles): string[] {
  const trees = measured.filter((entry) => entry.kind === 'tree');
  let total = 0;
  return trees
    .filter(({ named }) => named.some(({ attributes = [] }) => attributes.some(isSecurityAttribute)))
    .toSorted((a, b) => a.bytes - b.bytes)
    .filter(({ bytes }) => (total += bytes) <= MAX_ATTRIBUTED_BYTES)
    .map(({ item }) => item);
}

/**
 * A server's data folders can be far larger than the memory. Its few settings in them, such as the SSH keys in /home,
 * go to disk with the restored backup.
 * @param attributed The ids of the items that stay on the host's root, which is in memory.
 */
export function storedByServer(
  { data: all, database_servers: servers }: ServerData,
  attributed: readonly string[] = [],
): Stored {
  const data = all.filter(({ id }) => !attributed.includes(id));
  return { data, files: [], databaseFolders: servers.flatMap(({ data_directory: folder }) => folder ?? []) };
}

const isInAny = (folders: readonly string[], inner: string): boolean =>
  folders.some((path) => contains({ path }, inner));

/**
 * A restore moves the content of a data folder, so a single file in it cannot be a mount point. The whole folder stays
 * in memory instead.
 * @param snapshots Oldest first. A rehearsal may select any of them.
 * @param isLaptop A sandbox server keeps all data on its disk, so that a folder of any size can be rehearsed.
 */
export function planStorage(snapshots: readonly Stored[], isLaptop: boolean): StoragePlan {
  const data = snapshots.flatMap((one) => one.data);
  const files = [
    ...new Set(snapshots.flatMap((one) => one.files.flatMap(({ kind, path }) => (kind === 'file' ? path : [])))),
  ];
  const sizes = new Map(data.flatMap(({ path, size }) => (path === null ? [] : [[path, size ?? 0] as const])));
  const withFiles = [...sizes.keys()].filter((path) => files.some((file) => contains({ path }, file)));
  const kept = isLaptop ? withFiles : [];
  const parents = files.filter((file) => !isInAny(withFiles, file)).map((file) => posix.dirname(file));
  const memory = [...new Set([...kept, ...parents])].filter((path) => isInAny(ON_DISK, path));
  const folders = data.map((item) => (item.kind === 'folder' ? (item.path ?? '') : deviceOf(item)));
  folders.push(...snapshots.flatMap(({ databaseFolders = [] }) => databaseFolders));
  const disk = [...new Set(folders)].filter((path) => path !== '' && !isInAny(kept, path));
  return {
    // A parent is mounted first, or it would hide the mounts inside it.
    mounts: [
      ...memory.map((path): HostMount => ['memory', '-', path]),
      ...disk.map((path): HostMount => ['disk', '-', path]),
    ].toSorted((a, b) => a[2].length - b[2].length),
    inMemory: kept
      .filter((path) => !isInAny(kept, posix.dirname(path)))
      .map((path) => ({ path, size: sizes.get(path) ?? 0 }))
      .toSorted((a, b) => b.size - a.size),
  };
}

/** Prints the KiB that the host's root can still take, and the KiB of available memory. */
export const FREE_MEMORY = `df -Pk / | awk 'NR == 2 { print $4 }'; awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo`;

/** @param free The output of `FREE_MEMORY`. */
export function findMemoryShortage({ inMemory }: StoragePlan, free: string): string | null {
  const needed = inMemory.reduce((sum, { size }) => sum + size, 0);
  if (
    needed === 0 ||
    free
      .trim()
      .split('\n')
      .every((kib) => Number(kib) * 1024 >= needed)
  )
    return null;
  const largest = inMemory[0]?.path.slice(0, 200) ?? '';
  return `${Math.ceil(needed / 1e9)} GB of free memory on this laptop, or a sandbox server. The folder ${largest} contains configuration files, which must not be written to this laptop's disk. ${howToChooseSandbox()}`;
}
