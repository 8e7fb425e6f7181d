/**
 * Writes a folder as a tar archive with caller-supplied owners. It uses GNU long names, which preserve every byte and
 * which BusyBox can read. Only attributes and ACLs are pax records, which BusyBox skips.
 */
import {
  chmodSync,
  createReadStream,
  createWriteStream,
  lstatSync,
  readdirSync,
  readlinkSync,
  type Stats,
} from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type { FileOwner } from '../core/restored-files.ts';

const BLOCK = 512;
const NAME_BYTES = 100;
const END = Buffer.alloc(2 * BLOCK);
const SLASH = Buffer.from('/');

export interface Packing {
  top: string;
  /** Entries of `top` to include, or null for all. */
  names: readonly string[] | null;
  /** @param name path relative to `top`, or an empty string for `top` itself */
  ownerOf(name: string, staged: { mode: number; isFolder: boolean }): FileOwner;
}

export interface Entry extends FileOwner {
  name: Buffer;
  flag: string;
  size: number;
  mtime: number;
  target: Buffer;
}

/**
 * Devices and pipes are skipped.
 * @returns the number and total size of the regular files
 */
export async function writeTar(
  packing: Packing,
  file: string,
  signal: AbortSignal,
): Promise<{ files: number; bytes: number }> {
  const total = { files: 0, bytes: 0 };
  const firstNames = new Map<number, Buffer>();
  async function* pack(name: Buffer): AsyncGenerator<Buffer, void, void> {
    const path = Buffer.concat([Buffer.from(packing.top), SLASH, name]);
    const state = lstatSync(path);
    const entry = describe(name, state, packing);
    if (state.isSymbolicLink()) return yield tarHeaders({ ...entry, flag: '2', target: readlinkSync(path, 'buffer') });
    if (!state.isFile() && !state.isDirectory()) return;
    const readable = state.mode | (state.isFile() ? 0o400 : 0o700);
    if (readable !== state.mode) chmodSync(path, readable);
    if (state.isDirectory()) {
      yield tarHeaders({ ...entry, flag: '5', name: Buffer.concat([name, SLASH]) });
      const named = name.length === 1 ? packing.names?.map((one) => Buffer.from(one)) : undefined;
      for (const inner of named ?? readdirSync(path, 'buffer')) yield* pack(Buffer.concat([name, SLASH, inner]));
      return;
    }
    total.files += 1;
    total.bytes += state.size;
    const first = firstNames.get(state.ino);
    if (first !== undefined) return yield tarHeaders({ ...entry, flag: '1', target: first });
    if (state.nlink > 1) firstNames.set(state.ino, name);
    yield tarHeaders({ ...entry, size: state.size });
    const content: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: Math.min(state.size + 1, 1 << 20) });
    yield* content;
    yield tarPadding(state.size);
  }
  async function* whole(): AsyncGenerator<Buffer, void, void> {
    yield* pack(Buffer.from('.'));
    yield END;
  }
  await pipeline(whole, createWriteStream(file, { mode: 0o600 }), { signal });
  return total;
}

export interface TarFile {
  name: string;
  size: number;
  content: Iterable<Buffer>;
}

/** Passes on the chunks of each file without copying them. The files belong to root. */
export function* tarOfFiles(files: Iterable<TarFile>, { isEnded = true } = {}): Generator<Buffer> {
  const common = { uid: 0, gid: 0, mode: 0o644, flag: '0', mtime: 0, target: Buffer.alloc(0) };
  for (const { name, size, content } of files) {
    yield tarHeaders({ ...common, name: Buffer.from(name), size });
    yield* content;
    yield tarPadding(size);
  }
  if (isEnded) yield END;
}

function describe(name: Buffer, state: Stats, packing: Packing): Entry {
  const owner = packing.ownerOf(name.toString().slice(2), { mode: state.mode & 0o7777, isFolder: state.isDirectory() });
  return {
    ...owner,
    name,
    flag: '0',
    size: 0,
    mtime: Math.max(0, Math.floor(state.mtimeMs / 1000)),
    target: Buffer.alloc(0),
  };
}

export const tarPadding = (size: number): Buffer => END.subarray(0, (BLOCK - (size % BLOCK)) % BLOCK);

export function tarHeaders(entry: Entry): Buffer {
  const isShort = Math.max(entry.name.length, entry.target.length) < NAME_BYTES;
  if (isShort && entry.attributes === undefined) return header(entry);
  const long = (flag: string, text: Buffer): Buffer[] => {
    if (text.length < NAME_BYTES) return [];
    const size = text.length + 1;
    const name = Buffer.from('././@LongLink');
    return [header({ ...entry, name, flag, size, target: Buffer.alloc(0) }), text, Buffer.alloc(1), tarPadding(size)];
  };
  return Buffer.concat([...paxHeader(entry), ...long('K', entry.target), ...long('L', entry.name), header(entry)]);
}

function paxHeader(entry: Entry): Buffer[] {
  if (entry.attributes === undefined) return [];
  const records = Buffer.concat(Array.from(entry.attributes, ([key, value]) => paxRecord(key, value)));
  const size = records.length;
  return [header({ ...entry, name: Buffer.from('././@PaxHeader'), flag: 'x', size }), records, tarPadding(size)];
}

/** The length at the start of a record includes its own digits. */
function paxRecord(key: string, value: string): Buffer {
  const body = Buffer.concat([Buffer.from(` ${key}=`), Buffer.from(`${value}\n`, 'latin1')]);
  const estimate = body.length + String(body.length).length;
  return Buffer.concat([Buffer.from(String(body.length + String(estimate).length)), body]);
}

function header({ name, mode, uid, gid, size, mtime, flag, target }: Entry): Buffer {
  const block = Buffer.allocUnsafe(BLOCK).fill(0);
  name.copy(block, 0, 0, NAME_BYTES - 1);
  for (const [value, at, length] of [
    [mode, 100, 8],
    [uid, 108, 8],
    [gid, 116, 8],
    [size, 124, 12],
    [mtime, 136, 12],
  ] as const)
    writeNumber(block.subarray(at, at + length), value);
  block.write(`        ${flag}`, 148);
  target.copy(block, 157, 0, NAME_BYTES - 1);
  block.write('ustar  ', 257);
  let sum = 0;
  for (let at = 0; at < BLOCK; at++) sum += block[at] ?? 0;
  writeNumber(block.subarray(148, 155), sum);
  return block;
}

/** Writes the number in octal, or in base-256 if it does not fit. */
function writeNumber(field: Buffer, value: number): void {
  const digits = value.toString(8).padStart(field.length - 1, '0');
  if (digits.length < field.length) return void field.write(`${digits}\0`);
  field[0] = 0x80;
  field.writeUIntBE(value, field.length - 6, 6);
}
