/** A backup format that Blackstart detects but cannot open. */
import type { FoundFault } from '../core/fault.ts';
import type { BackupLocation } from '../sources/location.ts';
import type { Marks } from './format.ts';
import type { CopiedDirectory } from './copied-directory.ts';

export interface UnopenedKind {
  title: string;
  marks: Pick<Marks, 'bytes' | 'folder' | 'members'>;
  isDatabase: boolean;
  advice: string;
  directory?: CopiedDirectory;
  /** True if its folder also has the marks of a format that can be opened. */
  isLookAlike?: boolean;
  /** True if it may not be a backup at all, so it only causes a warning. */
  isDoubtful?: boolean;
  /**
   * For a directory that is usually part of another format. It only counts if it is outside any other backup and this
   * returns true.
   */
  isLoosePiece?(marks: readonly string[]): boolean;
  /**
   * Returns a fault that is evident from the directory's file names alone.
   * @param marks The files that match `marks.folder`.
   */
  findFault?(at: string, marks: readonly string[], place: BackupLocation): Promise<FoundFault | null>;
}

/** @param how The maker's commands that turn the backup into a folder. */
export const ofOtherTool = (title: string, marks: UnopenedKind['marks'], how: string): UnopenedKind => ({
  title,
  marks,
  isDatabase: false,
  advice: `This backup format is not supported (${title}). Restore it to a folder, then use that folder as the backup. ${how}`,
});

/** Its keys and its index are named as restic's are. */
export const BORG_2: UnopenedKind = {
  ...ofOtherTool(
    'Borg 2 repository',
    { folder: /\/(?:archives|packs\/[\da-f]{2})\/[\da-f]{64}$/u },
    'Run there, with Borg 2: borg --repo REPOSITORY extract ARCHIVE',
  ),
  isLookAlike: true,
};
