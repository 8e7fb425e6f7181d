/** What a sequential reader reads: a local file, or a backup that is fetched and decrypted on the way. */
import { statSync } from 'node:fs';
import { isFolder } from '../../base/files/file-access.ts';
import type { BackupContext } from './context.ts';

interface StoredFacts {
  readonly name: string;
  /** The size as stored, in bytes. */
  readonly size: number;
  readonly mtimeMs: number;
}

/** A backup as it is stored, such as an object or a file in a repository. It may be compressed and encrypted. */
export interface StoredBytes extends StoredFacts {
  /** Yields all bytes or throws. It must not reuse a buffer, and must stop when `context.signal` is aborted. */
  read(context: BackupContext): AsyncIterable<Buffer>;
}

export interface BackupStream extends StoredFacts {
  /** Set if the bytes are a local file already, so random access costs nothing. */
  readonly localPath?: string | undefined;
  /**
   * Yields the decrypted bytes from the start. It only ends after every checksum around them has been verified. The
   * chunks are shared with other readers, and must not be changed.
   */
  open(context?: BackupContext): AsyncIterable<Buffer>;
  /** Returns a local file with these bytes, for a reader that needs random access. It is written at most once. */
  onDisk(context: BackupContext): Promise<string>;
}

/** A file as it is stored, before it is verified or decrypted. */
export interface StoredBytes {
  name: string;
  size: number;
  mtimeMs: number;
  read(context: BackupContext): AsyncIterable<Buffer>;
}

export type BackupInput = string | BackupStream;

export const pathOfInput = async (input: BackupInput, context: BackupContext): Promise<string> =>
  typeof input === 'string' ? input : input.onDisk(context);

export const sizeOfInput = (input: BackupInput): number =>
  typeof input === 'string' ? statSync(input).size : input.size;

/** Returns the path if the backup is a folder, which is never a stream. */
export const folderOfInput = (input: BackupInput): string | null =>
  typeof input === 'string' && isFolder(input) ? input : null;
