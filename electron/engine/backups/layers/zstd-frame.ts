/** Finds the end of a zstd frame by its block headers, without decompressing it (RFC 8878, 3.1.1). */
import type { ByteSource } from './byte-source.ts';
import { hasChecksum } from './compression.ts';
import { ContentFault } from './content-fault.ts';

const MAGIC_BYTES = 4;
const BLOCK_HEADER_BYTES = 3;
const CHECKSUM_BYTES = 4;
/** Such a block stores one byte, and its size says how often that repeats. */
const RLE_BLOCK = 1;

function frameHeaderLength(head: Buffer): number {
  const descriptor = head[MAGIC_BYTES] ?? 0;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryIdBytes = [0, 1, 2, 4][descriptor & 0x03] ?? 0;
  const contentSizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] ?? 0;
  return MAGIC_BYTES + 1 + windowBytes + dictionaryIdBytes + contentSizeBytes;
}

function parseBlockHeader(header: number): { isLast: boolean; length: number } {
  const storedBytes = ((header >> 1) & 0x03) === RLE_BLOCK ? 1 : header >> 3;
  return { isLast: (header & 1) === 1, length: BLOCK_HEADER_BYTES + storedBytes };
}

/**
 * Yields the compressed bytes of the first frame, and leaves the rest in `source`.
 * @param head The first bytes of the frame.
 * @throws ContentFault `cut-off` if the frame is truncated, which not every version of Node's decompressor reports.
 */
export async function* readZstdFrame(source: ByteSource, head: Buffer): AsyncGenerator<Buffer> {
  const trailerBytes = hasChecksum('zstd', head) ? CHECKSUM_BYTES : 0;
  // The bytes up to the next block header, or after the last one up to the end of the frame.
  let known = frameHeaderLength(head);
  let isLast = false;
  while (known > 0 || !isLast) {
    // Peeking joins a block header that spans two chunks.
    const needed = known === 0 ? BLOCK_HEADER_BYTES : 1;
    await source.peek(needed);
    const chunk = await source.next();
    if (chunk === null || chunk.length < needed) throw new ContentFault('cut-off');
    while (!isLast && known + BLOCK_HEADER_BYTES <= chunk.length) {
      const block = parseBlockHeader(chunk.readUIntLE(known, BLOCK_HEADER_BYTES));
      isLast = block.isLast;
      known += block.length + (isLast ? trailerBytes : 0);
    }
    const own = chunk.subarray(0, known);
    source.giveBack(chunk.subarray(own.length));
    known -= own.length;
    yield own;
  }
}
