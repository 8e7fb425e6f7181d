/** Walks the b-trees of an SQLite file. See "Database File Format", sections 1.6 and 2.1. A RangeError means corruption. */
import type { Pages } from './pages.ts';

const INDEX_INTERIOR = 2;
const TABLE_INTERIOR = 5;
const INDEX_LEAF = 10;
const TABLE_LEAF = 13;
const FILE_HEADER_BYTES = 100;
const MAX_DEPTH = 20;
const INTEGER_BYTES = [0, 1, 2, 3, 4, 6, 8, 8];

export interface TreePage {
  bytes: Buffer;
  type: number;
  /** The offsets of its cells, in key order. */
  cells: number[];
  children: number[];
}

export interface Tree {
  /** In key order. A sample always has the first and the last. */
  leaves: TreePage[];
  /** An estimate, if the leaves are a sample. */
  leafCount: number;
  /** A table without rowids also has rows in its interior pages. */
  interiorRows: number;
}

function parsePage(bytes: Buffer, isFirst: boolean): TreePage {
  const start = isFirst ? FILE_HEADER_BYTES : 0;
  const type = bytes.readUInt8(start);
  const isLeaf = type === INDEX_LEAF || type === TABLE_LEAF;
  if (!isLeaf && type !== INDEX_INTERIOR && type !== TABLE_INTERIOR)
    throw new RangeError('The page is not part of a b-tree.');
  const pointers = start + (isLeaf ? 8 : 12);
  const cells = Array.from({ length: bytes.readUInt16BE(start + 3) }, (_, index) =>
    bytes.readUInt16BE(pointers + 2 * index),
  );
  const children = isLeaf ? [] : [...cells, start + 8].map((offset) => bytes.readUInt32BE(offset));
  return { bytes, type, cells, children };
}

function spread(numbers: readonly number[], limit: number): readonly number[] {
  if (numbers.length <= limit) return numbers;
  const step = (numbers.length - 1) / (limit - 1);
  return Array.from({ length: limit }, (_, index) => numbers[Math.round(index * step)] ?? 0);
}

/** @param width The most pages to read on each level. */
export async function walkTree(pages: Pages, root: number, width: number): Promise<Tree> {
  let numbers: readonly number[] = [root];
  let weight = 1;
  let interiorRows = 0;
  for (let depth = 0; depth < MAX_DEPTH; depth += 1) {
    const level = (await pages.read(numbers)).map((bytes) => parsePage(bytes, depth === 0 && root === 1));
    const children = level.flatMap((page) => page.children);
    if (children.length === 0) return { leaves: level, leafCount: level.length * weight, interiorRows };
    if (level[0]?.type === INDEX_INTERIOR) interiorRows += (children.length - level.length) * weight;
    numbers = spread(children, width);
    weight *= children.length / numbers.length;
  }
  throw new RangeError('The b-tree has a cycle.');
}

function readVarint(bytes: Buffer, start: number): { value: number; end: number } {
  let value = 0;
  for (let at = start; at < start + 8; at += 1) {
    const byte = bytes.readUInt8(at);
    value = value * 128 + (byte & 0x7f);
    if (byte < 0x80) return { value, end: at + 1 };
  }
  return { value: value * 256 + bytes.readUInt8(start + 8), end: start + 9 };
}

export interface Cell {
  rowid: number | undefined;
  /** The part of the payload that is on the page itself. */
  local: Buffer;
  /** The page on which the payload continues, or 0. */
  overflow: number;
}

export function readCell({ bytes, type }: TreePage, offset: number, usableBytes: number): Cell {
  const { value: size, end } = readVarint(bytes, offset);
  const key = type === TABLE_LEAF ? readVarint(bytes, end) : undefined;
  const start = key?.end ?? end;
  const most = key === undefined ? Math.floor(((usableBytes - 12) * 64) / 255) - 23 : usableBytes - 35;
  if (size <= most) return { rowid: key?.value, local: bytes.subarray(start, start + size), overflow: 0 };
  const least = Math.floor(((usableBytes - 12) * 32) / 255) - 23;
  const fitting = least + ((size - least) % (usableBytes - 4));
  const stop = start + (fitting <= most ? fitting : least);
  return { rowid: key?.value, local: bytes.subarray(start, stop), overflow: bytes.readUInt32BE(stop) };
}

function readNumber(record: Buffer, at: number, serialType: number): number {
  const length = INTEGER_BYTES[serialType] ?? 0;
  if (length === 0) return serialType === 9 ? 1 : 0;
  if (serialType === 7) return record.readDoubleBE(at);
  return length === 8 ? Number(record.readBigInt64BE(at)) : record.readIntBE(at, length);
}

/** Returns fewer values if the row has fewer columns. */
export function parseRecord(record: Buffer, columns: number, decode: (text: Buffer) => string): (string | number)[] {
  const header = readVarint(record, 0);
  const values: (string | number)[] = [];
  let typeAt = header.end;
  let valueAt = header.value;
  while (values.length < columns && typeAt < header.value) {
    const { value: serialType, end } = readVarint(record, typeAt);
    const isText = serialType >= 12;
    const length = isText ? Math.floor((serialType - 12) / 2) : (INTEGER_BYTES[serialType] ?? 0);
    values.push(isText ? decode(record.subarray(valueAt, valueAt + length)) : readNumber(record, valueAt, serialType));
    typeAt = end;
    valueAt += length;
  }
  return values;
}

/** Returns the first columns of every row in one of SQLite's own tables, which start with short names and integers. */
export async function readRecords(pages: Pages, root: number, columns: number): Promise<(string | number)[][]> {
  const decoder = new TextDecoder(pages.encoding);
  const records: (string | number)[][] = [];
  for (const leaf of (await walkTree(pages, root, Infinity)).leaves) {
    for (const offset of leaf.cells) {
      const { local, overflow } = readCell(leaf, offset, pages.usableBytes);
      const next = await pages.read(overflow === 0 ? [] : [overflow]);
      const record = Buffer.concat([local, ...next.map((page) => page.subarray(4, pages.usableBytes))]);
      records.push(parseRecord(record, columns, (text) => decoder.decode(text)));
    }
  }
  return records;
}
