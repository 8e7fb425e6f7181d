/** Compressions, recognised by the bytes that a file begins with and never by its name. */
import { constants, gunzipSync } from 'node:zlib';
import { attempt } from '../../base/platform/attempt.ts';

export const COMPRESSIONS = ['gzip', 'zstd', 'xz', 'lzma', 'bzip2', 'lz4', 'lzip', 'zip', '7z', 'rar'] as const;
export type Compression = (typeof COMPRESSIONS)[number];

/** Bytes that are enough to tell them all apart. */
export const COMPRESSION_HEAD_BYTES = 18;

/** bzip2 has a weak mark, so the beginning of its first block (or of its end) belongs to it. */
const MARKS: readonly [Compression, RegExp][] = [
  ['gzip', /^1f8b08/u],
  ['zstd', /^28b52ffd/u],
  ['xz', /^fd377a585a00/u],
  // no mark, but properties, a round size of its window, and the length of the content or none (the format before xz)
  ['lzma', /^5d0000[0-9a-f]{4}(?:f{16}|[0-9a-f]{10}000000)/u],
  ['bzip2', /^425a683[1-9](?:314159265359|177245385090)/u],
  ['lz4', /^(?:04224d18|02214c18)/u],
  ['lzip', /^4c5a495001/u],
  ['zip', /^504b(?:0304|0506|0708)/u],
  ['7z', /^377abcaf271c/u],
  ['rar', /^526172211a07/u],
];

export function detectCompression(head: Buffer): Compression | null {
  const hex = head.toString('hex');
  return MARKS.find(([, mark]) => mark.test(hex))?.[0] ?? null;
}

/** The first bytes below the compression. @returns null if that needs more of the file, as every compression but gzip does */
export function uncompressedHead(head: Buffer): Buffer | null {
  const compression = detectCompression(head);
  if (compression === null) return head;
  return compression === 'gzip' ? attempt(() => gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH })) : null;
}

/** Frames of zstd and lz4 that readers pass over: 0x184D2A50 to 0x184D2A5F, then the length (RFC 8878, 3.1.2). @returns their whole length, or 0 */
export function skippableFrameLength(head: Buffer): number {
  return head.length >= 8 && (head.readUInt32LE(0) & 0xfffffff0) === 0x184d2a50 ? 8 + head.readUInt32LE(4) : 0;
}

/** Whether the content is followed, or its blocks are, by a checksum, as the first header says. */
export function hasChecksum(compression: Compression, head: Buffer): boolean {
  switch (compression) {
    // bit 2 of the frame header's descriptor (RFC 8878, 3.1.1.1.1)
    case 'zstd':
      return ((head[4] ?? 0) & 0x04) !== 0;
    // the kind of check in the stream's flags; 0 is none (xz file format 1.2, 2.1.1.2)
    case 'xz':
      return (head[7] ?? 0) !== 0;
    // of each block or of the content: bits 4 and 2 of the frame's flags; the old format has none
    case 'lz4':
      return head[0] === 0x04 && ((head[4] ?? 0) & 0x14) !== 0;
    case 'lzma':
      return false;
    default:
      return true;
  }
}
