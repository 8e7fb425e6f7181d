/**
 * Writes tar archives. They use GNU long names, which preserve every byte and which BusyBox can read. Only attributes and
 * ACLs are pax records, which BusyBox skips.
 */
import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { FileOwner } from '../core/restored-files.ts';
import { listTree } from './pass-over-tree.ts';

const BLOCK = 512;
const NAME_BYTES = 100;
const END = Buffer.alloc(2 * BLOCK);

export interface Entry extends FileOwner {
  name: Buffer;
  flag: string;
  size: number;
  mtime: number;
  target: Buffer;
}

/** Packs the files and folders of a dump, which only their owner can then open. */
export async function writeTar(top: string, file: string, signal: AbortSignal): Promise<void> {
  const common = { uid: 0, gid: 0, mode: 0o700, target: Buffer.alloc(0) };
  async function* pack(): AsyncGenerator<Buffer, void, void> {
    for (const { name, type, size, mtimeMs } of listTree(top, false)) {
      const entry = { ...common, name: Buffer.from(`./${name}`), size, mtime: Math.max(0, Math.floor(mtimeMs / 1000)) };
      if (type === 'folder') yield tarHeaders({ ...entry, flag: '5' });
      if (type !== 'file') continue;
      yield tarHeaders({ ...entry, flag: '0' });
      const content: AsyncIterable<Buffer> = createReadStream(join(top, name));
      yield* content;
      yield tarPadding(size);
    }
    yield END;
  }
  await pipeline(pack, createWriteStream(file, { mode: 0o600 }), { signal });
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
