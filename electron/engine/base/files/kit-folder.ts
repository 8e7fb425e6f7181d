/**
 * Locates the imported recovery kit in the data folder.
 *
 *     DATA/kit/7-3f2a91c0d4e5-09c4/   a full or partial kit: number, root hash prefix, random suffix
 *     DATA/kit/current                symlink to the active kit, replaced by an atomic rename
 */
import { existsSync, globSync, lstatSync, readdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { isAbsolute, join, sep } from 'node:path';
import { syncFolder } from './durable-file.ts';
import { pathBelow } from '../platform/paths.ts';

const LINK = 'current';
/** The kit path that runbooks use. It resolves to the imported kit if that contains the requested file. */
const WRITTEN = '/media/kit';

export function kitsFolder(dataDir: string): string {
  return join(dataDir, 'kit');
}

/** Returns the path of the active kit, which stays the same across imports. */
export function kitRoot(dataDir: string): string {
  return join(kitsFolder(dataDir), LINK);
}

/** Returns a unique name on every call, so a kit can be imported again to replace a corrupt one. */
export function newKitName(kit: { number: number; root: string }): string {
  return `${kit.number}-${kit.root.slice(0, 12)}-${randomBytes(2).toString('hex')}`;
}

/**
 * Lists everything that imports have left behind except the active kit: complete kits, partial kits and temporary
 * links.
 */
export function leftoverKits(dataDir: string): string[] {
  const linked = activeKitName(dataDir);
  if (!existsSync(kitsFolder(dataDir))) return [];
  return readdirSync(kitsFolder(dataDir)).filter(
    (name) => /^\d+-[0-9a-f]{12}-[0-9a-f]{4}(?:\.link)?$/u.test(name) && name !== linked,
  );
}

export function removeKit(dataDir: string, name: string): void {
  rmSync(join(kitsFolder(dataDir), name), { recursive: true, force: true, maxRetries: 5 });
}

/** Activates a complete kit with a single rename. The change is durable on return. */
export function activateKit(dataDir: string, name: string): void {
  const made = join(kitsFolder(dataDir), `${name}.link`);
  const isWindows = process.platform === 'win32';
  symlinkSync(isWindows ? join(kitsFolder(dataDir), name) : name, made, isWindows ? 'junction' : 'dir');
  // Windows cannot rename over a junction. If a crash leaves no link, the next startup recreates it.
  if (isWindows) rmSync(kitRoot(dataDir), { force: true, recursive: false });
  renameSync(made, kitRoot(dataDir));
  syncFolder(kitsFolder(dataDir));
}

/** Returns the folder name of the active kit, or null if the link is missing or is not a symlink. */
export function activeKitName(dataDir: string): string | null {
  const link = kitRoot(dataDir);
  if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return null;
  const name = readlinkSync(link)
    .split(/[/\\]/u)
    .filter((part) => part !== '')
    .at(-1);
  return name ?? null;
}

/** Returns the folders searched for programs before PATH: the user's toolbox, then the kit's. */
export function toolboxFolders(dataDir: string): string[] {
  const own = join(dataDir, 'toolbox');
  return existsSync(kitRoot(dataDir)) ? [own, join(kitRoot(dataDir), 'toolbox')] : [own];
}

export function isWrittenInKit(written: string): boolean {
  return written === WRITTEN || written.startsWith(`${WRITTEN}/`);
}

/**
 * Resolves a path or glob under `/media/kit` to the imported kit. Returns it unchanged if the kit has no match.
 * @param root the kit to search, which may not be active yet
 */
export function resolveInKit(written: string, root: string): string {
  if (!isWrittenInKit(written)) return written;
  const path = join(root, ...written.slice(WRITTEN.length).split('/'));
  return pathExists(path) ? path : written;
}

/** Converts a path inside the kit to the `/media/kit` form that runbooks use. */
export function toRunbookPath(path: string, root: string): string {
  const below = pathBelow(root, path);
  return below === null ? path : `${WRITTEN}/${below}`;
}

export function pathExists(path: string): boolean {
  if (existsSync(path)) return true;
  return /[*?[{]/u.test(path) && globSync(path).length > 0;
}

/**
 * Finds the kit's version of a file next to a runbook. The kit's `contacts/SYSTEM/NAME` is newer than the bundled file.
 */
export function findContactsFile(system: string, path: string, dataDir: string): string | null {
  if (isAbsolute(path)) return null;
  const file = join(kitRoot(dataDir), 'contacts', system, ...path.split(/[/\\]/u));
  return file.startsWith(join(kitRoot(dataDir), 'contacts') + sep) && existsSync(file) ? file : null;
}
