/** The one way to a backup's bytes: through whatever compression lies around them, recognised by content, to the very end. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { BackupContext } from '../core/context.ts';
import { ByteSource } from './byte-source.ts';
import { type Compression, detectCompression, hasChecksum, COMPRESSION_HEAD_BYTES } from './compression.ts';
import { ContentFault } from './content-fault.ts';
import { unpackByProgram } from './unpack-by-program.ts';
import { skipSkippableFrames, unpackGzip, unpackZstd } from './unpack-members.ts';
import { unpackZip } from './unpack-zip.ts';
import { InconclusiveError } from '../core/outcome.ts';

/** A dump in gzip in a zip has two; a file that unpacks to itself would have no end. */
const MOST_LAYERS = 4;

export interface UnpackedContent {
  content: Readable;
  /** From the outside: "gzip", "zip and gzip"; "none" for a file as it is. */
  wrapping: string;
  /** Whether a checksum of a compression covers every byte; final once `content` has ended. */
  readonly checksummed: boolean;
}

interface Layer {
  compression: Compression;
  checksummed: boolean;
}

/**
 * `content` ends only when the last byte of the file was read and found to belong to it.
 * With `keepsArchive`, a zip or 7z is the content, and is not opened.
 * @throws ContentFault, also from `content`, when the file is damaged, cut off or followed by other bytes; InconclusiveError when this laptop cannot open it
 */
export async function openContent(
  path: string,
  context: BackupContext,
  { keepsArchive = false } = {},
): Promise<UnpackedContent> {
  const layers: Layer[] = [];
  let source = new ByteSource(readFile(path, context));
  try {
    for (let found = await findLayer(source); found !== null; found = await findLayer(source)) {
      if (keepsArchive && (found.compression === 'zip' || found.compression === '7z')) break;
      if (layers.length === MOST_LAYERS)
        throw new ContentFault('damaged', `it is compressed more than ${MOST_LAYERS} times`);
      source = new ByteSource(unpack(found, { source, path, isOuter: layers.length === 0 }, context));
      layers.push(found);
    }
  } catch (thrown) {
    await source.close();
    throw thrown;
  }
  const content = Readable.from(source.rest(), { objectMode: false });
  // `rest` closes the file only if somebody has begun to read. Nobody waits for an error of a stream that was given up.
  content.once('close', () => void source.close().catch(() => undefined));
  return {
    content,
    wrapping: layers.length === 0 ? 'none' : layers.map(({ compression }) => compression).join(' and '),
    get checksummed() {
      return layers.some(({ checksummed }) => checksummed);
    },
  };
}

async function findLayer(source: ByteSource): Promise<Layer | null> {
  await skipSkippableFrames(source);
  const head = await source.peek(COMPRESSION_HEAD_BYTES);
  const compression = detectCompression(head);
  return compression === null ? null : { compression, checksummed: hasChecksum(compression, head) };
}

/** The layer's own source is closed with it, whichever ends first. */
async function* unpack(
  layer: Layer,
  { source, path, isOuter }: { source: ByteSource; path: string; isOuter: boolean },
  context: BackupContext,
): AsyncGenerator<Buffer> {
  try {
    yield* unpacked(layer, source, isOuter ? path : null, context);
  } finally {
    await source.close();
  }
}

/** @param path of the file itself, where nothing lies around this layer */
function unpacked(
  layer: Layer,
  source: ByteSource,
  path: string | null,
  context: BackupContext,
): AsyncGenerator<Buffer> {
  switch (layer.compression) {
    case 'gzip':
      return unpackGzip(source);
    case 'zstd':
      return unpackZstd(source, () => {
        layer.checksummed = false;
      });
    case 'lzma':
      return unpackByProgram(source, 'xz', context); // which tells both apart
    case 'xz':
    case 'bzip2':
    case 'lz4':
    case 'lzip':
      return unpackByProgram(source, layer.compression, context);
    case 'zip':
      // its list of files stands at its end
      if (path === null)
        throw new InconclusiveError(
          'unsupported',
          'The backup is a zip inside another compression. Give `engine: zip` in the check.',
        );
      return unpackZip(path);
    case '7z':
      throw new InconclusiveError('unsupported', 'The backup is a 7z archive. Give `engine: 7z` in the check.');
    case 'rar':
      throw new InconclusiveError(
        'unsupported',
        `The backup is compressed with ${layer.compression}, which Blackstart cannot open. Unpack it, and name the unpacked file in the check.`,
      );
  }
}

async function* readFile(path: string, context: BackupContext): AsyncGenerator<Buffer> {
  const total = (await stat(path)).size;
  let done = 0;
  for await (const chunk of createReadStream(path, { highWaterMark: 1024 * 1024 })) {
    if (!Buffer.isBuffer(chunk)) continue;
    context.signal.throwIfAborted();
    done += chunk.length;
    context.progress('reading the backup to its end', done, total, 'bytes');
    yield chunk;
  }
}
