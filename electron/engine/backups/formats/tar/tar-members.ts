/**
 * Parses the members of a tar archive in any format: ustar, pax, GNU (with long names and sparse files) and V7.
 * See "pax Interchange Format" in POSIX.1-2017, and "Storing Sparse Files" and "Basic Tar Format" in the GNU tar
 * manual.
 */
import type { ByteSource } from '../../layers/byte-source.ts';
import type { ContentSink, EntryVisitor, PassedEntry } from '../../core/file-pass.ts';
import { nameOfBytes, namesOf } from '../../transfer/exact-names.ts';
import { placeSparseContent } from './sparse-content.ts';
import { TarFault } from './tar-fault.ts';

const BLOCK = 512;
const EMPTY_BLOCK = Buffer.alloc(BLOCK);
/** Long names and pax records are normally only a few kilobytes. */
const MAX_HEADER = 16 * 1024 * 1024;

const cutOff = (): TarFault => new TarFault('it ends in the middle of a member', 'cut-off');

export interface Member extends PassedEntry {
  isSparse: boolean;
  isPax: boolean;
  /** The directory entries in an incremental archive. Empty in the GNU format, which stores them as member content. */
  listing?: string | undefined;
  /** The ctime. The GNU format only includes it in incremental archives. */
  changedMs?: number | undefined;
}

export interface TarEnd {
  /** True if the end-of-archive marker (two zero blocks) is present. */
  ended: boolean;
}

type Records = ReadonlyMap<string, string>;
const NO_RECORDS: Records = new Map();
const NAME_KEYS = new Set(['path', 'linkpath', 'GNU.sparse.name']);
const SPARSE_MAP = 'GNU.sparse.map';

/**
 * Throws TarFault if the archive is malformed.
 * @param visit Called for each member. It can return a sink for the content.
 */
export async function readMembers(source: ByteSource, visit: EntryVisitor<Member>): Promise<TarEnd> {
  let empty = 0;
  let global = NO_RECORDS;
  let records = NO_RECORDS;
  for (let block = await takeBlock(source); block !== null; block = await takeBlock(source)) {
    if (block.equals(EMPTY_BLOCK)) {
      empty += 1;
      continue;
    }
    empty = 0;
    const header = readHeader(block);
    switch (header.flag) {
      case 'g':
        global = new Map([...global, ...paxRecords(await takeContent(source, header.size))]);
        continue;
      case 'x':
      case 'X':
        records = new Map([...records, ...paxRecords(await takeContent(source, header.size))]);
        continue;
      case 'L':
        records = new Map([...records, ['path', untilZero(await takeContent(source, header.size))]]);
        continue;
      case 'K':
        records = new Map([...records, ['linkpath', untilZero(await takeContent(source, header.size))]]);
        continue;
      default:
    }
    // Reading the map can overwrite the chunk that holds the header.
    if (header.flag === 'S') block = Buffer.from(block);
    const map = header.flag === 'S' ? await takeOldMap(source, block) : records.get(SPARSE_MAP)?.split(',').map(Number);
    const member = describe(header, block, global.size === 0 ? records : new Map([...global, ...records]));
    records = NO_RECORDS;
    const sink = visit(member);
    const take = sink !== null && member.isSparse ? placeSparseContent(map ?? null, member.size, sink) : sink;
    if (visit.ready !== undefined) await visit.ready();
    await passContent(source, member.stored, take, visit.ready);
  }
  return { ended: empty >= 2 };
}

/** A part of an archive, exactly as it is stored. */
export interface ArchivePiece {
  member: Member;
  /** The member's exact name, without a final slash. */
  path: string;
  /** Either all its headers, or a chunk of its padded content, which the next piece may overwrite. */
  bytes: Buffer;
  isHeader: boolean;
}

