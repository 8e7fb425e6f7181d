/** Incremental Merkle tree hashing, as defined in RFC 6962. */
import { hash } from 'node:crypto';

const EMPTY_ROOT = hash('sha256', '', 'hex');

/** Returns the hex leaf hash. The zero prefix distinguishes leaves from interior nodes. */
export function leafHash(bytes: Uint8Array): string {
  return hash('sha256', Buffer.concat([Uint8Array.of(0), bytes]), 'hex');
}

function nodeHash(left: string, right: string): string {
  return hash('sha256', Buffer.from(`01${left}${right}`, 'hex'), 'hex');
}

/**
 * Holds the roots of the perfect subtrees of a tree with `size` leaves, largest first: one hash per set bit of `size`.
 * This is enough to append leaves and compute the root.
 */
export class MerkleFrontier {
  #size: number;
  readonly #subtrees: string[];

  constructor(size = 0, subtrees: readonly string[] = []) {
    if (subtrees.length !== setBits(size))
      throw new Error(`A tree with ${size} leaves cannot have ${subtrees.length} subtrees.`);
    this.#size = size;
    this.#subtrees = [...subtrees];
  }

  get size(): number {
    return this.#size;
  }

  get subtrees(): readonly string[] {
    return this.#subtrees;
  }

  append(leaf: string): void {
    let hashed = leaf;
    // Each trailing 1 bit of the old size is a complete subtree of the same height, so merge with it.
    for (let rest = this.#size; rest % 2 === 1; rest = Math.floor(rest / 2)) {
      hashed = nodeHash(this.#subtrees.pop() ?? '', hashed);
    }
    this.#subtrees.push(hashed);
    this.#size += 1;
  }

  /** Returns the hex root hash. */
  root(): string {
    const [first, ...rest] = [...this.#subtrees].reverse();
    return first === undefined ? EMPTY_ROOT : rest.reduce((right, left) => nodeHash(left, right), first);
  }
}

function setBits(size: number): number {
  return size.toString(2).replaceAll('0', '').length;
}
