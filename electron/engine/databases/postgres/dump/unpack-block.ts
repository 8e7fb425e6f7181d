/** Decompresses the data of one table or large object in a pg_dump archive. */
import { Readable, type Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createInflate } from 'node:zlib';
import { errorCode } from '../../../base/platform/attempt.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import { ContentFault } from '../../../backups/layers/content-fault.ts';
import { unpackByProgram } from '../../../backups/layers/unpack-by-program.ts';
import { unpackZstd } from '../../../backups/layers/unpack-members.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { BlockCompression } from './archive-head.ts';
import { DataLost } from './dump-item.ts';

/** Each chunk is a thread pool call. With the default 16 KiB, the call overhead exceeds the decompression time. */
const PIECES = { chunkSize: 512 * 1024 };

/**
 * Throws DataLost if the data cannot be fully decompressed.
 * @param of Description of the data for error messages.
 */
export async function* unpackBlock(
  chunks: AsyncIterable<Buffer>,
  compression: BlockCompression | 'gzip',
  of: string,
  context: BackupContext,
): AsyncGenerator<Buffer> {
  if (compression === 'none') {
    yield* chunks;
    return;
  }
  const first = await firstOf(chunks);
  if (first === null) return; // An empty large object has no data at all.
  try {
    if (compression === 'lz4') yield* unpackByProgram(new ByteSource(first), 'lz4', context);
    else if (compression === 'zstd') yield* unpackZstd(new ByteSource(first), () => {});
    else yield* throughStream(first, compression === 'gzip' ? createGunzip(PIECES) : createInflate(PIECES));
  } catch (thrown) {
    context.signal.throwIfAborted();
    throw asDamage(thrown, of);
  }
}

async function firstOf(chunks: AsyncIterable<Buffer>): Promise<AsyncIterable<Buffer> | null> {
  const rest = chunks[Symbol.asyncIterator]();
  const first = await rest.next();
  if (first.done === true) return null;
  return (async function* () {
    yield first.value;
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
  })();
}

async function* throughStream(chunks: AsyncIterable<Buffer>, stream: Duplex): AsyncGenerator<Buffer> {
  const fed = pipeline(Readable.from(chunks, { objectMode: false }), stream);
  fed.catch(() => {}); // The stream reports the error to its reader.
  for await (const chunk of stream) if (Buffer.isBuffer(chunk)) yield chunk;
  await fed;
}

function asDamage(thrown: unknown, of: string): unknown {
  const code = errorCode(thrown);
  if (code === 'Z_BUF_ERROR' || (thrown instanceof ContentFault && thrown.kind === 'cut-off'))
    return new DataLost(`the dump cannot be fully read: ${of} is truncated`, 'cut-off');
  if (code.startsWith('Z_') || thrown instanceof ContentFault)
    return new DataLost(`the dump cannot be fully read: ${of} is corrupt`);
  return thrown;
}
