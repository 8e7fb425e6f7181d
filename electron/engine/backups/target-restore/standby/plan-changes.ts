/** Compares the listing of a standby's folder with a restore point's, and selects what must be fetched. No side effects. */
import type { ListedEntry, RepositorySource } from '../../core/repository-source.ts';
import { parentOf } from '../../streamed/entry-tree.ts';

/** Maps each path in a folder to a text that changes with its content and its attributes. The top has the empty path. */
export type Versions = ReadonlyMap<string, string>;

export interface FolderChanges {
  /** Files, and folders with all of their content. */
  fetched: string[];
  /** The folders that are created anew. Their other entries are the standby's. */
  touched: string[];
  removed: string[];
  bytes: number;
}

/** restic compares each name with each pattern. */
const MAX_RESTIC_PATTERNS = 4000;
/** A listing has replaced the bytes that are not UTF-8, and a line of patterns loses its outer white space. */
const UNNAMEABLE = /[\p{Cc}\p{Cs}\ufffd]|(?:^|\/)\s|\s(?:$|\/)/u;

export const isNameable = (path: string): boolean => !UNNAMEABLE.test(path);

const isFolder = (version: string | undefined): boolean => version?.startsWith('folder') === true;

/** Returns the entries below `top` by their relative paths. A restore creates no special files. */
export function selectEntries(entries: Iterable<ListedEntry>, top: string): Map<string, ListedEntry> {
  const start = top === '' ? '' : `${top}/`;
  const selected = new Map<string, ListedEntry>([['', { name: top, type: 'folder', size: 0 }]]);
  for (const entry of entries)
    if (entry.type !== 'special' && (entry.name === top || entry.name.startsWith(start)))
      selected.set(entry.name.slice(start.length), entry);
  return selected;
}

export const versionOf = ({ type, size, identity }: ListedEntry): string => `${type}:${size}:${identity}`;

function* foldersAbove(path: string): Generator<string> {
  for (let folder = path; folder !== '';) yield (folder = parentOf(folder));
}

/** Returns null if the folder must be fetched in full. */
export function planChanges(
  held: Versions,
  entries: ReadonlyMap<string, ListedEntry>,
  program: RepositorySource['program'],
): FolderChanges | null {
  const plan = new ChangePlan(entries);
  for (const [path, entry] of entries) {
    if (held.get(path) === versionOf(entry)) continue;
    const staysFolder = entry.type === 'folder' && isFolder(held.get(path));
    if (staysFolder && isNameable(path)) plan.touch(path);
    else plan.fetch(path);
  }
  for (const path of held.keys()) if (!entries.has(path)) plan.remove(path);
  if (program === 'restic') {
    plan.addCarriers();
    plan.limit(MAX_RESTIC_PATTERNS);
  }
  plan.addOtherNames((entry) => (program === 'borg' ? (entry.linkedTo ?? entry.name) : versionOf(entry)));
  return plan.finish();
}

class ChangePlan {
  readonly #entries: ReadonlyMap<string, ListedEntry>;
  readonly #fetched = new Set<string>();
  readonly #touched = new Set<string>();
  readonly #removed = new Set<string>();

  constructor(entries: ReadonlyMap<string, ListedEntry>) {
    this.#entries = entries;
  }

  fetch(path: string): void {
    const nameable = [path, ...foldersAbove(path)].find(isNameable) ?? '';
    this.#fetched.add(nameable);
    if (nameable !== '') this.touch(parentOf(nameable));
  }

  touch(folder: string): void {
    for (const path of [folder, ...foldersAbove(folder)]) this.#touched.add(path);
  }

  remove(path: string): void {
    const parent = parentOf(path);
    if (this.#entries.get(parent)?.type !== 'folder') return;
    if (!isNameable(path)) return this.fetch(parent);
    this.#removed.add(path);
    this.touch(parent);
  }

  /** restic only restores a folder's own attributes together with something in it, so that is its smallest entry. */
  addCarriers(): void {
    const filled = new Set([...this.#fetched].flatMap((path) => [...foldersAbove(path)]));
    const parents = new Set([...this.#touched].flatMap((path) => (path === '' ? [] : parentOf(path))));
    const bare = [...this.#touched].filter((folder) => !filled.has(folder) && !parents.has(folder));
    const carriers = new Map(bare.map((folder) => [folder, { path: folder, size: Infinity }]));
    if (carriers.size === 0) return;
    for (const [path, { type, size }] of this.#entries) {
      if (type === 'folder' || !isNameable(path)) continue;
      for (const folder of foldersAbove(path))
        if (size < (carriers.get(folder)?.size ?? 0)) carriers.set(folder, { path, size });
    }
    for (const { path } of carriers.values()) this.fetch(path);
  }

  /** Takes the folders with the most changes in full. */
  limit(most: number): void {
    for (let paths = this.#listOutermost(); paths.length > most; paths = this.#listOutermost()) {
      const groups = [...Map.groupBy(paths, parentOf)].sort(([, a], [, b]) => b.length - a.length);
      let excess = paths.length - most;
      for (const [folder, { length }] of groups) {
        if (excess <= 0) break;
        this.fetch(folder);
        excess -= length - 1;
      }
    }
  }

  /** The names of one file must be fetched together, or they would become copies. */
  addOtherNames(fileOf: (entry: ListedEntry) => string): void {
    const files = [...this.#entries].filter(([, { type }]) => type !== 'folder');
    for (let count = -1; count !== this.#fetched.size;) {
      count = this.#fetched.size;
      const { fetched = [], kept = [] } = Object.groupBy(files, ([path]) => (this.#has(path) ? 'fetched' : 'kept'));
      const known = new Set(fetched.map(([, entry]) => fileOf(entry)));
      for (const [path, entry] of kept) if (known.has(fileOf(entry))) this.fetch(path);
    }
  }

  finish(): FolderChanges | null {
    let bytes = 0;
    let keepsFiles = false;
    for (const [path, { type, size }] of this.#entries)
      if (this.#has(path)) bytes += size;
      else keepsFiles ||= type !== 'folder';
    if (!keepsFiles) return null;
    const outside = (paths: Set<string>): string[] => [...paths].filter((path) => !this.#has(path));
    return { fetched: this.#listOutermost(), touched: outside(this.#touched), removed: outside(this.#removed), bytes };
  }

  #has(path: string): boolean {
    return this.#fetched.has(path) || this.#isInFetched(path);
  }

  #isInFetched(path: string): boolean {
    return foldersAbove(path).some((folder) => this.#fetched.has(folder));
  }

  #listOutermost(): string[] {
    return [...this.#fetched].filter((path) => !this.#isInFetched(path));
  }
}
