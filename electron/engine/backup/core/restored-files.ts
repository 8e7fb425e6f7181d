/** The files that came back. Whoever reads them asks here, and never assumes that all of them lie on the disk. */
import { openSync, readdirSync, readlinkSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { listFiles, readAt, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { FileSample, type SampledFile } from './file-sample.ts';
import type { FileScan } from './file-scan.ts';

export const HEAD_BYTES = 1024;

export interface RestoredFile {
  /** Relative, with slashes. */
  name: string;
  size: number;
  mtimeMs: number;
}

export interface FileOwner {
  uid: number;
  gid: number;
  mode: number;
}

/** By the name of each file, link and folder. That of the top folder is empty. */
export type FileOwners = ReadonlyMap<string, FileOwner>;

export interface RestoredFiles {
  /** As the backup records them, whoever restored it here. It may read the backup again. */
  owners?(): Promise<FileOwners>;
  /** Regular files, sorted by name; links, devices and pipes are none. */
  readonly list: readonly RestoredFile[];
  /** Symbolic links, with their targets. */
  links(): ReadonlyMap<string, string>;
  /** Those without a file are among them, if the backup records them. */
  folders(): Iterable<string>;
  /** The first bytes of a file; null where they are not at hand. */
  head(name: string): Buffer | null;
  /** The first bytes of a sample of each type of file. */
  sample(): SampledFile[];
  /** The checks that ran while the files were streamed, by file name. Absent if the files are on the disk. */
  readonly scanned?: ReadonlyMap<string, FileScan>;
  /** Makes these files lie on the disk. @returns the folder in which they have their names, the same each time */
  onDisk(names: readonly string[]): Promise<string>;
}

export const readHead = (path: string): Buffer | null =>
  attempt(() => withFile(openSync(path, 'r'), (file) => readAt(file, 0, HEAD_BYTES)));

export function filesInFolder(folder: string): RestoredFiles {
  const list = listFiles(folder)
    .map(({ path, size, mtimeMs }) => ({ name: relative(folder, path).split(sep).join('/'), size, mtimeMs }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const head = (name: string): Buffer | null => readHead(join(folder, name));
  return {
    list,
    head,
    links: () => linksBelow(folder, ''),
    folders: () => foldersBelow(folder, ''),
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

/** @param sorted by name @returns it with its final slash, or nothing */
export function commonFolder(sorted: readonly { name: string }[]): string {
  const [first, last] = [sorted[0]?.name ?? '', sorted.at(-1)?.name ?? ''];
  let length = 0;
  while (length < first.length && first[length] === last[length]) length += 1;
  return first.slice(0, length).replace(/[^/]*$/u, '');
}
