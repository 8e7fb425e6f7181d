/** A sequential pass over the files in a backup, in storage order. Every streamable format implements it. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupContext } from './context.ts';
import type { FileOwner, Outline } from './restored-files.ts';
import type { FileList } from './file-list.ts';

export const ENTRY_TYPES = ['file', 'link', 'symlink', 'folder', 'special', 'other'] as const;

export interface PassedEntry {
  name: string;
  /** `link` is a hard link to an earlier entry. `special` is a device or a pipe. */
  type: (typeof ENTRY_TYPES)[number];
  /** Target of a hard link or symlink. */
  target: string;
  /** The exact bytes of `name` and `target`, if they may not be valid UTF-8. */
  rawName?: Buffer | undefined;
  rawTarget?: Buffer | undefined;
  /** Size of the restored file, including the holes of a sparse file. */
  size: number;
  /** Bytes stored in the backup. For a sparse file, this excludes holes but may include the sparse map. */
  stored: number;
  mtimeMs: number;
  owner?: FileOwner | undefined;
  /** The permissions, if there is no `owner`. */
  mode?: number | undefined;
  /** The pax records of a tar member. Each character of an attribute or ACL is one byte. */
  records?: ReadonlyMap<string, string>;
}

/**
 * The chunk is only valid until the visitor is `ready` again, or during the call if it has no such method.
 * @param at offset in the file; ranges not covered by any chunk are holes
 */
export type ContentSink = (chunk: Buffer, at: number) => void;

/** Returns null to skip the entry's content. Throwing aborts the pass. */
export interface EntryVisitor<Entry = PassedEntry> {
  (entry: Entry): ContentSink | null;
  /** Back-pressure: a pass awaits this after each entry and after each chunk. A rejection aborts the pass. */
  ready?: (() => Promise<void> | undefined) | undefined;
}

/**
 * Every pass yields the same entries in the same order. The first pass reads and verifies every byte. Later passes
 * throw on any fault.
 * @param isRepeated if true, content that the visitor skips does not have to be read again
 */
export interface FilePass<Result = void> {
  (visit: EntryVisitor, context: BackupContext, isRepeated: boolean): Promise<Result>;
  /** Set if the pass yields only regular files, although the backup has more. */
  outline?: () => Outline;
  /** Set if the entries are known without reading their content. A restore then does not have to guess the layout. */
  listing?: () => Iterable<Pick<PassedEntry, 'name' | 'type' | 'owner'>>;
  /** True if the backup may have extended attributes or ACLs that the pass does not yield. */
  hasUnreadAttributes?: boolean;
  /** Set if single files can be read and verified without the others. That pass may yield further entries. */
  select?: (names: readonly string[]) => FilePass;
  /** Large dumps and archives that only `select` yields, so that they are read once, when they are opened. */
  deferred?: readonly string[];
  /** The files of the backup that the pass leaves out. */
  omitted?: FileList | undefined;
}

/**
 * Wraps a pass, so that its first run also sends the files to a restore's target. Such a pass must yield folders, links,
 * owners and attributes too.
 */
export type FileTap = <Result>(pass: FilePass<Result>, facts: BackupFacts) => FilePass<Result>;

/** A tapped pass throws this if only an extraction restores the backup faithfully. */
export class NeedsExtraction extends Error {
  override readonly name = 'NeedsExtraction';
}
