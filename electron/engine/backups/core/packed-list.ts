/** A backup can have millions of files. Their lists stay compressed, and only one block at a time becomes objects. */
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';

/** What both an array and a `PackedList` offer. Each read may return new objects, so never compare items by identity. */
export interface ReadonlyList<Item> extends Iterable<Item> {
  readonly length: number;
  at(index: number): Item | undefined;
  some(test: (item: Item) => boolean): boolean;
  find(test: (item: Item) => boolean): Item | undefined;
  filter(test: (item: Item, index: number) => boolean): ReadonlyList<Item>;
  reduce<Total>(add: (total: Total, item: Item) => Total, start: Total): Total;
}

/** `read` must take the texts, and the numbers, in the order in which `write` has added them. */
export interface Packing<Item> {
  write(item: Item, texts: string[], numbers: number[]): void;
  read(fields: FieldReader): Item;
}

interface Block<Item> {
  /** A binary search can then pass the block without unpacking it. */
  first: Item;
  packed: Uint8Array;
  numberBytes: number;
  allBytes: number;
}

/** It must be a power of two, for `countLeading`. V8 would map new memory for the text of each larger block. */
const BLOCK_ITEMS = 1024;
const FASTEST = { [constants.ZSTD_c_compressionLevel]: 1 };

class FieldReader {
  readonly #texts: readonly unknown[];
  readonly #numbers: DataView;
  #nextText = 0;
  #nextNumber = 0;

  constructor(bytes: Buffer, numberBytes: number) {
    // The pieces of a split text would each keep all of it in memory, whereas JSON gives separate strings.
    const texts: unknown = JSON.parse(bytes.toString('utf8', numberBytes));
    this.#texts = Array.isArray(texts) ? texts : [];
    this.#numbers = new DataView(bytes.buffer, bytes.byteOffset, numberBytes);
  }

  text(): string {
    return String(this.#texts[this.#nextText++]);
  }

  number(): number {
    return this.#numbers.getFloat64(Float64Array.BYTES_PER_ELEMENT * this.#nextNumber++, true);
  }
}

export class PackedList<Item> implements ReadonlyList<Item> {
  readonly #packing: Packing<Item>;
  readonly #blocks: Block<Item>[] = [];
  #tail: Item[] = [];
  #recent: { block: Block<Item>; items: Item[] } | undefined;

  constructor(packing: Packing<Item>, items: Iterable<Item> = []) {
    this.#packing = packing;
    for (const item of items) this.push(item);
  }

  get length(): number {
    return this.#blocks.length * BLOCK_ITEMS + this.#tail.length;
  }

  push(item: Item): void {
    if (this.#tail.push(item) < BLOCK_ITEMS) return;
    this.#blocks.push(this.#pack(this.#tail, this.#tail[0] ?? item));
    this.#tail = [];
  }

  /** Neighbouring indexes are cheap, and any other unpacks a block. */
  at(index: number): Item | undefined {
    const place = index < 0 ? this.length + index : index;
    const block = this.#blocks[Math.floor(place / BLOCK_ITEMS)];
    if (block === undefined) return this.#tail[place - this.#blocks.length * BLOCK_ITEMS];
    if (place % BLOCK_ITEMS === 0) return block.first;
    if (this.#recent?.block !== block) this.#recent = { block, items: this.#unpack(block) };
    return this.#recent.items[place % BLOCK_ITEMS];
  }

  *[Symbol.iterator](): Generator<Item> {
    for (const items of this.#chunks()) yield* items;
  }

  some(test: (item: Item) => boolean): boolean {
    return this.#chunks().some((items) => items.some((item) => test(item)));
  }

  find(test: (item: Item) => boolean): Item | undefined {
    for (const item of this) if (test(item)) return item;
    return undefined;
  }

  filter(test: (item: Item, index: number) => boolean): PackedList<Item> {
    const selected = new PackedList(this.#packing);
    let index = 0;
    for (const items of this.#chunks()) for (const item of items) if (test(item, index++)) selected.push(item);
    return selected;
  }

  reduce<Total>(add: (total: Total, item: Item) => Total, start: Total): Total {
    return this.#chunks().reduce((before, items) => items.reduce((total, item) => add(total, item), before), start);
  }

  *#chunks(): Generator<readonly Item[]> {
    for (const block of this.#blocks) yield this.#unpack(block);
    yield this.#tail;
  }

  #pack(items: readonly Item[], first: Item): Block<Item> {
    const texts: string[] = [];
    const numbers: number[] = [];
    for (const item of items) this.#packing.write(item, texts, numbers);
    const numberBytes = numbers.length * Float64Array.BYTES_PER_ELEMENT;
    const view = new DataView(new ArrayBuffer(numberBytes));
    numbers.forEach((number, index) => view.setFloat64(index * Float64Array.BYTES_PER_ELEMENT, number, true));
    const plain = Buffer.concat([new Uint8Array(view.buffer), Buffer.from(JSON.stringify(texts))]);
    // With the size, zstd allocates a smaller window for each read.
    const compressed = zstdCompressSync(plain, { params: FASTEST, pledgedSrcSize: plain.length });
    // A small Buffer would keep all of Node's shared pool in memory.
    return { first, packed: new Uint8Array(compressed), numberBytes, allBytes: plain.length };
  }

  #unpack({ packed, numberBytes, allBytes }: Block<Item>): Item[] {
    // With a byte to spare, zlib needs no second buffer.
    const fields = new FieldReader(zstdDecompressSync(packed, { chunkSize: allBytes + 1 }), numberBytes);
    const items: Item[] = [];
    while (items.length < BLOCK_ITEMS) items.push(this.#packing.read(fields));
    return items;
  }
}

/**
 * Returns the number of items at the start of a list that pass the test, which no later item may pass. The steps are
 * powers of two, so the search unpacks only one block.
 */
export function countLeading<Item>(list: ReadonlyList<Item>, test: (item: Item) => boolean): number {
  const passes = (index: number): boolean => {
    const item = list.at(index);
    return item !== undefined && test(item);
  };
  if (!passes(0)) return 0;
  let last = 0;
  for (let step = 2 ** (31 - Math.clz32(list.length)); step >= 1; step /= 2) if (passes(last + step)) last += step;
  return last + 1;
}
