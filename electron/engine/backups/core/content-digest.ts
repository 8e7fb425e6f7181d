/** The SHA-256 of a small file, or of both ends of a larger one. A production host computes the same with sha256sum. */
import { hash } from 'node:crypto';
import { openSync } from 'node:fs';
import { readAt, withFile } from '../../base/files/file-access.ts';

export const END_BYTES = 128 * 1024;
export const WHOLE_BYTES = 2 * END_BYTES;

export class ContentDigest {
  readonly #bytes: Buffer;
  /** Where the bytes after the first `END_BYTES` come from. */
  readonly tailAt: number;

  constructor(size: number) {
    this.#bytes = Buffer.alloc(Math.min(size, WHOLE_BYTES));
    this.tailAt = Math.max(END_BYTES, size - END_BYTES);
  }

  /** Ranges that no chunk covers are holes. */
  take(chunk: Buffer, at: number): void {
    if (at < END_BYTES) chunk.copy(this.#bytes.subarray(0, END_BYTES), at);
    if (at + chunk.length <= this.tailAt) return;
    chunk.copy(this.#bytes.subarray(END_BYTES), Math.max(0, at - this.tailAt), Math.max(0, this.tailAt - at));
  }

  finish(): string {
    return hash('sha256', this.#bytes);
  }
}

export function digestOnDisk(path: string, size: number): string {
  const digest = new ContentDigest(size);
  withFile(openSync(path, 'r'), (file) => {
    for (const at of [0, digest.tailAt])
      if (at < size) digest.take(readAt(file, at, Math.min(END_BYTES, size - at)), at);
  });
  return digest.finish();
}
