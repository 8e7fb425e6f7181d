/** Every path that an extraction of the backup would create. The last entry for a path wins. */
import { faultCorrupt, type FoundFault } from '../core/fault.ts';
import { type FileAttributes, selectAttributes } from '../core/file-attributes.ts';
import type { PassedEntry } from '../core/file-pass.ts';
import type { FileOwner } from '../core/restored-files.ts';
import { parentOf, plainPath } from '../streamed/entry-tree.ts';
import { nameOfBytes } from './exact-names.ts';

/** Attributes are held in memory. */
const MAX_ATTRIBUTE_BYTES = 512 * 1024 ** 2;
const RECORD_OVERHEAD = 100;

/** The hard links to a file share one object. */
export interface ListedPath {
  type: 'file' | 'folder' | 'symlink' | 'special';
  /** Index of the entry in the pass, or -1 for a folder that has no entry. */
  place: number;
  size: number;
  /** NaN if it is unknown. */
  mtimeMs: number;
  target: string;
  mode: number;
  /** Undefined if the backup has no owner for the path. */
  recorded: FileOwner | undefined;
}

const IMPLIED: ListedPath = {
  type: 'folder',
  place: -1,
  size: 0,
  mtimeMs: Number.NaN,
  target: '',
  mode: 0o755,
  recorded: undefined,
};

const exact = (text: string, raw: Buffer | undefined): string => (raw === undefined ? text : nameOfBytes(raw));

export class FileListing {
  /** A folder precedes its content. The top folder has the empty path. */
  readonly paths = new Map<string, ListedPath>([['', { ...IMPLIED, mode: 0o700 }]]);
  hasUnreadAttributes = false;
  #attributeBytes = 0;
  #fault: FoundFault | null = null;

  /** Returns the entry's path, or null if it is not restored. */
  add(entry: PassedEntry, place: number): string | null {
    const { type, size, mtimeMs } = entry;
    if (type === 'other') return null;
    const path = plainPath(exact(entry.name, entry.rawName));
    if (path === null || (path === '' && type !== 'folder'))
      return this.#refuse(entry.name, 'would be extracted outside the target folder');
    this.#imply(parentOf(path));
    const target = exact(entry.target, entry.rawTarget);
    if (type === 'link') return this.#link(path, target);
    const recorded = this.#ownerOf(entry);
    const mode = recorded?.mode ?? entry.mode ?? (type === 'file' ? 0o644 : 0o755);
    this.paths.set(path, { type, place, size, mtimeMs, target, mode, recorded });
    return path;
  }

  isFolder(path: string): boolean {
    return this.paths.get(path)?.type === 'folder';
  }

  /** Returns the wanted paths that are not inside a wanted folder. */
  matches(isWanted: (path: string) => boolean): string[] {
    const isMatch = (path: string): boolean => path !== '' && isWanted(path);
    const found = [...this.paths.keys()].filter((path) => isMatch(path) && !isMatch(parentOf(path)));
    return found.filter((path) => this.paths.get(path)?.type !== 'special').sort();
  }

  /** Returns null if the entries form a regular file tree. */
  findFault(): FoundFault | null {
    const misplaced = [...this.paths.keys()].find((path) => !this.isFolder(parentOf(path)));
    if (misplaced !== undefined) this.#refuse(misplaced, 'would be extracted through a link or a file');
    return this.#fault;
  }

  #imply(folder: string): void {
    const missing: string[] = [];
    for (let at = folder; !this.paths.has(at); at = parentOf(at)) missing.push(at);
    for (const path of missing.reverse()) this.paths.set(path, IMPLIED);
  }

  #link(path: string, target: string): string | null {
    const linked = this.paths.get(plainPath(target) ?? '');
    if (linked === undefined || linked.type === 'folder') return this.#refuse(path, 'is a hard link to a missing file');
    this.paths.set(path, linked);
    return path;
  }

  #refuse(name: string, reason: string): null {
    this.#fault ??= faultCorrupt(`the member "${name.slice(0, 80).toWellFormed()}" ${reason}`);
    return null;
  }

  #ownerOf({ owner, records }: PassedEntry): FileOwner | undefined {
    if (owner === undefined || !isId(owner.uid) || !isId(owner.gid)) return undefined;
    const attributes = owner.attributes ?? (records && selectAttributes(records));
    if (attributes === undefined) return owner;
    this.#attributeBytes += sizeOf(attributes);
    const fits = this.#attributeBytes <= MAX_ATTRIBUTE_BYTES;
    this.hasUnreadAttributes ||= !fits;
    return { ...owner, attributes: fits ? attributes : undefined };
  }
}

const isId = (id: number): boolean => Number.isInteger(id) && id >= 0 && id < 2 ** 32;

const sizeOf = (attributes: FileAttributes): number =>
  [...attributes].reduce((sum, [key, value]) => sum + key.length + value.length + RECORD_OVERHEAD, 0);
