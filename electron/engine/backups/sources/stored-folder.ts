/** A folder of plain files in a bucket or on a remote. */
import type { BackupContext } from '../core/context.ts';
import type { LevelResult } from '../core/levels.ts';
import type { BackupLocation, ListedFile } from './location.ts';

export interface FolderMember extends ListedFile {
  /** Path relative to the folder. */
  name: string;
}

/** Reading throws FaultError if a file does not match the store's checksum, and InconclusiveError otherwise. */
export interface StoredFolder {
  files: readonly FolderMember[];
  /** The subfolders that the location lists. The others follow from the files' names. */
  folders: readonly FolderMember[];
  read(file: FolderMember, context: BackupContext): AsyncIterable<Buffer>;
  /** Fetches small files together, because latency dominates. The caller uses `read` for any that are left out. */
  readSmall(files: readonly FolderMember[], context: BackupContext): Promise<Map<FolderMember, Buffer>>;
  /** Returns the result of the store's checksums, once all files have been read. */
  proof?(): LevelResult;
}

export type FolderTree = Pick<StoredFolder, 'files' | 'folders'>;

export interface RemoteFiles extends BackupLocation {
  listTree(at: string): Promise<FolderTree>;
  read(file: ListedFile, isRepeated: boolean): AsyncGenerator<Buffer>;
  copyFolder(at: string, to: string, names?: readonly string[]): Promise<void>;
}
