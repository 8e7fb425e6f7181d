/** One pass over the files of a backup, in the order in which it holds them. Each format that can be streamed gives one. */
import type { BackupContext } from './context.ts';
import type { FileOwner } from './restored-files.ts';

export interface PassedEntry {
  name: string;
  /** `link` is a further name of an earlier entry. `special` is a device or a pipe. */
  type: 'file' | 'link' | 'symlink' | 'folder' | 'special' | 'other';
  /** Of a link of either kind. */
  target: string;
  /** Of the restored file: of a sparse one with its holes. */
  size: number;
  /** Bytes in the backup; for a sparse file without its holes, but perhaps with a map of them. */
  stored: number;
  mtimeMs: number;
  owner?: FileOwner;
}

/** The chunk is valid only during the call. @param at its place in the file; what no chunk covers is a hole */
export type ContentSink = (chunk: Buffer, at: number) => void;

/** What it throws ends the pass. @returns null to pass over the entry's content */
export type EntryVisitor = (entry: PassedEntry) => ContentSink | null;

/**
 * Every pass gives the same entries in the same order. The first reads and checks every byte. A further one throws at any fault.
 * @param isRepeated content that the visitor passes over need not be read again
 */
export type FilePass<Result = void> = (
  visit: EntryVisitor,
  context: BackupContext,
  isRepeated: boolean,
) => Promise<Result>;
