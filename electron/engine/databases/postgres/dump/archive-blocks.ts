/** Reads the data blocks of a pg_dump archive in storage order, with one reader per archive format. */
import { createReadStream, openSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { ArchiveBytes } from './archive-bytes.ts';
import type { ArchiveEntry } from './archive-contents.ts';
import type { ArchiveHead, BlockCompression } from './archive-head.ts';
import { secondDump } from './archive-tail.ts';
import { DataLost, CorruptDump } from './dump-item.ts';
import { unpackBlock } from './unpack-block.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

export interface ArchiveBlock {
  entry: ArchiveEntry;
  /** OID of the large object, or null for table data. */
  oid: number | null;
  /** Decompressed data. It must be fully consumed before the next block is read. */
  data: AsyncIterable<Buffer>;
  /** Alternative to consuming `data`, for formats that store blocks sequentially. */
  skip?: () => Promise<void>;
}

const ROWS = 1;
const LARGE_OBJECTS = 3;

/** Stops after the last block listed in the table of contents. See pg_backup_custom.c. */
export async function* customBlocks(
  bytes: ArchiveBytes,
  head: ArchiveHead,
  entries: readonly ArchiveEntry[],
  context: BackupContext,
): AsyncGenerator<ArchiveBlock> {
  const pending = new Map(entries.filter(({ hasData }) => hasData).map((entry) => [entry.id, entry]));
  const skip = (): Promise<void> => bytes.skipBlock();
  while (pending.size > 0 && (await bytes.peek(1)).length > 0) {
    if ((await bytes.peek(5)).toString('latin1') === 'PGDMP') throw secondDump();
    const kind = await bytes.takeByte();
    const entry = kind === ROWS || kind === LARGE_OBJECTS ? pending.get(await bytes.takeInt()) : undefined;
    if (entry === undefined) throw new CorruptDump('the dump cannot be fully read: a data block header is corrupt');
    pending.delete(entry.id);
    if (kind === ROWS) {
      yield {
        entry,
        oid: null,
        skip,
        data: unpackBlock(bytes.takeBlock(), head.compression, `the data of ${entry.name}`, context),
      };
      continue;
    }
    for (let oid = await bytes.takeInt(); oid !== 0; oid = await bytes.takeInt()) {
      yield {
        entry,
        oid,
        skip,
        data: unpackBlock(bytes.takeBlock(), head.compression, `large object ${oid}`, context),
      };
    }
  }
}

const ENDINGS: readonly [string, BlockCompression | 'gzip'][] = [
  ['', 'none'],
  ['.gz', 'gzip'],
  ['.lz4', 'lz4'],
  ['.zst', 'zstd'],
];

/** See pg_backup_directory.c for the format. */
export async function* folderBlocks(
  folder: string,
  head: ArchiveHead,
  entries: readonly ArchiveEntry[],
  context: BackupContext,
): AsyncGenerator<ArchiveBlock> {
  const opened = new Set<string>();
  /** A corrupt file name must not escape the directory or point to another table's data. */
  const isOwnFile = (name: string): boolean =>
    !/[/\\\0]/u.test(name) && !opened.has(name) && attempt(() => statSync(join(folder, name)).isFile()) === true;
  const open = async function* (name: string, of: string, isCopy = false): AsyncGenerator<Buffer> {
    const found = ENDINGS.find(([ending]) => isOwnFile(`${name}${ending}`));
    if (found === undefined) throw new DataLost(`the dump is incomplete: the file ${name} (${of}) is missing`);
    const [ending, compression] = found;
    const path = join(folder, `${name}${ending}`);
    opened.add(`${name}${ending}`);
    if (endsEarly(path, compression, isCopy))
      throw new DataLost(`the dump is truncated: the file ${name}${ending} (${of}) is incomplete`, 'cut-off');
    yield* unpackBlock(buffersOf(createReadStream(path, { highWaterMark: 256 * 1024 })), compression, of, context);
  };
  for (const entry of entries) {
    if (!entry.hasData || entry.file === null) continue;
    if (entry.type !== 'BLOBS') {
      yield { entry, oid: null, data: open(entry.file, `the data of ${entry.name}`, entry.copy.length > 0) };
      continue;
    }
    const list = head.version < 16 ? 'blobs.toc' : entry.file;
    if (!isOwnFile(list)) throw new DataLost(`the dump is incomplete: the file ${list} is missing`);
    for (const { oid, file } of readObjectList(await readFile(join(folder, list), 'utf8')))
      yield { entry, oid, data: open(file, `large object ${oid}`) };
  }
}

/**
 * Detects truncation that decompression would miss: an empty file, or uncompressed rows without the `\.` terminator.
 */
function endsEarly(path: string, compression: BlockCompression | 'gzip', isCopy: boolean): boolean {
  const { size } = statSync(path);
  // An empty large object is a zero-byte file, except with gzip, which adds a header.
  if (size === 0) return isCopy || compression === 'gzip';
  if (compression !== 'none' || !isCopy) return false;
  const tail = withFile(openSync(path, 'r'), (file) => readAt(file, Math.max(0, size - 16), 16));
  return !/(?:^|\n)\\\.\s*$/u.test(tail.toString('latin1'));
}

/** Reads the whole tar stream, which starts with `toc.dat`. Its data is never compressed. See pg_backup_tar.c. */
export async function* tarBlocks(...parts: Parameters<typeof readTar>): AsyncGenerator<ArchiveBlock> {
  for await (const { data, ...block } of mapTarErrors(readTar(...parts)))
    yield { ...block, data: mapTarErrors(data, DataLost) };
}

/** tar-stream errors have no class or code, so they are matched by message. */
async function* mapTarErrors<T>(read: AsyncIterable<T>, Damage = CorruptDump): AsyncGenerator<T> {
  try {
    yield* read;
  } catch (thrown) {
    if (!(thrown instanceof Error) || thrown.constructor !== Error || 'code' in thrown) throw thrown;
    throw /end of data/iu.test(thrown.message)
      ? new Damage('the dump is truncated: it ends in the middle of a file', 'cut-off')
      : new Damage('the dump cannot be fully read: the tar archive is corrupt');
  }
}

async function* readTar(
  content: AsyncIterable<Buffer>,
  readContents: (toc: AsyncIterable<Buffer>) => Promise<readonly ArchiveEntry[]>,
): AsyncGenerator<ArchiveBlock> {
  const members = extract();
  const fed = Readable.from(content, { objectMode: false })
    .on('error', (error) => {
      members.destroy(error);
    })
    .pipe(members);
  const listed = new Set<string>();
  const seen = new Set<string>();
  let entries: readonly ArchiveEntry[] | null = null;
  for await (const member of fed) {
    const { name } = member.header;
    if (name === 'toc.dat' && seen.has(name)) throw secondDump();
    seen.add(name);
    if (entries === null) {
      if (/(?:^|\/)(?:toc|\d+|blob_\d+)\.dat(?:\.\w+)?$/u.test(name) && name !== 'toc.dat')
        throw new InconclusiveError(
          'unsupported',
          'The file is a tar archive of a directory-format dump (`pg_dump -Fd`). Extract it, and point the check at the folder that contains toc.dat.',
        );
      if (member.header.type === 'directory') {
        member.resume();
        continue;
      }
      if (name !== 'toc.dat')
        throw new CorruptDump('the file is a tar archive but not a pg_dump archive: its first member is not toc.dat');
      entries = await readContents(buffersOf(member));
    } else if (/^blobs.*\.toc$/u.test(name)) {
      for (const { file } of readObjectList(await textOf(buffersOf(member)))) listed.add(file);
    } else {
      const oid = /^blob_(\d+)\.dat$/u.exec(name)?.[1];
      const entry =
        oid === undefined
          ? entries.find(({ file }) => file === name)
          : entries.findLast(({ type }) => type === 'BLOBS');
      if (entry !== undefined) yield { entry, oid: oid === undefined ? null : Number(oid), data: buffersOf(member) };
    }
    member.resume();
  }
  const missing = [...listed].find((name) => !seen.has(name));
  // pg_dump writes restore.sql last.
  if (missing !== undefined || !seen.has('restore.sql'))
    throw new CorruptDump(`the dump is truncated: ${missing ?? 'the last file, restore.sql,'} is missing`, 'cut-off');
}

/** Each line has the OID and the file name of one large object. */
function readObjectList(text: string): { oid: number; file: string }[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const match = /^(\d+) (blob_\d+\.dat)$/u.exec(line);
      if (match?.[1] === undefined || match[2] === undefined)
        throw new DataLost('the list of large objects is corrupt');
      return { oid: Number(match[1]), file: match[2] };
    });
}

async function* buffersOf(stream: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  for await (const chunk of stream) if (Buffer.isBuffer(chunk)) yield chunk;
}

async function textOf(chunks: AsyncIterable<Buffer>): Promise<string> {
  const held: Buffer[] = [];
  for await (const chunk of chunks) held.push(chunk);
  return Buffer.concat(held).toString();
}
