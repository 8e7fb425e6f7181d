/**
 * Models the folder that a restore would produce: the last entry for a path wins, and hard links resolve to their
 * targets.
 */
import { posix } from 'node:path';
import type { RestoredFile } from '../core/restored-files.ts';
import type { PassedEntry } from '../core/file-pass.ts';

/** Maximum length of a path segment on common file systems. */
const MAX_NAME_BYTES = 255;

export interface StreamedFile extends RestoredFile {
  /** Index, within the pass, of the entry that holds the content. */
  place: number;
  /** Name of that entry. It differs from `name` for a hard link. */
  storedAs: string;
  stored: number;
}

/** Thrown if only a real restore can determine the result for this backup. */
export class NotStreamable extends Error {
  override readonly name = 'NotStreamable';
}

export class EntryTree {
  readonly files = new Map<string, StreamedFile>();
  /** Maps each symlink to its target. */
  readonly symlinks = new Map<string, string>();
  /** Maps each folder to its mtime. */
  readonly folders = new Map<string, number>();
  #isOdd = false;

  /** Returns the entry's path in the folder, or null if it would escape the folder. */
  add({ name: given, type, target, size, stored, mtimeMs }: PassedEntry, place: number): string | null {
    const name = plainPath(given);
    const linked = type === 'link' ? (plainPath(target) ?? '') : '';
    if (name === null || (name === '' && type !== 'folder')) {
      this.#isOdd = true;
      return null;
    }
    if (type === 'special' || type === 'other') return name;
    const file = this.files.get(linked);
    const symlink = this.symlinks.get(linked);
    this.files.delete(name);
    this.symlinks.delete(name);
    this.folders.delete(name);
    if (type === 'file') this.files.set(name, { name, size, mtimeMs, place, storedAs: name, stored });
    else if (type === 'folder') this.folders.set(name, mtimeMs);
    else if (type === 'symlink') this.symlinks.set(name, target);
    else if (file !== undefined) this.files.set(name, { ...file, name });
    else if (symlink === undefined) this.#isOdd = true;
    else this.symlinks.set(name, symlink);
    if (hasTooLongPart(name) || (type === 'file' && Number.isNaN(new Date(mtimeMs).getTime()))) this.#isOdd = true;
    return name;
  }

  /**
   * @throws NotStreamable for a path that escapes the folder or is too long, a file without a timestamp, a dangling
   * hard link, or an entry below a file or link
   */
  requirePlain(): void {
    const parents = foldersAround([this.files.keys(), this.symlinks.keys(), this.folders.keys()]);
    if (this.#isOdd || [...parents].some((parent) => this.files.has(parent) || this.symlinks.has(parent)))
      throw new NotStreamable('The archive entries do not form a regular file tree.');
  }
}

/** Returns an empty string for the top-level folder. */
export const parentOf = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf('/')));

/** Returns all ancestor folders, including the top-level folder as an empty string. */
export function foldersAround(lists: readonly Iterable<string>[]): Set<string> {
  const folders = new Set<string>();
  for (const names of lists)
    for (const name of names) for (let at = parentOf(name); !folders.has(at); at = parentOf(at)) folders.add(at);
  return folders;
}

/** Strips leading and trailing slashes and `.` segments. Returns null if the path contains `..`. */
export function plainPath(name: string): string | null {
  if (/(?:^|[/\\])\.\.(?:[/\\]|$)|\0/u.test(name)) return null;
  const relative = name.replace(/^(?:\.?\/)+/u, '');
  if (!/\/\/|(?:^|\/)\.(?:\/|$)|\/$/u.test(relative)) return relative;
  return posix.normalize(`/${relative}/`).slice(1, -1);
}

export function hasTooLongPart(name: string): boolean {
  return name.length * 3 > MAX_NAME_BYTES && name.split('/').some((part) => Buffer.byteLength(part) > MAX_NAME_BYTES);
}
