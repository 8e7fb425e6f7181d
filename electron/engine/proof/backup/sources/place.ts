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
  /** The links in a folder that lead nowhere. Only a file system has links. */
  danglingLinks?(folder: string): { name: string; target: string }[];
  /** At least the first `bytes`, into a private file. */
  copyBeginning(at: string, bytes: number, to: string): Promise<void>;
}
