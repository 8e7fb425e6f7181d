/** A single-file backup as its location provides it: not yet verified or decrypted. */
import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { StoredBytes } from '../core/backup-input.ts';
import type { BackupContext } from '../core/context.ts';
import type { LevelResult } from '../core/levels.ts';
import { InconclusiveError } from '../core/outcome.ts';

export const CHUNK_BYTES = 1024 * 1024;

export interface StoredFile extends StoredBytes {
  /** Where the file is, or where a copy belongs. Its checksum files and journal are next to it. */
  path: string;
  /** Replaces `path` when checksums are looked up. */
  listedAs?: string;
  /** True if the file is at `path`. */
  isInPlace?: boolean;
  isRemote?: boolean;
  /** Returns what the location has found so far, such as a missing piece or the result of an object's checksum. */
  proof?(): LevelResult | null;
  /** Downloads the file to `path` in a way that a later test can resume. `read` then reads that copy. */
  download?(context: BackupContext): Promise<BackupFacts>;
}

export const changedWhileRead = (name: string): InconclusiveError =>
  new InconclusiveError('changed', `${name} changed while it was being read. Try again.`);

export function factsOfFetch(bytes: number, milliseconds: number): BackupFacts {
  const took = Math.max(1, Math.round(milliseconds));
  return { fetch_ms: took, fetch_rate: Math.round((bytes / took) * 1000) };
}

/** A file that is still growing is always read up to its present size, so that every pass finds it truncated. */
export function localFile(path: string): StoredFile {
  const { size, mtimeMs } = statSync(path);
  const name = basename(path);
  async function* read({ signal }: BackupContext): AsyncGenerator<Buffer> {
    const file = await open(path);
    try {
      const now = await file.stat();
      if (now.size <= size && now.mtimeMs !== mtimeMs) throw changedWhileRead(name);
      for (let offset = 0; offset < size;) {
        signal.throwIfAborted();
        const buffer = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, size - offset));
        const { bytesRead } = await file.read({ buffer, position: offset });
        if (bytesRead === 0) throw changedWhileRead(name);
        offset += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    } finally {
      await file.close();
    }
  }
  return { name, size, mtimeMs, path, isInPlace: true, read };
}
