/**
 * Models the folder that a restore would produce: the last entry for a path wins, and hard links resolve to their
 * targets.
 */
import { posix } from 'node:path';
import { PackedList, type Packing, type ReadonlyList } from '../core/packed-list.ts';
import { concatenate, findFile, sortByName } from '../core/file-list.ts';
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

const PACKING: Packing<StreamedFile> = {
  write({ name, storedAs, size, mtimeMs, place, stored }, texts, numbers) {
    texts.push(name, storedAs === name ? '' : storedAs);
    numbers.push(size, mtimeMs, place, size - stored);
  },
  read(fields) {
    const name = fields.text();
    const storedAs = fields.text() || name;
    const size = fields.number();
    return { name, size, mtimeMs: fields.number(), place: fields.number(), storedAs, stored: size - fields.number() };
  },
};

interface HardLink {
  name: string;
  target: string;
  place: number;
}

export class EntryTree {
  /** Sorted by name, as of the last `settle`. */
  files: ReadonlyList<StreamedFile> = [];
  /** The folders that have one of `files` below them. */
  filled = new Set<string>();
  /** Maps each symlink to its target. */
  readonly symlinks = new Map<string, string>();
  /** Maps each folder to its mtime. */
  readonly folders = new Map<string, number>();
  #added = new PackedList(PACKING);
  #hardLinks: HardLink[] = [];
  /** The names whose last entry is one of `#hardLinks`. */
  readonly #linked = new Set<string>();
  #isSettled = true;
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
    const symlink = type === 'symlink' ? target : this.symlinks.get(linked);
    const wasSymlink = this.symlinks.delete(name);
    this.#isSettled &&= wasSymlink && type === 'symlink';
    this.folders.delete(name);
    this.#linked.delete(name);
    if (type === 'file') this.#added.push({ name, size, mtimeMs, place, storedAs: name, stored });
    else if (type === 'folder') this.folders.set(name, mtimeMs);
    else if (symlink !== undefined) this.symlinks.set(name, symlink);
    else this.#addHardLink({ name, target: linked, place });
    if (hasTooLongPart(name) || (type === 'file' && Number.isNaN(new Date(mtimeMs).getTime()))) this.#isOdd = true;
    return name;
  }

  /** Sorts the entries that have been added into `files`. */
  settle(): void {
    if (this.#isSettled) return;
    const sorted = sortByName(this.#listVersions(), PACKING);
    let previous = '';
    let hasRepeatedName = false;
    this.filled = new Set();
    for (const { name } of sorted) {
      hasRepeatedName ||= name === previous;
      previous = name;
      addFoldersAround(name, this.filled);
    }
    this.files = hasRepeatedName ? sorted.filter(({ name }, index) => sorted.at(index + 1)?.name !== name) : sorted;
    this.#added = new PackedList(PACKING);
    this.#hardLinks = [];
    this.#linked.clear();
    this.#isSettled = true;
  }

  /**
   * @throws NotStreamable for a path that escapes the folder or is too long, a file without a timestamp, a dangling
   * hard link, or an entry below a file or link
   */
  requirePlain(): void {
    this.settle();
    const parents = concatenate(this.filled, foldersAround([this.symlinks.keys(), this.folders.keys()]));
    const implied = Iterator.from(parents).filter((parent) => !this.folders.has(parent));
    const isNoFolder = (path: string): boolean => this.symlinks.has(path) || findFile(this.files, path) !== undefined;
    if (this.#isOdd || implied.toArray().sort().some(isNoFolder))
      throw new NotStreamable('The archive entries do not form a regular file tree.');
  }

  #addHardLink(link: HardLink): void {
    if (this.folders.has(link.target)) this.#isOdd = true;
    this.#hardLinks.push(link);
    this.#linked.add(link.name);
  }

  /** Of the files with the same name, the last one counts. */
  *#listVersions(): Generator<StreamedFile> {
    const targets = new Set(this.#hardLinks.map(({ target }) => target));
    const ofTargets: StreamedFile[] = [];
    for (const file of concatenate(this.files, this.#added)) {
      if (targets.has(file.name)) ofTargets.push(file);
      if (!this.folders.has(file.name) && !this.symlinks.has(file.name)) yield file;
    }
    ofTargets.sort((a, b) => b.place - a.place);
    // Each link gets what its target was at the link's place in the pass.
    const current = new Map<string, StreamedFile>();
    for (const { name, target, place } of this.#hardLinks) {
      for (let next = ofTargets.at(-1); next !== undefined && next.place < place; next = ofTargets.at(-1)) {
        current.set(next.name, next);
        ofTargets.pop();
      }
      const file = current.get(target);
      if (file === undefined) this.#isOdd = true;
      else if (targets.has(name)) current.set(name, file);
      if (file !== undefined && this.#linked.has(name)) yield { ...file, name };
    }
  }
}

/** Returns an empty string for the top-level folder. */
export const parentOf = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf('/')));

/** Returns all ancestor folders, including the top-level folder as an empty string. */
export function foldersAround(lists: readonly Iterable<string>[]): Set<string> {
  const folders = new Set<string>();
  for (const names of lists) for (const name of names) addFoldersAround(name, folders);
  return folders;
}

function addFoldersAround(name: string, folders: Set<string>): void {
  for (let at = parentOf(name); !folders.has(at); at = parentOf(at)) folders.add(at);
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
