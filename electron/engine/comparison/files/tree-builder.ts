/** Turns a listing of any length into a measurement of limited size. */
import { DAY_MS } from '../../../contract/wording.ts';
import { WHOLE_BYTES } from '../../backups/core/content-digest.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { FileGroups } from './file-groups.ts';
import { hashPath } from './fingerprints.ts';
import { FILE_LIMITS, type MeasuredTree, type TreeEntry } from './measured.ts';
import { fileNameOf, isDatabaseFile, isLossy, isRuntimeFile } from './paths.ts';

/** What the volumes and folders of one system may store together. */
export interface Budget {
  /** Each named entry costs the length of its path, and `ENTRY_COST`. */
  characters: number;
  fingerprints: number;
}

export const FULL_BUDGET: Readonly<Budget> = { characters: 1_000_000, fingerprints: FILE_LIMITS.fingerprints };
const ENTRY_COST = 24;
/** This share is kept for the entries that a fingerprint cannot explain, and for the most important ones. */
const RESERVED = 1 / 3;
const RECENT_MS = 2 * DAY_MS;
/** The host starts three processes for each large file, and one for all small ones. */
const SAMPLE = { small: 200, large: 16 };
const MAX_WANTED = FILE_LIMITS.named / 2;

interface Candidate {
  entry: TreeEntry;
  rank: number;
  isNamed: boolean;
}

/** Returns the paths that another measurement must name to be compared with these. */
export function pathsNamedIn(references: readonly MeasuredTree[]): string[] {
  const latestFirst = references.toSorted((a, b) => b.at - a.at);
  return latestFirst.flatMap(({ named, groups }) => [
    ...named.map(({ path }) => path),
    ...groups.map(({ folder }) => folder),
  ]);
}

export class TreeBuilder {
  readonly #at: number;
  readonly #budget: Budget;
  readonly #wanted = new Set<number>();
  readonly #named: TreeEntry[] = [];
  readonly #caches: string[] = [];
  readonly #small: Candidate[] = [];
  readonly #large: Candidate[] = [];
  #groups: FileGroups | undefined;
  #characters = 0;
  #wantedCount = 0;
  #files = 0;
  #bytes = 0;

  constructor(at: number, budget: Budget, wanted: readonly string[]) {
    this.#at = at;
    this.#budget = budget;
    for (const path of wanted) if (this.#wanted.size < MAX_WANTED) this.#wanted.add(hashPath(path));
  }

  get spent(): Budget {
    return { characters: this.#characters, fingerprints: this.#groups?.length ?? 0 };
  }

  /** The files whose content should be compared. They are all named. */
  get sample(): TreeEntry[] {
    return [...this.#small, ...this.#large].map(({ entry }) => entry);
  }

  add(listed: TreeEntry): void {
    if (listed.path.length > FILE_LIMITS.path) listed.path = listed.path.slice(0, FILE_LIMITS.path);
    const pathHash = hashPath(listed.path);
    const isNamed = this.#takeRoom(listed, pathHash);
    // If the caller's first objects survived, V8 would allocate all later ones in the old generation.
    const entry = isNamed ? { ...listed } : listed;
    if (isNamed) this.#named.push(entry);
    if (entry.type === 'folder') return;
    this.#files += 1;
    this.#bytes += entry.size;
    this.#noteCacheTag(entry);
    const isSampled = this.#offerToSample(entry, pathHash, isNamed);
    if (!isNamed && !isSampled) this.#group(entry, pathHash);
  }

  finish(): Omit<MeasuredTree, 'item' | 'key_id'> {
    const sampled = [...this.#small, ...this.#large].flatMap(({ entry, isNamed }) => (isNamed ? [] : entry));
    return {
      kind: 'tree',
      at: this.#at,
      files: this.#files,
      bytes: this.#bytes,
      named: [...this.#named, ...sampled],
      groups: this.#groups?.finish() ?? [],
      thinning: this.#groups?.thinning ?? 1,
      caches: this.#caches,
    };
  }

  #takeRoom(entry: TreeEntry, pathHash: number): boolean {
    if (this.#wanted.size > 0 && this.#wanted.has(pathHash) && this.#wantedCount < MAX_WANTED) {
      this.#wantedCount += 1;
      return true;
    }
    const needed = this.#characters + entry.path.length + ENTRY_COST;
    const { characters } = this.#budget;
    if (needed > characters) return false;
    if (needed > characters * (1 - RESERVED) && !this.#mayUseReserve(entry)) return false;
    this.#characters = needed;
    return true;
  }

  #mayUseReserve({ path, type, ctime }: TreeEntry): boolean {
    if (this.#at - ctime < RECENT_MS) return true;
    return type === 'folder' ? !path.includes('/') : isDatabaseFile(path);
  }

  #noteCacheTag({ path }: TreeEntry): void {
    const isTag = path.endsWith('.TAG') && fileNameOf(path) === 'CACHEDIR.TAG';
    if (isTag && this.#caches.length < FILE_LIMITS.list) this.#caches.push(parentOf(path));
  }

  /** Old files come first, and then the hash decides, so that the sample is the same from night to night. */
  #offerToSample(entry: TreeEntry, pathHash: number, isNamed: boolean): boolean {
    if (entry.size === 0) return false;
    const isLarge = entry.size > WHOLE_BYTES;
    const sample = isLarge ? this.#large : this.#small;
    const limit = isLarge ? SAMPLE.large : SAMPLE.small;
    const rank = this.#at - entry.mtime < RECENT_MS ? 2 ** 28 + pathHash : pathHash;
    if (rank >= (sample[limit - 1]?.rank ?? Infinity) || isLossy(entry.path) || isRuntimeFile(entry)) return false;
    sample.splice(sample.findLastIndex((other) => other.rank < rank) + 1, 0, { entry, rank, isNamed });
    const dropped = sample.length > limit ? sample.pop() : undefined;
    if (dropped?.isNamed === false) this.#group(dropped.entry, hashPath(dropped.entry.path));
    return true;
  }

  #group(entry: TreeEntry, pathHash: number): void {
    // Without its name, a comparison could not tell that it may be absent.
    if (isRuntimeFile(entry)) return;
    this.#groups ??= new FileGroups(this.#at, this.#budget.fingerprints);
    this.#groups.add(entry, pathHash);
  }
}
