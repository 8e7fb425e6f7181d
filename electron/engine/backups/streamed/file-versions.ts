/** Tells which entries of a snapshot an earlier one had too. It takes eight bytes for each entry. */
import { hash } from 'node:crypto';
import type { PassedEntry } from '../core/file-pass.ts';
import { DigestSet } from './digest-set.ts';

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

export class FileVersions {
  readonly #digests: Float64Array;
  readonly #earlier: DigestSet;
  #count = 0;

  /**
   * @param most An upper bound for the number of entries.
   * @param earlier What `finish` has returned for the earlier snapshot.
   */
  constructor(most: number, earlier: Float64Array = new Float64Array()) {
    this.#digests = new Float64Array(most);
    this.#earlier = new DigestSet(earlier);
  }

  /** Returns null for a new or changed entry. Any other stays in its part for as long as it does not change. */
  addAndFindPart(entry: VersionedEntry, parts: number): number | null {
    const digest = digestOf(entry);
    this.#digests[this.#count++] = digest;
    return this.#earlier.has(digest) ? digest % parts : null;
  }

  finish(): Float64Array {
    return this.#digests.subarray(0, this.#count).sort();
  }
}
