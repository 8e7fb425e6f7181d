/** Tells which entries of a snapshot an earlier one had too. It takes eight bytes for each entry. */
import { hash } from 'node:crypto';
import type { PassedEntry } from '../core/file-pass.ts';

export interface VersionedEntry extends Pick<PassedEntry, 'name' | 'type' | 'size' | 'mtimeMs'> {
  /** The earlier entry that has the content of a hard link. */
  linkedTo?: string | undefined;
  /** Changes whenever the backup program stores other content under this name. */
  identity: number;
}

/** A double holds 13 hexadecimal digits exactly, and takes a fraction of the text's memory. */
export const shortDigestOf = (text: string): number => Number.parseInt(hash('sha256', text).slice(0, 13), 16);

const digestOf = ({ name, type, size, identity }: VersionedEntry): number =>
  shortDigestOf(`${type} ${size} ${identity} ${name}`);

function includes(sorted: Float64Array, wanted: number): boolean {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) < wanted) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === wanted;
}

export class FileVersions {
  readonly #digests: Float64Array;
  readonly #earlier: Float64Array;

  /** @param earlier The `bytes` of the earlier snapshot. */
  constructor(entries: readonly VersionedEntry[], earlier: Uint8Array = new Uint8Array()) {
    this.#digests = Float64Array.from(entries, digestOf);
    this.#earlier = new Float64Array(Uint8Array.from(earlier).buffer);
  }

  isKnown(index: number): boolean {
    return includes(this.#earlier, this.#digests[index] ?? -1);
  }

  /** An entry stays in its part for as long as it does not change. */
  partOf(index: number, parts: number): number {
    return (this.#digests[index] ?? 0) % parts;
  }

  get bytes(): Buffer {
    return Buffer.from(this.#digests.toSorted().buffer);
  }
}
