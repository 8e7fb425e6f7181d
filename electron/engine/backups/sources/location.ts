/** Abstracts a local or remote backup location: lists the files at an address and reads their first bytes. */
export interface ListedFile {
  /** Full path or URL, with forward slashes. */
  at: string;
  size: number;
  mtimeMs: number;
  /** Set for a directory that is included because its files could not be listed. */
  closed?: 'unreadable' | 'too-deep';
}

/** How a runbook check interprets its address: symlinks count as files, and an object store address is a key prefix. */
export interface CheckScope {
  /** Number of directory levels to list. */
  depth: number;
}

export interface BackupLocation {
  isLocal: boolean;
  /** True for an object store, which has keys instead of directories. */
  isStore?: boolean;
  /** Set if the address is a repository that only this program can read. It has no files to list. */
  program?: 'restic' | 'borg';
  list(at: string, scope?: CheckScope): Promise<ListedFile[]>;
  /** Like `list` without a scope, but at any depth. Only implemented where that listing can be `too-deep`. */
  listAllLevels?(at: string): Promise<ListedFile[]>;
  /** Returns the paths of a file's siblings. */
  neighbours(at: string): Promise<string[]>;
  /** Returns the dangling symlinks in a directory. Only implemented for file systems. */
  danglingLinks?(folder: string): { name: string; target: string }[];
  /** Copies at least the first `bytes` bytes to a private file. */
  copyBeginning(at: string, bytes: number, to: string): Promise<void>;
}

/** Deep enough for YEAR/MONTH/DAY/DATABASE/FILE. */
export const DEEPEST = 5;
/** No path can have this many levels of real names. */
export const ANY_DEPTH = 1000;
export const NO_BACKUPS =
  /^(?:\..*|@eaDir|#recycle|#snapshot|lost\+found|\$RECYCLE\.BIN|System Volume Information|node_modules)$/u;
