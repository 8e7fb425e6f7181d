/** Access to restored files. Always use this interface, because the files are not necessarily all on disk. */
import { lstatSync, openSync, readdirSync, readlinkSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { readAt, walkFiles, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { FileSample, type SampledFile } from './file-sample.ts';
import type { FileScan } from './file-scan.ts';
import type { FileAttributes } from './file-attributes.ts';
import type { StoredFacts } from './backup-stream.ts';
import type { FoundFault } from './fault.ts';
import { concatenate, FILE_PACKING, type FileList, type Named, type RestoredFile, sortByName } from './file-list.ts';
import type { ReadonlyList } from './packed-list.ts';

export type { RestoredFile };

export const HEAD_BYTES = 1024;

export interface FileOwner {
  uid: number;
  gid: number;
  mode: number;
  attributes?: FileAttributes | undefined;
}

/** Owners by path for every file, link and folder. The top-level folder has the empty path. */
export interface FileOwners extends ReadonlyMap<string, FileOwner> {
  /** True if the backup may have extended attributes or ACLs that this laptop could not read. */
  hasUnreadAttributes?: boolean;
}

/** What a real restore creates besides regular files. */
export interface Outline {
  /** Maps each folder to its mtime. The top-level folder has the empty path. */
  folders: ReadonlyMap<string, number>;
  links: readonly string[];
}

export interface LargePart {
  /** Path of a file with its first bytes. */
  beginning: string;
  stored: StoredFacts & { read(reader: { signal: AbortSignal }): AsyncIterable<Buffer> };
}

/** What a streamed backup offers without another pass. */
export interface StreamedAccess {
  isRestore: boolean;
  isOnDisk(name: string): boolean;
  /** Whether an optional check may ask for these files with `onDisk`, which can take another pass. */
  canFetch(names: readonly string[]): boolean;
  /** Returns a dump or archive that was too large to keep. */
  largePart(name: string): LargePart | undefined;
  /** The results for the compressed files that were checked on the way. */
  decompressed: ReadonlyMap<string, FileScan | FoundFault>;
  diskBytes(): number;
  /** Removes the files that no check has opened or is expected to. */
  trim(): void;
}

/** Returns false if a restore would have to read the backup again for this file. */
export const isAvailable = ({ streamed }: RestoredFiles, name: string): boolean =>
  streamed?.isRestore !== true || streamed.isOnDisk(name);

export interface RestoredFiles {
  /** Absent if the files were extracted by the format's program. */
  readonly streamed?: StreamedAccess;
  /** Returns the owners recorded in the backup, regardless of who ran the restore. May read the backup again. */
  owners?(): Promise<FileOwners>;
  /** Regular files, sorted by name. Links, devices and pipes are excluded. There can be millions. */
  readonly list: FileList;
  /** The other regular files of the backup, if only some were extracted. They have no content or time. */
  readonly omitted?: FileList | undefined;
  /** The paths that were not restored, because only root can create them. */
  readonly needsRoot?: readonly string[];
  /** Maps each symlink to its target. */
  links(): ReadonlyMap<string, string>;
  /** Includes empty folders if the backup records them. */
  folders(): Iterable<string>;
  outline(): Outline;
  /** The digests that were computed during streaming, by file name. */
  readonly digests?: ReadonlyMap<string, string>;
  /** Returns the first bytes of a file, or null if they are not available. */
  head(name: string): Buffer | null;
  /** Returns the first bytes of a sample of files from each file type. */
  sample(): SampledFile[];
  /** Results of the checks that ran during streaming, by file name. Absent if the files are on disk. */
  readonly scanned?: ReadonlyMap<string, FileScan>;
  /**
   * Ensures that these files are on disk.
   * @returns the folder that their names are relative to, which is the same for every call
   */
  onDisk(names: readonly string[]): Promise<string>;
}

const wholeBackups = new WeakMap<RestoredFiles, FileList>();

/** Includes the files that were not extracted. Sorted by name. */
export function listWholeBackup(files: RestoredFiles): FileList {
  if (files.omitted === undefined) return files.list;
  const whole = wholeBackups.get(files) ?? sortByName(concatenate(files.list, files.omitted), FILE_PACKING);
  wholeBackups.set(files, whole);
  return whole;
}

export const readHead = (path: string): Buffer | null =>
  attempt(() => withFile(openSync(path, 'r'), (file) => readAt(file, 0, HEAD_BYTES)));

export function filesInFolder(folder: string): RestoredFiles {
  const found = walkFiles(folder).map(({ path, size, mtimeMs }) => ({
    name: relative(folder, path).split(sep).join('/'),
    size,
    mtimeMs,
  }));
  const list = sortByName(found, FILE_PACKING);
  const head = (name: string): Buffer | null => readHead(join(folder, name));
  return {
    list,
    head,
    links: () => linksBelow(folder, ''),
    folders: () => foldersBelow(folder, ''),
    outline: () => outlineOnDisk(folder),
    sample() {
      const sample = new FileSample<string>();
      for (const { name, size } of list) sample.offer(name, size)?.push(name);
      return sample.items().flatMap((name) => {
        const bytes = head(name);
        return bytes === null ? [] : [{ name, head: bytes }];
      });
    },
    onDisk: async () => folder,
  };
}

export function outlineOnDisk(top: string): Outline {
  const folders = new Map<string, number>();
  for (const name of ['', ...foldersBelow(top, '')])
    folders.set(name, attempt(() => lstatSync(join(top, name)).mtimeMs) ?? 0);
  return { folders, links: [...linksBelow(top, '').keys()] };
}

function linksBelow(root: string, folder: string, found = new Map<string, string>()): Map<string, string> {
  for (const entry of attempt(() => readdirSync(join(root, folder), { withFileTypes: true })) ?? []) {
    const name = `${folder}${entry.name}`;
    if (entry.isDirectory()) linksBelow(root, `${name}/`, found);
    if (entry.isSymbolicLink()) found.set(name, attempt(() => readlinkSync(join(root, name))) ?? '');
  }
  return found;
}

function* foldersBelow(root: string, folder: string): Generator<string> {
  for (const entry of attempt(() => readdirSync(join(root, folder), { withFileTypes: true })) ?? []) {
    if (!entry.isDirectory()) continue;
    yield `${folder}${entry.name}`;
    yield* foldersBelow(root, `${folder}${entry.name}/`);
  }
}

/**
 * @param sorted files sorted by name
 * @returns the common folder with a trailing slash, or an empty string
 */
export function commonFolder(sorted: ReadonlyList<Named>): string {
  const first = sorted.at(0)?.name ?? '';
  const last = sorted.at(-1)?.name ?? '';
  let length = 0;
  while (length < first.length && first[length] === last[length]) length += 1;
  return first.slice(0, length).replace(/[^/]*$/u, '');
}