/** Splits a pax archive without sparse files, so that its members can be regrouped. Throws TarFault if it is incomplete. */
export async function* splitMembers(source: ByteSource): AsyncGenerator<ArchivePiece> {
  let headers: Buffer[] = [];
  let records = NO_RECORDS;
  let isEnded = false;
  for (let block = await takeBlock(source); block !== null; block = await takeBlock(source)) {
    isEnded = block.equals(EMPTY_BLOCK);
    if (isEnded) continue;
    const header = readHeader(block);
    if (header.flag === 'x') {
      const start = Buffer.from(block);
      const content = await takeContent(source, Math.ceil(header.size / BLOCK) * BLOCK);
      headers = [start, content];
      records = paxRecords(content);
      continue;
    }
    const member = describe(header, block, records);
    const path = (records.get('path') ?? header.name).replace(/\/$/u, '');
    yield { member, path, bytes: Buffer.concat([...headers, block]), isHeader: true };
    headers = [];
    records = NO_RECORDS;
    for (let left = Math.ceil(member.stored / BLOCK) * BLOCK; left > 0;) {
      const chunk = await source.next();
      if (chunk === null) throw cutOff();
      source.giveBack(chunk.subarray(left));
      yield { member, path, bytes: chunk.subarray(0, left), isHeader: false };
      left -= chunk.length;
    }
  }
  if (!isEnded) throw cutOff();
}

interface Header {
  name: string;
  flag: string;
  size: number;
  mtime: number;
  target: string;
}

function readHeader(block: Buffer): Header {
  const said = numberIn(block, 148, 8);
  let sum = 0;
  for (let index = 0; index < BLOCK; index++) sum += index >= 148 && index < 156 ? 0x20 : (block[index] ?? 0);
  if (sum !== said) throw new TarFault('header checksum mismatch');
  const name = untilZero(block, 0, 100);
  const prefix = block.toString('latin1', 257, 263) === 'ustar\0' ? untilZero(block, 345, 500) : '';
  return {
    name: prefix === '' ? name : `${prefix}/${name}`,
    flag: String.fromCharCode(block[156] ?? 0),
    size: numberIn(block, 124, 12),
    mtime: numberIn(block, 136, 12),
    target: untilZero(block, 157, 257),
  };
}

function describe(header: Header, block: Buffer, records: Records): Member {
  const { flag } = header;
  const path = records.get('GNU.sparse.name') ?? records.get('path') ?? header.name;
  const { name, target, rawName, rawTarget } = namesOf(path, records.get('linkpath') ?? header.target);
  const type = typeOf(flag, name);
  // Only files have content, regardless of the size field.
  const stored = type === 'file' || type === 'other' || flag === 'D' ? Number(records.get('size') ?? header.size) : 0;
  const real = records.get('GNU.sparse.realsize') ?? records.get('GNU.sparse.size');
  const isSparse = flag === 'S' || real !== undefined;
  const size = flag === 'S' ? numberIn(block, 483, 12) : Number(real ?? stored);
  if (!Number.isSafeInteger(stored) || !Number.isSafeInteger(size) || stored < 0 || size < 0)
    throw new TarFault(`${name} has an invalid size`);
  return {
    name,
    type,
    target,
    rawName,
    rawTarget,
    size,
    mtimeMs: Number(records.get('mtime') ?? header.mtime) * 1000,
    stored,
    owner: {
      uid: Number(records.get('uid') ?? numberIn(block, 108, 8)),
      gid: Number(records.get('gid') ?? numberIn(block, 116, 8)),
      mode: numberIn(block, 100, 8) & 0o7777,
    },
    records,
    isSparse,
    isPax: records.has('ctime'),
    listing: flag === 'D' ? '' : records.get('GNU.dumpdir'),
    changedMs: changeTimeOf(block, records),
  };
}

function changeTimeOf(block: Buffer, records: Records): number | undefined {
  const stated = records.get('ctime');
  if (stated !== undefined) return Number(stated) * 1000;
  const isGnu = block[262] === 0x20;
  return isGnu && block[357] !== 0 ? numberIn(block, 357, 12) * 1000 : undefined;
}

function typeOf(flag: string, name: string): Member['type'] {
  switch (flag) {
    case '0':
    case '\0':
    case '7':
    case 'S':
      return name.endsWith('/') ? 'folder' : 'file';
    case '1':
      return 'link';
    case '2':
      return 'symlink';
    case '3':
    case '4':
    case '6':
      return 'special';
    case '5':
    case 'D':
      return 'folder';
    case 'M':
      throw new TarFault('this is not the first volume of a multi-volume archive; join the volumes first');
    default:
      return 'other';
  }
}

