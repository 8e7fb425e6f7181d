/** What a command of a job can see. Each file that is read through it is stored in the snapshot. */
export interface JobShell {
  variables: ReadonlyMap<string, string>;
  /** Returns null unless it is a readable text file. The path may be relative, or start with "~". */
  read(path: string): Promise<string | null>;
  /** Returns the paths of the files directly in a folder, or the absolute path of a file. */
  list(path: string): Promise<string[]>;
}
