/** Samples the files to scan, so that the cost does not grow with the number of files. */
import { claimedType } from './file-types.ts';
import { POINTER_BYTES } from './lfs-pointer.ts';

/** Number of files scanned per family and size class before the sampling rate starts to drop. */
const FIRST = 200;
/** Size of an empty qcow2 image. */
const SMALLEST_IMAGE = 192 * 1024;
export class ScanSample {
  readonly #seen = new Map<string, number>();

  /** A file without a known extension may still be an LFS pointer or a disk image. */
  takes(name: string, size: number): boolean {
    const mayBePointer = size >= POINTER_BYTES.least && size <= POINTER_BYTES.most / 2;
    const family = claimedType(name)?.family ?? (mayBePointer || size >= SMALLEST_IMAGE ? 'other' : null);
    if (family === null) return false;
    // Bucket by size, so that a few large files are not drowned out by many small ones.
    const key = `${family} ${Math.floor(Math.log2(size + 1) / 4)} ${name.endsWith('.tfstate')}`;
    const index = this.#seen.get(key) ?? 0;
    this.#seen.set(key, index + 1);
    return index < FIRST || index % 2 ** (Math.floor(Math.log2(index / FIRST)) + 3) === 0;
  }
}
