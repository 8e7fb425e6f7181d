/** The files of a zip or a folder, in the form that the verifier reads. */
import { concatBytes } from '@noble/hashes/utils.js';
import type { PackProblem } from '../contract/audit-pack.ts';

export interface SourceFile {
  /** With forward slashes, and including any folder around the pack. */
  path: string;
  size: number;
  /** False for a link, a device or a zip entry that programs would extract in different ways. */
  isRegular: boolean;
  /** Rejects if the content cannot be read. */
  read(take: (chunk: Uint8Array) => void): Promise<void>;
}

export interface PackSource {
  files: readonly SourceFile[];
  /** Finds data that belongs to no file. Only valid after every file has been read. */
  findHiddenData?(): Promise<PackProblem[]>;
}

/** Stops at the declared size, because a zip bomb declares less than it contains. Returns false on any failure. */
export async function readExactly(file: SourceFile, take: (chunk: Uint8Array) => void): Promise<boolean> {
  let left = file.size;
  try {
    await file.read((chunk) => {
      left -= chunk.length;
      if (left < 0) throw new RangeError('The file is larger than its declared size.');
      take(chunk);
    });
  } catch {
    return false;
  }
  return left === 0;
}

/** Returns null if the file is larger than `limit` or cannot be read. */
export async function readSmallFile(file: SourceFile, limit: number): Promise<Uint8Array | null> {
  const chunks: Uint8Array[] = [];
  // The reader may reuse its buffer.
  const isRead = file.size <= limit && (await readExactly(file, (chunk) => chunks.push(new Uint8Array(chunk))));
  return isRead ? concatBytes(...chunks) : null;
}
