/** Indexes a repository's listing once for all steps. The index grows with the folders, not with the files. */
import { hash } from 'node:crypto';
import type { ListedEntry, RepositorySource } from '../core/repository-source.ts';
import type { RestoredFile } from '../core/restored-files.ts';
import { kindOfExtension } from '../names/extensions.ts';
import { MAY_BE_PART } from '../names/part-names.ts';
import { pathPattern } from '../names/selection.ts';
import { parentOf } from '../streamed/entry-tree.ts';
import { TargetUnable } from './target-commands.ts';

/** The totals include the inner folders. */
export interface IndexedFolder {
  files: number;
  bytes: number;
  /** False for a folder that the backup only implies. */
  isRecorded: boolean;
  /** Any file below the folder. */
  example: string | null;
}

/** The summary names this many files, and as many archives and dumps, before it merges files. */
const MAX_NAMED = 2000;
const MAX_MERGED = 3000;
const MERGED_FOLDER = /^(?:[^/]*\/){0,4}/u;

const indexes = new WeakMap<Iterable<ListedEntry>, ListingIndex>();

/** The id covers the restore point, so a step never takes what the target has restored from another. */
export const idOfPath = (source: RepositorySource, path: string): string =>
  hash('sha256', `${source.id}\n${path}`).slice(0, 12);

/** @throws TargetUnable */
export function indexListing({ entries }: RepositorySource): ListingIndex {
  const index = indexes.get(entries) ?? new ListingIndex(entries);
  indexes.set(entries, index);
  if (index.isAmbiguous) throw new TargetUnable("the backup's listing has ambiguous names");
  return index;
}

export class ListingIndex {
  readonly entries: Iterable<ListedEntry>;
  readonly folders = new Map<string, IndexedFolder>();
  /** With a repeated name, an older restic could write a file through a symlink. */
  readonly isAmbiguous: boolean;
  readonly #matches = new Map<string, ListedEntry[]>();
  #summary: RestoredFile[] | undefined;

  constructor(entries: Iterable<ListedEntry>) {
    this.entries = entries;
    const links = new Set<string>();
    this.#folderAt('');
    for (const { name, type, size } of entries) {
      const folder = this.#folderAt(type === 'folder' ? name : parentOf(name));
      if (type === 'folder') folder.isRecorded = true;
      if (type === 'symlink') links.add(name);
      if (type === 'file') addTo(folder, { files: 1, bytes: size, example: name });
    }
    // A folder was added after its parent.
    for (const [path, folder] of [...this.folders].reverse())
      if (path !== '') addTo(this.#folderAt(parentOf(path)), folder);
    this.isAmbiguous = this.#hasRepeatedName(links);
  }

  *names(): Generator<string> {
    for (const { name } of this.entries) yield name;
  }

  /** Returns the outermost paths that a pattern matches. */
  listMatches(only: string): readonly ListedEntry[] {
    // Nothing can match further out.
    if (this.folders.has(only)) return [{ name: only, type: 'folder', size: 0 }];
    const matches = this.#matches.get(only) ?? this.#search(only);
    this.#matches.set(only, matches);
    return matches;
  }

  /**
   * Stands for all files in the checks that only judge by names and shares. In a large backup, the first file of an
   * outer folder has the size of all the others in it.
   */
  summarize(): readonly RestoredFile[] {
    this.#summary ??= summarize(this.entries, (this.folders.get('')?.files ?? 0) <= MAX_NAMED);
    return this.#summary;
  }

  #hasRepeatedName(links: ReadonlySet<string>): boolean {
    for (const { name, type } of this.entries)
      if ((type === 'file' && links.has(name)) || (type !== 'folder' && this.folders.has(name))) return true;
    return false;
  }

  #search(only: string): ListedEntry[] {
    const pattern = pathPattern(only);
    const isOutermost = (path: string): boolean => pattern.test(path) && !pattern.test(parentOf(path));
    const found = [...this.folders.keys()]
      .filter(isOutermost)
      .map((name): ListedEntry => ({ name, type: 'folder', size: 0 }));
    for (const { name, type, size } of this.entries)
      if (type !== 'folder' && type !== 'special' && isOutermost(name)) found.push({ name, type, size });
    return found.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  #folderAt(path: string): IndexedFolder {
    const known = this.folders.get(path);
    if (known !== undefined) return known;
    if (path !== '') this.#folderAt(parentOf(path));
    const folder = { files: 0, bytes: 0, isRecorded: false, example: null };
    this.folders.set(path, folder);
    return folder;
  }
}

function addTo(folder: IndexedFolder, { files, bytes, example }: Omit<IndexedFolder, 'isRecorded'>): void {
  folder.files += files;
  folder.bytes += bytes;
  folder.example ??= example;
}

function summarize(entries: Iterable<ListedEntry>, isSmall: boolean): RestoredFile[] {
  const named: RestoredFile[] = [];
  const merged = new Map<string, RestoredFile>();
  for (const { name, type, size } of entries) {
    if (type !== 'file') continue;
    if (isSmall || (named.length < MAX_NAMED && MAY_BE_PART.test(name) && kindOfExtension(name) !== null)) {
      named.push({ name, size, mtimeMs: 0 });
      continue;
    }
    const folder = MERGED_FOLDER.exec(name)?.[0] ?? '';
    const key = merged.size < MAX_MERGED || merged.has(folder) ? folder : '';
    const first = merged.get(key);
    if (first === undefined) merged.set(key, { name, size, mtimeMs: 0 });
    else first.size += size;
  }
  return [...named, ...merged.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
