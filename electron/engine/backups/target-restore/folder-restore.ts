/** The request to restore folders with the target's own program. */
import type { RepositorySource, TargetPolicy } from '../core/repository-source.ts';
import type { TargetCommands } from './target-commands.ts';

/** A folder, or one file. */
export interface BackupFolder {
  id: string;
  /** That of its step's request. */
  prefix: string;
  /** Its path in the backup, which is empty for the whole. */
  path: string;
  /** Its path on the target, ENGINE:NAME for a volume, or `.` for any file system. */
  destination: string;
  files: number;
  bytes: number;
}

export interface FolderRestore {
  source: RepositorySource;
  policy: TargetPolicy;
  commands: TargetCommands;
  own: BackupFolder;
  others: readonly BackupFolder[];
  /** The work folder must be where the steps of other folders find it. */
  isShared: boolean;
}
