/** Where backups lie, on this laptop or in an object store: the files that an address means, and their first bytes. */
export interface PlacedFile {
  /** Its whole path or address, with slashes. */
  at: string;
  size: number;
  mtimeMs: number;
  /** Of a folder that stands in the list because its files could not be listed. */
  closed?: 'unreadable' | 'too-deep';
}

/** How a runbook's check reads its address: a link is a file too, and in an object store the address is the beginning of keys. */
export interface CheckScope {
  /** Levels of folders that are listed. */
  depth: number;
}

export interface Place {
  isLocal: boolean;
  /** An object store has keys, and no folders. */
  isStore?: boolean;
  list(at: string, scope?: CheckScope): Promise<PlacedFile[]>;
  /** Paths of what lies beside one file. */
  neighbours(at: string): Promise<string[]>;
  /** The links in a folder that lead nowhere. Only a file system has links. */
  danglingLinks?(folder: string): { name: string; target: string }[];
  /** At least the first `bytes`, into a private file. */
  copyBeginning(at: string, bytes: number, to: string): Promise<void>;
}

/** Enough for YEAR/MONTH/DAY/DATABASE/FILE. */
export const DEEPEST = 5;
export const NO_BACKUPS =
  /^(?:\..*|@eaDir|#recycle|#snapshot|lost\+found|\$RECYCLE\.BIN|System Volume Information|node_modules)$/u;
