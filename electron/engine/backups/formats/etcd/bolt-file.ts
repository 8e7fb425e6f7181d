/** Reads the buckets of a Bolt database, the storage backend of etcd. See the page and meta types in etcd-io/bbolt. */
import { fstatSync } from 'node:fs';
import { readAt } from '../../../base/files/file-access.ts';
import { FaultError } from '../../core/fault.ts';

/** The magic number follows the header of the first page. */
export const BOLT_MARK = /^\0{8}\x04\0.{6}\xed\xda\x0c\xed/su;

const HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const META_BYTES = 80;
const BRANCH = 1;
const LEAF = 2;
const DEEPEST = 64;

export interface BoltEntry {
  key: Buffer;
  value: Buffer;
}

const damaged = (): FaultError => new FaultError('the etcd snapshot is corrupt: a database page cannot be read');

/** All methods throw FaultError if the file is corrupt or truncated. */
export class BoltFile {
  readonly #file: number;
  readonly #pageSize: number;
  readonly #pages: number;
  readonly #root: number;

  constructor(file: number) {
    const first = readAt(file, 0, META_BYTES);
    if (first.length < META_BYTES || !BOLT_MARK.test(first.toString('latin1')))
      throw new FaultError('the file is not an etcd snapshot: it has no Bolt database header');
    this.#file = file;
    this.#pageSize = first.readUInt32LE(24);
    if (this.#pageSize < 512) throw damaged();
    // The two meta pages are written alternately. The one with the higher transaction ID is current.
    const second = readAt(file, this.#pageSize, META_BYTES);
    const meta =
      second.length === META_BYTES && second.readBigUInt64LE(64) > first.readBigUInt64LE(64) ? second : first;
    this.#root = Number(meta.readBigUInt64LE(32));
    this.#pages = Number(meta.readBigUInt64LE(56));
    if (fstatSync(file).size < this.#pages * this.#pageSize)
      throw new FaultError('the etcd snapshot is truncated: it has fewer pages than its header declares', 'cut-off');
  }

  /** Returns the top-level buckets by name. Pass a value to `entries` to read that bucket. */
  buckets(): Map<string, Buffer> {
    const seen = new Set<number>();
    const entries = [...this.#walk(this.#page(this.#root, seen), seen, 0)];
    return new Map(entries.map(({ key, value }) => [key.toString('latin1'), value]));
  }

  /** Yields the entries in key order. A small bucket stores its only page inline in its value. */
  entries(bucket: Buffer): Generator<BoltEntry> {
    if (bucket.length < HEADER_BYTES) throw damaged();
    const root = Number(bucket.readBigUInt64LE(0));
    const seen = new Set<number>();
    return this.#walk(root === 0 ? bucket.subarray(HEADER_BYTES) : this.#page(root, seen), seen, 0);
  }

  #page(id: number, seen: Set<number>): Buffer {
    if (id >= this.#pages || seen.has(id)) throw damaged();
    seen.add(id);
    const page = readAt(this.#file, id * this.#pageSize, this.#pageSize);
    const more = page.readUInt32LE(12);
    if (Number(page.readBigUInt64LE(0)) !== id || id + more >= this.#pages) throw damaged();
    return more === 0 ? page : readAt(this.#file, id * this.#pageSize, (1 + more) * this.#pageSize);
  }

  *#walk(page: Buffer, seen: Set<number>, depth: number): Generator<BoltEntry> {
    if (page.length < HEADER_BYTES || depth > DEEPEST) throw damaged();
    const type = page.readUInt16LE(8);
    const end = HEADER_BYTES + page.readUInt16LE(10) * ELEMENT_BYTES;
    if ((type !== BRANCH && type !== LEAF) || end > page.length) throw damaged();
    for (let at = HEADER_BYTES; at < end; at += ELEMENT_BYTES) {
      if (type === BRANCH) {
        yield* this.#walk(this.#page(Number(page.readBigUInt64LE(at + 8)), seen), seen, depth + 1);
        continue;
      }
      const keyStart = at + page.readUInt32LE(at + 4);
      const valueStart = keyStart + page.readUInt32LE(at + 8);
      const valueEnd = valueStart + page.readUInt32LE(at + 12);
      if (valueEnd > page.length) throw damaged();
      yield { key: page.subarray(keyStart, valueStart), value: page.subarray(valueStart, valueEnd) };
    }
  }
}
