/** Finds the storage that a path is on. It never reads a network file system, because a dead server would block it. */
import { lstatSync, opendirSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, parse, posix, resolve, sep } from 'node:path';
import { attempt, errorCode } from '../platform/attempt.ts';

export interface Mount {
  point: string;
  /** MAJOR:MINOR */
  device: string;
  type: string;
  source: string;
}

/** `other` is anything that is not known to be a part of this laptop, such as a USB drive. */
export type Storage = { kind: 'laptop' } | { kind: 'server'; host: string } | { kind: 'other'; point: string };

const NETWORK_TYPES = /^(?:nfs4?|cifs|smb3|smbfs|fuse\.sshfs)$/u;
/** These may be served by another machine, or start a mount when they are read. */
const INDIRECT_TYPES = /^(?:fuse(?:\..*)?|autofs|9p|virtiofs|vboxsf|ceph|afs|lustre)$/u;
/** Matches //HOST/SHARE, \\HOST\SHARE and [USER@]HOST:PATH. */
const SERVER = /^(?:[/\\]{2}([^/\\]+)|(?:[^@/]+@)?(\[[^\]]+\]|[^:/]+):)/u;
const PARTITION = /^(\/dev\/(?:nvme\d+n\d+|mmcblk\d+|(?:sd|vd|xvd)[a-z]+))p?\d*$/u;
const GLOB = /[*?[{]/u;
const MAX_LINKS = 40;

/** Parses /proc/self/mountinfo. */
export function parseMountTable(text: string): Mount[] {
  return text.split('\n').flatMap((line) => {
    const [, device = '', point, type = '', source = ''] =
      /^\S+ \S+ (\S+) \S+ (\S+) .*? - (\S+) (\S*)/u.exec(line) ?? [];
    return point === undefined
      ? []
      : [{ point: unescapeMountField(point), device, type, source: unescapeMountField(source) }];
  });
}

/** The table is empty except on Linux. */
export const readMountTable = (): Mount[] =>
  parseMountTable(attempt(() => readFileSync('/proc/self/mountinfo', 'utf8')) ?? '');

/** A later mount hides the earlier ones at and below its mount point. */
function mountOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  const above = mounts.filter(({ point }) => point === '/' || `${path}/`.startsWith(`${point}/`));
  return above.findLast(({ point }) => point !== '/') ?? above.at(-1);
}

const isRemote = (mount: Mount | undefined): boolean =>
  mount !== undefined && (NETWORK_TYPES.test(mount.type) || INDIRECT_TYPES.test(mount.type));

/** Partitions, Btrfs subvolumes and ZFS datasets have their own device numbers, although they share a disk. */
function diskOf({ type, source, device }: Mount): string {
  if (type === 'zfs') return source.replace(/\/.*/u, '');
  return PARTITION.exec(source)?.[1] ?? (source.startsWith('/dev/') ? source : device);
}

/**
 * Follows symbolic links, and replaces each glob with its last match. It stops at a remote mount.
 * @returns Null if a glob has no match.
 */
function followPath(pattern: string, mounts: readonly Mount[], links = 0): string | null {
  const { root } = parse(pattern);
  const names = pattern.slice(root.length).split(sep).filter(Boolean);
  let path = root;
  for (const [index, name] of names.entries()) {
    const entries = GLOB.test(name) ? readdirSync(path).sort() : [name];
    const match = entries.findLast((entry) => entry === name || posix.matchesGlob(entry, name));
    if (match === undefined) return null;
    path = join(path, match);
    const rest = names.slice(index + 1);
    if (isRemote(mountOf(path, mounts))) return join(path, ...rest);
    if (lstatSync(path).isSymbolicLink())
      return links < MAX_LINKS
        ? followPath(resolve(dirname(path), readlinkSync(path), ...rest), mounts, links + 1)
        : null;
  }
  return path;
}

function isEmptyFolder(path: string): boolean {
  if (!lstatSync(path).isDirectory()) return false;
  const folder = opendirSync(path);
  try {
    return folder.readSync() === null;
  } finally {
    folder.closeSync();
  }
}

/** Returns null if nothing is there. The empty mount point of an unmounted share is not a place on this laptop. */
function findRealPath(pattern: string, mounts: readonly Mount[]): string | null {
  const path = followPath(pattern, mounts);
  if (path === null || isRemote(mountOf(path, mounts))) return path;
  return isEmptyFolder(path) ? null : path;
}

/** `empty` is also what the mount point of an unmounted drive or share looks like. */
export interface Absence {
  kind: 'missing' | 'empty' | 'no-match';
  path: string;
}

/**
 * Returns null if something may be at the path. Only the first glob is matched, and a remote mount is not read.
 * @param pattern An absolute path, which may contain globs.
 */
export function findAbsence(pattern: string, mounts: readonly Mount[]): Absence | null {
  if (pattern.startsWith('\\\\')) return null;
  let path = parse(pattern).root;
  try {
    for (const name of pattern.slice(path.length).split(sep).filter(Boolean)) {
      if (GLOB.test(name)) {
        const matches = (entry: string): boolean => entry === name || posix.matchesGlob(entry, name);
        return readdirSync(path).some(matches) ? null : { kind: 'no-match', path: pattern };
      }
      path = join(path, name);
      const real = followPath(path, mounts);
      if (real === null || isRemote(mountOf(real, mounts))) return null;
      // A folder may allow access to its entries without allowing them to be listed.
      if (attempt(() => isEmptyFolder(real)) === true) return { kind: 'empty', path };
    }
    return null;
  } catch (thrown) {
    return errorCode(thrown) === 'ENOENT' ? { kind: 'missing', path } : null;
  }
}

function serverOf(address: string): Storage | null {
  const [, share, host = share] = SERVER.exec(address) ?? [];
  return host === undefined ? null : { kind: 'server', host };
}

/**
 * Returns null if it cannot be told.
 * @param pattern An absolute path, which may contain globs.
 */
export function findStorage(pattern: string, mounts: readonly Mount[], home = homedir()): Storage | null {
  if (pattern.startsWith('\\\\')) return serverOf(pattern);
  const path = attempt(() => findRealPath(pattern, mounts));
  if (path === null) return null;
  const mount = mountOf(path, mounts);
  if (mount === undefined) return attempt(() => statSync(path).dev === statSync(home).dev) ? { kind: 'laptop' } : null;
  if (NETWORK_TYPES.test(mount.type)) return serverOf(mount.source);
  if (mount.type === 'autofs') return null;
  const ownDisks = ['/', home].flatMap((own) => mountOf(own, mounts) ?? []).map(diskOf);
  const isOwn = !isRemote(mount) && (mount.type === 'tmpfs' || ownDisks.includes(diskOf(mount)));
  return isOwn ? { kind: 'laptop' } : { kind: 'other', point: mount.point };
}

export const isOnLaptop = (path: string): boolean => findStorage(path, readMountTable())?.kind === 'laptop';

/** The mount table and fstab write a space as \040. */
export const unescapeMountField = (field: string): string =>
  field.replace(/\\([0-7]{3})/gu, (_, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8)));