/**
 * The old GNU sparse format continues its map in extension blocks. Each block has a flag that indicates whether another
 * follows.
 */
async function takeOldMap(source: ByteSource, header: Buffer): Promise<number[]> {
  const numbersIn = (block: Buffer, at: number, count: number): number[] =>
    Array.from({ length: count }, (_, index) => numberIn(block, at + 12 * index, 12));
  const map = numbersIn(header, 386, 8);
  for (let more = header[482] !== 0; more;) {
    const block = await takeBlock(source);
    if (block === null) throw cutOff();
    map.push(...numbersIn(block, 0, 42));
    more = block[504] !== 0;
  }
  return map;
}

async function passContent(
  source: ByteSource,
  size: number,
  take: ContentSink | null,
  ready?: EntryVisitor['ready'],
): Promise<void> {
  const padded = Math.ceil(size / BLOCK) * BLOCK;
  for (let at = 0; at < padded;) {
    const chunk = await source.next();
    if (chunk === null) throw cutOff();
    if (at < size) take?.(chunk.subarray(0, size - at), at);
    if (ready !== undefined) await ready();
    source.giveBack(chunk.subarray(padded - at));
    at += chunk.length;
  }
}

async function takeContent(source: ByteSource, size: number): Promise<Buffer> {
  if (size > MAX_HEADER) throw new TarFault('a header is too large');
  const chunks: Buffer[] = [];
  await passContent(source, size, (chunk) => void chunks.push(Buffer.from(chunk)));
  return Buffer.concat(chunks);
}

async function takeBlock(source: ByteSource): Promise<Buffer | null> {
  const chunk = await source.next();
  if (chunk !== null && chunk.length >= BLOCK) {
    source.giveBack(chunk.subarray(BLOCK));
    return chunk.subarray(0, BLOCK);
  }
  if (chunk !== null) source.giveBack(chunk);
  const block = await source.peek(BLOCK);
  if (block.length === 0) return null;
  if (block.length < BLOCK) throw cutOff();
  await source.skip(BLOCK);
  return block;
}

/** Parses an octal field, or a base-256 field if the high bit is set. */
function numberIn(block: Buffer, at: number, length: number): number {
  if (((block[at] ?? 0) & 0x80) === 0) return Number.parseInt(untilZero(block, at, at + length).trim() || '0', 8);
  const field = block.subarray(at, at + length);
  return field
    .subarray(1)
    .reduce((value, byte) => value * 256 + byte, (field[0] ?? 0) & 0x40 ? 0 : (field[0] ?? 0) & 0x3f);
}

function untilZero(bytes: Buffer, from = 0, to = bytes.length): string {
  let end = from;
  while (end < to && bytes[end] !== 0) end += 1;
  const text = bytes.toString('utf8', from, end);
  return text.includes('\ufffd') ? nameOfBytes(bytes.subarray(from, end)) : text;
}

/** Each record is `LENGTH KEY=VALUE\n`, where LENGTH is the size of the whole record in bytes. */
function paxRecords(bytes: Buffer): Map<string, string> {
  const records = new Map<string, string>();
  for (let at = 0; at < bytes.length && bytes[at] !== 0;) {
    const space = bytes.indexOf(0x20, at);
    const length = Number(bytes.toString('latin1', at, space));
    const equals = bytes.indexOf(0x3d, at);
    if (space < 0 || !Number.isInteger(length) || length < 5 || at + length > bytes.length || equals < 0)
      throw new TarFault('a pax record is malformed');
    const key = bytes.toString('utf8', space + 1, equals);
    const raw = bytes.subarray(equals + 1, at + length - 1);
    const value = NAME_KEYS.has(key) ? nameOfBytes(raw) : raw.toString(key.startsWith('SCHILY.') ? 'latin1' : 'utf8');
    // Sparse format 0.0 repeats two keys, whereas 0.1 uses a single list.
    if (key === 'GNU.sparse.offset' || key === 'GNU.sparse.numbytes')
      records.set(SPARSE_MAP, records.has(SPARSE_MAP) ? `${records.get(SPARSE_MAP)},${value}` : value);
    else records.set(key, value);
    at += length;
  }
  return records;
}
