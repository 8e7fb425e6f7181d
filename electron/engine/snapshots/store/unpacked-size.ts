/** Estimates the size of an image layer after unpacking, without decompressing it. */
import { openSync } from 'node:fs';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { BlobRef } from './oci.ts';

/** Applies to a compressed layer that does not state its size. */
const ASSUMED_RATIO = 3;
const GZIP_MODULUS = 2 ** 32;

export function readUnpackedSize({ mediaType, size }: BlobRef, path: string): number {
  const assumed = size * ASSUMED_RATIO;
  if (mediaType.endsWith('zstd')) return assumed;
  if (!mediaType.endsWith('gzip')) return size;
  // A gzip file ends with the size of its last member, modulo 4 GiB.
  const stated = attempt(() => withFile(openSync(path, 'r'), (file) => readAt(file, size - 4, 4).readUInt32LE()));
  if (stated === null) return assumed;
  const wraps = Math.max(0, Math.round((assumed - stated) / GZIP_MODULUS));
  const unpacked = stated + wraps * GZIP_MODULUS;
  const hasSeveralMembers = unpacked < 0.9 * size;
  return hasSeveralMembers ? assumed : unpacked;
}
