// @needs lz4, zstd
import { execFileSync } from 'node:child_process';
import { createWriteStream, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ZipFile } from 'yazl';
import { readOrDescribeFault, readCompressed } from '../../../../../electron/engine/backups/layers/read-compressed.ts';
import { flipped } from '../../../../support/damage.ts';
import { makeBench, type Bench } from '../../../../support/probe.ts';
import type { FoundFault } from '../../../../../electron/engine/backups/core/fault.ts';
import { InconclusiveError } from '../../../../../electron/engine/backups/core/outcome.ts';

/** Non-repeating data that is large enough to span several blocks in every format. */
const TEXT = Buffer.from(
  Array.from({ length: 60_000 }, (_, line) => `${line} lantern ${(line * 7919) % 10_007}\n`).join(''),
);

let bench: Bench;
const packed = new Map<string, Buffer>();
beforeAll(() => {
  bench = makeBench();
  const programs = { gzip: ['-c'], zstd: ['-q', '-c'], xz: ['-c'], bzip2: ['-c'], lz4: ['-q', '-c'] };
  for (const [name, words] of Object.entries(programs))
    packed.set(name, execFileSync(name, words, { input: TEXT, maxBuffer: 2 ** 26 }));
});
afterAll(() => {
  bench.remove();
});

const pack = (name: string): Buffer => packed.get(name) ?? Buffer.alloc(0);

async function open(
  bytes: Buffer,
  env?: Record<string, string>,
): Promise<{ content: Buffer; wrapping: string; checksummed: boolean } | FoundFault> {
  const path = join(bench.folder, 'file');
  writeFileSync(path, bytes);
  const context = bench.context(env === undefined ? {} : { env });
  const chunks: Buffer[] = [];
  const read = await readOrDescribeFault(
    () => readCompressed(path, { take: (chunk) => void chunks.push(chunk), unpackTo: null }, context),
    context.signal,
  );
  return 'fault' in read ? read : { ...read, content: Buffer.concat(chunks) };
}

async function zip(files: Readonly<Record<string, Buffer>>): Promise<Buffer> {
  const archive = new ZipFile();
  for (const [name, bytes] of Object.entries(files)) archive.addBuffer(bytes, name);
  archive.end();
  const path = join(bench.folder, 'made.zip');
  await pipeline(archive.outputStream, createWriteStream(path));
  return readFileSync(path);
}

describe.each(['gzip', 'zstd', 'xz', 'bzip2', 'lz4'])('a file in %s', (name) => {
  it('is read to the end of its last part, whatever its name', async () => {
    expect(await open(pack(name))).toEqual({ content: TEXT, wrapping: name, checksummed: true });
    expect(await open(Buffer.concat([pack(name), pack(name)]))).toEqual({
      content: Buffer.concat([TEXT, TEXT]),
      wrapping: name,
      checksummed: true,
    });
  });

  it('is corrupt if its second part is corrupt or truncated, or has trailing bytes', async () => {
    const half = pack(name).length >> 1;
    expect(await open(Buffer.concat([pack(name), flipped(pack(name), half)]))).toMatchObject({ fault: 'damaged' });
    expect(await open(Buffer.concat([pack(name), pack(name).subarray(0, half)]))).toMatchObject({ fault: 'cut-off' });
    expect(await open(Buffer.concat([pack(name), Buffer.from('and a note at the end\n')]))).toMatchObject({
      fault: 'damaged',
    });
  });
});

describe('compressed data', () => {
  it('may have zero padding after gzip, and skippable zstd frames', async () => {
    expect(await open(Buffer.concat([pack('gzip'), Buffer.alloc(5_000)]))).toMatchObject({ content: TEXT });
    expect(await open(Buffer.concat([pack('gzip'), Buffer.alloc(700), Buffer.from('more')]))).toMatchObject({
      fault: 'damaged',
      detail: expect.stringContaining('unexpected trailing data'),
    });
    const skipped = Buffer.from('502a4d1803000000ffffff', 'hex');
    expect(await open(Buffer.concat([skipped, pack('zstd'), skipped, skipped, pack('zstd'), skipped]))).toMatchObject({
      content: Buffer.concat([TEXT, TEXT]),
    });
    expect(await open(Buffer.concat([pack('zstd'), skipped.subarray(0, -1)]))).toMatchObject({ fault: 'cut-off' });
  });

  it('is not verified if one of several frames has no checksum', async () => {
    const bare = execFileSync('zstd', ['-q', '-c', '--no-check'], { input: TEXT, maxBuffer: 2 ** 26 });
    expect(await open(Buffer.concat([pack('zstd'), bare]))).toMatchObject({
      checksummed: false,
      content: Buffer.concat([TEXT, TEXT]),
    });
  });
});

it('in the legacy lzma format is opened, but its integrity is not verified', async () => {
  const old = execFileSync('xz', ['-c', '--format=lzma'], { input: TEXT, maxBuffer: 2 ** 26 });
  expect(await open(old)).toMatchObject({ content: TEXT, checksummed: false });
  expect(await open(old.subarray(0, -9))).toMatchObject({ fault: 'cut-off' });
});

describe('a zip', () => {
  it('yields its only backup through nested compression, and ignores notes next to it', async () => {
    const bytes = await zip({
      'wiki.sql.gz': pack('gzip'),
      'wiki.sql.gz.md5': Buffer.from('0'),
      '__MACOSX/._wiki.sql.gz': Buffer.from('0'),
    });
    expect(await open(bytes)).toEqual({ content: TEXT, wrapping: 'zip and gzip', checksummed: true });
    expect(await open(bytes.subarray(0, -40))).toMatchObject({ fault: 'cut-off' });
    expect(await open(flipped(bytes, 2_000))).toMatchObject({ fault: 'damaged' });
  });

  it('with several backups is not resolved by guessing', async () => {
    const several = open(await zip({ 'wiki.sql': TEXT, 'shop.sql': TEXT }));
    await expect(several).rejects.toThrow('several files (wiki.sql, shop.sql)');
    await expect(several).rejects.toBeInstanceOf(InconclusiveError);
  });
});

it('names a missing decompression program instead of blaming the file', async () => {
  for (const name of ['xz', 'bzip2', 'lz4'])
    await expect(open(pack(name), { PATH: '/nowhere' })).rejects.toMatchObject({
      name: 'InconclusiveError',
      reason: 'tool-missing',
      message: expect.stringContaining(`compressed with ${name}, which is not installed on this laptop. Install the`),
    });
  expect(await open(pack('zstd'), { PATH: '/nowhere' })).toMatchObject({ content: TEXT });
});
