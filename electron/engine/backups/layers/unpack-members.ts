/**
 * Decompresses gzip and zstd to the end of the input. Both can consist of several concatenated members or frames (pigz,
 * pzstd, `cat a.gz b.gz`). Each zstd frame gets its own stream, because each may lack a checksum.
 */
import { constants, createGunzip, createZstdDecompress, type Gunzip, type ZstdDecompress } from 'node:zlib';
import { ByteSource } from './byte-source.ts';
import { detectCompression, hasChecksum, COMPRESSION_HEAD_BYTES, skippableFrameLength } from './compression.ts';
import { ContentFault } from './content-fault.ts';
import { readZstdFrame } from './zstd-frame.ts';
import { InconclusiveError } from '../core/outcome.ts';

const CHUNK = 256 * 1024;

/** Accepts trailing zeros, which tapes and block devices add as padding. */
export async function* unpackGzip(source: ByteSource): AsyncGenerator<Buffer> {
  yield* unpackOne(source, createGunzip({ chunkSize: CHUNK }));
  for (let chunk = await source.next(); chunk !== null; chunk = await source.next()) {
    if (chunk.some((byte) => byte !== 0)) throw new ContentFault('followed');
  }
}

/** @param onUnchecked Called for each frame without a content checksum. */
export async function* unpackZstd(source: ByteSource, onUnchecked: () => void): AsyncGenerator<Buffer> {
  for (;;) {
    await skipSkippableFrames(source);
    const head = await source.peek(COMPRESSION_HEAD_BYTES);
    if (head.length === 0) return;
    if (detectCompression(head) !== 'zstd') throw new ContentFault('followed');
    if (!hasChecksum('zstd', head)) onUnchecked();
    const frame = new ByteSource(readZstdFrame(source, head));
    // --long=31 is the largest window.
    yield* unpackOne(
      frame,
      createZstdDecompress({ chunkSize: CHUNK, params: { [constants.ZSTD_d_windowLogMax]: 31 } }),
    );
  }
}

export async function skipSkippableFrames(source: ByteSource): Promise<void> {
  for (
    let length = skippableFrameLength(await source.peek(8));
    length > 0;
    length = skippableFrameLength(await source.peek(8))
  ) {
    if (!(await source.skip(length))) throw new ContentFault('cut-off');
  }
}

/** Runs one Node decompression stream and pushes unconsumed bytes back to the source. */
async function* unpackOne(source: ByteSource, stream: Gunzip | ZstdDecompress): AsyncGenerator<Buffer> {
  const fed = feed(source, stream).catch(
    (thrown: unknown) => void stream.destroy(thrown instanceof Error ? thrown : new Error(String(thrown))),
  );
  try {
    for await (const chunk of stream) if (Buffer.isBuffer(chunk)) yield chunk;
    await fed;
  } catch (thrown) {
    throw asContentFault(thrown);
  } finally {
    stream.destroy();
  }
}

async function feed(source: ByteSource, stream: Gunzip | ZstdDecompress): Promise<void> {
  let goOn = (): void => {};
  for (const event of ['end', 'close'] as const)
    stream.once(event, () => {
      goOn();
    });
  let given = 0;
  for (let chunk = await source.next(); chunk !== null; chunk = await source.next()) {
    if (stream.destroyed) return;
    const bytes = chunk;
    await new Promise<void>((resolve) => {
      goOn = resolve;
      stream.write(bytes, () => {
        resolve();
      });
    });
    given += bytes.length;
    if (stream.bytesWritten < given)
      return source.giveBack(bytes.subarray(bytes.length - (given - stream.bytesWritten)));
  }
  stream.end();
}

/** zlib and zstd errors have a code. All other errors are returned unchanged. */
function asContentFault(thrown: unknown): unknown {
  if (!(thrown instanceof Error) || !('code' in thrown)) return thrown;
  const code = String(thrown.code);
  if (code === 'Z_BUF_ERROR') return new ContentFault('cut-off');
  // The first member's magic was already checked, so a bad header can only be trailing data.
  if (thrown.message === 'incorrect header check') return new ContentFault('followed');
  if (code === 'Z_MEM_ERROR' || code === 'ZSTD_error_memory_allocation')
    return new InconclusiveError(
      'no-memory',
      'This laptop does not have enough memory to decompress the backup. Close other programs and try again.',
    );
  if (code === 'ZSTD_error_dictionary_wrong')
    return new InconclusiveError(
      'unsupported',
      'The backup was compressed with a custom dictionary. Decompress it with `zstd -d -D DICTIONARY`, then test the resulting file.',
    );
  return code.startsWith('Z_') || code.startsWith('ZSTD_') ? new ContentFault('damaged', thrown.message) : thrown;
}
