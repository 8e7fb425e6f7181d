/** The private folder that receives a backup's files, under the paths that they have in the backup. */
import type { FileOwner } from '../core/restored-files.ts';
import { parentOf } from '../streamed/entry-tree.ts';
import type { ListedPath } from './file-listing.ts';

export interface PlannedPath {
  listed: ListedPath;
  owner: FileOwner;
}

/** What the staging folder must hold in the end. */
export type FilePlan = ReadonlyMap<string, PlannedPath>;

/** A folder, a symlink, or a further name of the file `source`. */
export interface StructureEntry extends PlannedPath {
  path: string;
  source?: string | undefined;
}

type Pending<T = void> = Promise<T> | T;

export interface FileOutput {
  /** The offsets ascend, and any gap is a hole. */
  write(chunk: Buffer, at: number): Pending;
  end(): Pending;
}

/** It has no links until `addStructure`, so no earlier write can leave it. */
export interface StagingFolder {
  readonly tree: StagedTree;
  /** Only the first call has an effect. It enters in `tree` what an earlier attempt has left. */
  open(): Pending;
  /** Creates missing parents, and replaces an existing file. */
  create(path: string, file: PlannedPath): Pending<FileOutput>;
  /** Waits until all files are written. One whose content turns out to differ becomes unknown in `tree`. */
  flush(): Pending;
  remove(paths: readonly string[]): Pending;
  setOwners(owners: ReadonlyMap<string, FileOwner>): Pending;
  /** @param entries In depth-first order. */
  addStructure(entries: readonly StructureEntry[]): Pending;
  /** Abandons any unfinished write. Never throws. */
  close(): Pending;
}

/** What a staging folder holds. */
export class StagedTree {
  /** Null stands for a file with unknown content. */
  readonly files = new Map<string, PlannedPath | null>();
  readonly folders = new Set(['']);

  /** An archive can have a file and a folder of the same name. */
  canTake(path: string): boolean {
    for (let at = parentOf(path); !this.folders.has(at); at = parentOf(at)) if (this.files.has(at)) return false;
    return !this.folders.has(path);
  }

  add(path: string, file: PlannedPath | null): void {
    this.files.set(path, file);
    for (let at = parentOf(path); !this.folders.has(at); at = parentOf(at)) this.folders.add(at);
  }
}
