/** A staging folder on this laptop. It needs no other program, and sets no extended attributes. */
import {
  chmodSync,
  closeSync,
  fchmodSync,
  fchownSync,
  ftruncateSync,
  futimesSync,
  lchownSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  rmSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { FileOwner } from '../core/restored-files.ts';
import { fileSystemLimit, requireStorableName } from '../core/system-limits.ts';
import { foldersAround, parentOf } from '../streamed/entry-tree.ts';
import { bytesOfName } from './exact-names.ts';
import type { FileListing, ListedPath } from './file-listing.ts';
import {
  type FileOutput,
  type FilePlan,
  type PlannedPath,
  StagedTree,
  type StagingFolder,
  type StructureEntry,
} from './staging-folder.ts';

/** As a user or group id, it leaves the owner unchanged. */
export const OWN_ID = -1;

const LIMITS = new Map([
  ['EEXIST', 'two names differ only in case'],
  ['ENOTDIR', 'two names differ only in case'],
  ['ENAMETOOLONG', 'a name is too long'],
  ['EILSEQ', 'a name is not valid UTF-8'],
  ['EINVAL', 'a name or an owner is not allowed'],
  ['EPERM', 'a link, a mode or an owner is not allowed'],
  ['ENOTSUP', 'a link, a mode or an owner is not allowed'],
]);

/** Selects the wanted paths and the folders above them, except for the top folder. */
export function planLocalFolder(
  { paths }: FileListing,
  ownerOf: (listed: ListedPath) => FileOwner,
  isWanted: (path: string) => boolean = () => true,
): FilePlan {
  const above = foldersAround([[...paths.keys()].filter(isWanted)]);
  const plan = new Map<string, PlannedPath>();
  for (const [path, listed] of paths)
    if (path !== '' && listed.type !== 'special' && (above.has(path) || isWanted(path)))
      plan.set(path, { listed, owner: ownerOf(listed) });
  return plan;
}

export class LocalFolder implements StagingFolder {
  readonly tree = new StagedTree();
  readonly #top: string;
  #handle: number | null = null;

  /** @param top An empty, private folder. */
  constructor(top: string) {
    this.#top = top;
  }

  open(): void {}

  flush(): void {}

  create(path: string, file: PlannedPath): FileOutput {
    const handle = withinLimits(() => {
      if (this.tree.files.has(path)) this.remove([path]);
      this.#makeFolder(parentOf(path));
      // The exclusive flag detects names that this file system cannot tell apart.
      return openSync(this.#locate(path), 'wx', 0o600);
    });
    this.#handle = handle;
    this.tree.add(path, file);
    let length = 0;
    return {
      write: (chunk, at) => {
        for (let done = 0; done < chunk.length;) done += writeSync(handle, chunk, done, chunk.length - done, at + done);
        if (chunk.length > 0) length = at + chunk.length;
      },
      end: () => {
        if (length < file.listed.size) ftruncateSync(handle, file.listed.size);
        withinLimits(() => setFileState(handle, file));
        this.#handle = null;
        closeSync(handle);
      },
    };
  }

  remove(paths: readonly string[]): void {
    for (const path of paths) rmSync(this.#locate(path), { recursive: true, force: true });
  }

  setOwners(owners: ReadonlyMap<string, FileOwner>): void {
    for (const [path, owner] of owners) this.#setOwner(path, owner, false);
  }

  /** Every folder exists before the first symlink, so no symlink can take its name in another case. */
  addStructure(entries: readonly StructureEntry[]): void {
    withinLimits(() => {
      for (const { path, listed } of entries) if (listed.type === 'folder') this.#makeFolder(path);
      for (const { path, listed, source } of entries) {
        if (source !== undefined) linkSync(this.#locate(source), this.#locate(path));
        if (listed.type === 'symlink') symlinkSync(bytesOfName(listed.target), this.#locate(path));
      }
      for (const { path, listed, owner } of entries.filter(({ source }) => source === undefined).reverse()) {
        const time = timeOf(listed);
        if (time !== null) lutimesSync(this.#locate(path), time, time);
        this.#setOwner(path, owner, listed.type === 'symlink');
      }
    });
  }

  close(): void {
    const handle = this.#handle;
    this.#handle = null;
    if (handle !== null) attempt(() => closeSync(handle));
  }

  #setOwner(path: string, { uid, gid, mode }: FileOwner, isSymlink: boolean): void {
    if (uid !== OWN_ID) lchownSync(this.#locate(path), uid, gid);
    if (!isSymlink) chmodSync(this.#locate(path), mode);
  }

  #makeFolder(path: string): void {
    if (!this.tree.folders.has(path)) mkdirSync(this.#locate(path), { recursive: true, mode: 0o700 });
  }

  #locate(path: string): Buffer {
    return bytesOfName(join(this.#top, requireStorableName(path)));
  }
}

/** Node reads a negative number as the current time. */
function timeOf({ mtimeMs }: ListedPath): number | null {
  return Number.isNaN(new Date(mtimeMs).getTime()) ? null : Math.max(0, mtimeMs / 1000);
}

function setFileState(handle: number, { listed, owner }: PlannedPath): void {
  const time = timeOf(listed);
  if (time !== null) futimesSync(handle, time, time);
  if (owner.uid !== OWN_ID) fchownSync(handle, owner.uid, owner.gid);
  fchmodSync(handle, owner.mode);
}

/** What this file system cannot store is not a fault of the backup. */
function withinLimits<T>(write: () => T): T {
  try {
    return write();
  } catch (thrown) {
    const limit = LIMITS.get(errorCode(thrown));
    if (limit === undefined) throw thrown;
    const message = `The files could not be restored on this file system: ${limit}. Use a folder on another disk.`;
    throw fileSystemLimit(limit) ?? new InconclusiveError('unsupported', message);
  }
}
