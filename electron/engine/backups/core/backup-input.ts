/** What a sequential reader reads: a local file, or a backup that is fetched and decrypted on the way. */
import { statSync } from 'node:fs';
import { isFolder } from '../../base/files/file-access.ts';
import type { StoredFacts, StreamIn } from './backup-stream.ts';
import type { BackupContext } from './context.ts';

/** A backup as it is stored, such as an object or a file in a repository. It may be compressed and encrypted. */
export interface StoredBytes extends StoredFacts {
  /** Yields all bytes or throws. It must not reuse a buffer, and must stop when `context.signal` is aborted. */
  read(context: BackupContext): AsyncIterable<Buffer>;
}

export type BackupStream = StreamIn<BackupContext>;
export type BackupInput = string | BackupStream;

export const pathOfInput = async (input: BackupInput, context: BackupContext): Promise<string> =>
  typeof input === 'string' ? input : input.onDisk(context);

export const sizeOfInput = (input: BackupInput): number =>
  typeof input === 'string' ? statSync(input).size : input.size;

/** Returns the path if the backup is a folder, which is never a stream. */
export const folderOfInput = (input: BackupInput): string | null =>
  typeof input === 'string' && isFolder(input) ? input : null;
