/** Looks files up in a measurement, whether it has their names or only their fingerprints. */
import { fingerprintOf, fingerprintsOf, hashPath, pathHashOf } from './fingerprints.ts';
import type { MeasuredTree, TreeEntry } from './measured.ts';
import { isLossy } from './paths.ts';

/** `unknown` means that the measurement has not kept this fingerprint. */
export type Presence = 'present' | 'resized' | 'absent' | 'unknown';

export class TreeIndex {
  readonly tree: MeasuredTree;
  /** The named files and links. */
  readonly files: readonly TreeEntry[];
  readonly #named: ReadonlyMap<string, TreeEntry>;
  #sorted: Uint32Array | undefined;

  constructor(tree: MeasuredTree) {
    this.tree = tree;
    this.files = tree.named.filter(({ type }) => type !== 'folder');
    this.#named = new Map(tree.named.map((entry) => [entry.path, entry]));
  }

  get(path: string): TreeEntry | undefined {
    return this.#named.get(path);
  }

  find({ path, type, size }: TreeEntry): Presence {
    const own = this.get(path);
    if (own === undefined)
      return this.tree.groups.length === 0 ? 'absent' : this.findFingerprint(fingerprintOf(hashPath(path), size));
    // A backup job may follow links.
    if (type === 'link') return 'present';
    if (own.type !== type) return 'absent';
    return own.size === size || isLossy(path) ? 'present' : 'resized';
  }

  has(entry: TreeEntry): boolean {
    return ['present', 'resized'].includes(this.find(entry));
  }

  findFingerprint(fingerprint: number): Presence {
    const sorted = (this.#sorted ??= this.#sortFingerprints());
    let low = 0;
    for (let high = sorted.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle] ?? 0) < fingerprint) low = middle + 1;
      else high = middle;
    }
    if (sorted[low] === fingerprint) return 'present';
    const pathHash = pathHashOf(fingerprint);
    if (pathHash % this.tree.thinning !== 0) return 'unknown';
    const hasPath = [sorted[low - 1], sorted[low]].some((near) => near !== undefined && pathHashOf(near) === pathHash);
    return hasPath ? 'resized' : 'absent';
  }

  #sortFingerprints(): Uint32Array {
    const named = Uint32Array.from(this.files, ({ path, size }) => fingerprintOf(hashPath(path), size));
    const parts = [named, ...this.tree.groups.map(fingerprintsOf)];
    const all = new Uint32Array(parts.reduce((sum, { length }) => sum + length, 0));
    let end = 0;
    for (const part of parts) {
      all.set(part, end);
      end += part.length;
    }
    return all.sort();
  }
}

export const wholeSeconds = (time: number): number => Math.floor(time / 1000);

/** Most archives keep only whole seconds. */
export const hasSameMtime = (a: TreeEntry, b: TreeEntry): boolean => wholeSeconds(a.mtime) === wholeSeconds(b.mtime);
