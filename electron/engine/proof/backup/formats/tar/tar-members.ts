/**
 * The members of a tar archive, of every writer: ustar, pax, GNU with long names and sparse files, and the plain old format.
 * Sources: POSIX.1-2017 "pax Interchange Format", GNU tar manual "Storing Sparse Files" and "Basic Tar Format".
 */
import type { ByteSource } from '../../layers/byte-source.ts';
import { FaultError } from '../../fault.ts';

const BLOCK = 512;
/** Long names and pax records are kilobytes. */
const MOST_HEADER = 16 * 1024 * 1024;

/** The archive itself is not as tar writes it. */
export class TarFault extends FaultError {
  override readonly name = 'TarFault';
}

const cutOff = (): TarFault => new TarFault('it ends inside a member', 'cut-off');

export interface Member {
  name: string;
  type: 'file' | 'link' | 'symlink' | 'folder' | 'special' | 'other';
  target: string;
  /** Of the restored file: of a sparse one with its holes. */
  size: number;
  mtimeMs: number;
  /** Bytes in the archive; for a sparse file without its holes, but perhaps with a map of them. */
  stored: number;
  isSparse: boolean;
}

export interface TarEnd {
  /** Whether the two empty blocks with which an archive ends are there. */
  ended: boolean;
}

type Records = ReadonlyMap<string, string>;

/** @param visit is given each member, and may take its bytes as they come @throws TarFault */
export async function readMembers(
  source: ByteSource,
  visit: (member: Member) => ((chunk: Buffer) => void) | null,
): Promise<TarEnd> {
  let [empty, global, records]: [number, Records, Records] = [0, new Map(), new Map()];
  for (let block = await takeBlock(source); block !== null; block = await takeBlock(source)) {
    if (block.every((byte) => byte === 0)) {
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
    if (header.flag === 'S') await skipMaps(source, block);
    const member = describe(header, block, new Map([...global, ...records]));
    records = new Map();
    await passContent(source, member.stored, visit(member));
  }
  return { ended: empty >= 2 };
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
  const sum = block.reduce((total, byte, index) => total + (index >= 148 && index < 156 ? 0x20 : byte), 0);
  if (sum !== said) throw new TarFault('the checksum of a header is wrong');
  const name = untilZero(block.subarray(0, 100));
  const prefix = block.toString('latin1', 257, 263) === 'ustar\0' ? untilZero(block.subarray(345, 500)) : '';
  return {
    name: prefix === '' ? name : `${prefix}/${name}`,
    flag: String.fromCharCode(block[156] ?? 0),
    size: numberIn(block, 124, 12),
    mtime: numberIn(block, 136, 12),
    target: untilZero(block.subarray(157, 257)),
  };
}

function describe(header: Header, block: Buffer, records: Records): Member {
  const { flag } = header;
  const name = records.get('GNU.sparse.name') ?? records.get('path') ?? header.name;
  const type = typeOf(flag, name);
  // what is no file has no content, whatever its size says
  const stored = type === 'file' || type === 'other' || flag === 'D' ? Number(records.get('size') ?? header.size) : 0;
  const real = records.get('GNU.sparse.realsize') ?? records.get('GNU.sparse.size');
  const isSparse = flag === 'S' || real !== undefined;
  const size = flag === 'S' ? numberIn(block, 483, 12) : Number(real ?? stored);
  if (!Number.isSafeInteger(stored) || !Number.isSafeInteger(size) || stored < 0 || size < 0)
    throw new TarFault(`${name} has no size`);
  return {
    name,
    type,
    target: records.get('linkpath') ?? header.target,
    size,
    mtimeMs: Number(records.get('mtime') ?? header.mtime) * 1000,
    stored,
    isSparse,
  };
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
      throw new TarFault('it is not the first of several volumes: join them first');
    default:
      return 'other';
  }
}

/** GNU's old sparse files have the rest of their map in blocks of their own, each of which says whether another follows. */
async function skipMaps(source: ByteSource, header: Buffer): Promise<void> {
  for (let more = header[482] !== 0; more;) {
    const block = await takeBlock(source);
    if (block === null) throw cutOff();
    more = block[504] !== 0;
  }
}

async function passContent(source: ByteSource, size: number, take: ((chunk: Buffer) => void) | null): Promise<void> {
  let left = size;
  while (left > 0) {
    const chunk = await source.next();
    if (chunk === null) throw cutOff();
    take?.(chunk.subarray(0, left));
    source.giveBack(chunk.subarray(left));
    left -= Math.min(left, chunk.length);
  }
  if (!(await source.skip((BLOCK - (size % BLOCK)) % BLOCK))) throw cutOff();
}

async function takeContent(source: ByteSource, size: number): Promise<Buffer> {
  if (size > MOST_HEADER) throw new TarFault('a header is larger than any');
  const chunks: Buffer[] = [];
  await passContent(source, size, (chunk) => void chunks.push(Buffer.from(chunk)));
  return Buffer.concat(chunks);
}

async function takeBlock(source: ByteSource): Promise<Buffer | null> {
  const block = await source.peek(BLOCK);
  if (block.length === 0) return null;
  if (block.length < BLOCK) throw cutOff();
  await source.skip(BLOCK);
  return block;
}

/** Octal digits, or bytes of a large number where the first bit is set. */
function numberIn(block: Buffer, at: number, length: number): number {
  const field = block.subarray(at, at + length);
  if (((field[0] ?? 0) & 0x80) === 0) return Number.parseInt(untilZero(field).trim() || '0', 8);
  return field
    .subarray(1)
    .reduce((value, byte) => value * 256 + byte, (field[0] ?? 0) & 0x40 ? 0 : (field[0] ?? 0) & 0x3f);
}

function untilZero(bytes: Buffer): string {
  const end = bytes.indexOf(0);
  return bytes.toString('utf8', 0, end < 0 ? bytes.length : end);
}

/** `LENGTH KEY=VALUE\n`, where the length counts the whole record in bytes. */
function paxRecords(bytes: Buffer): Map<string, string> {
  const records = new Map<string, string>();
  for (let at = 0; at < bytes.length && bytes[at] !== 0;) {
    const space = bytes.indexOf(0x20, at);
    const length = Number(bytes.toString('latin1', at, space));
    const equals = bytes.indexOf(0x3d, at);
    if (space < 0 || !Number.isInteger(length) || length < 5 || at + length > bytes.length || equals < 0)
      throw new TarFault('a pax record has no end');
    records.set(bytes.toString('utf8', space + 1, equals), bytes.toString('utf8', equals + 1, at + length - 1));
    at += length;
  }
  return records;
}
