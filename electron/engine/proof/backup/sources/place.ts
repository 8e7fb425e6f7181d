/** Where backups lie, on this laptop or in an object store: the files that an address means, and their first bytes. */
export interface PlacedFile {
  /** Its whole path or address, with slashes. */
  at: string;
  size: number;
  mtimeMs: number;
}

export interface Place {
  isLocal: boolean;
  list(at: string): Promise<PlacedFile[]>;
  /** Paths of what lies beside one file. */
  neighbours(at: string): Promise<string[]>;
  /** At least the first `bytes`, into a private file. */
  copyBeginning(at: string, bytes: number, to: string): Promise<void>;
}
