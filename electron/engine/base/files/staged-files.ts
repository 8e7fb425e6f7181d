/** Replaces the files of a folder one by one from a staging folder, so its other files are preserved. */
import { existsSync, mkdirSync, rmdirSync, rmSync } from 'node:fs';
import { chmod, copyFile, mkdir, open, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncFolder, renameWithRetry } from './durable-file.ts';
import { isFile } from './file-access.ts';
import { attempt } from '../platform/attempt.ts';

interface NamedFile {
  path: string;
}

/**
 * The files are durable once this resolves. Preserves timestamps, which can indicate a backup's age, and the executable
 * bit.
 */
export async function stageFiles(
  from: string,
  { files, bytes }: { files: readonly NamedFile[]; bytes: ReadonlyMap<string, Uint8Array> },
  staging: string,
): Promise<void> {
  for (const { path } of files) {
    const source = join(from, path);
    const target = join(staging, path);
    const content = bytes.get(path);
    const { mode, atime, mtime } = await stat(source);
    await mkdir(dirname(target), { recursive: true });
    await (content === undefined ? copyFile(source, target) : writeFile(target, content));
    await chmod(target, (mode & 0o755) | 0o600);
    const handle = await open(target, 'r+');
    try {
      await handle.utimes(atime, mtime);
      await handle.sync();
    } finally {
      await handle.close();
    }
  }
  syncFolders(files, staging);
}

/** Safe to repeat after a crash, because it only moves files that are still staged. */
export function moveFiles(staging: string, files: readonly NamedFile[], folder: string): void {
  // Fsync new directories first, or a file moved into one could be lost with it.
  for (const place of foldersOf(files, folder)) mkdirSync(place, { recursive: true });
  syncFolders(files, folder);
  for (const { path } of files)
    if (existsSync(join(staging, path))) renameWithRetry(join(staging, path), join(folder, path));
  syncFolders(files, folder);
}

/** The removal must be durable, because a file that reappears after a power failure would invalidate the signature. */
export function removeFiles(files: readonly NamedFile[], folder: string): void {
  // After a crash, the new version may already have replaced a file with a folder, or the reverse.
  for (const { path } of files) if (attempt(() => isFile(join(folder, path))) === true) rmSync(join(folder, path));
  for (const place of foldersOf(files, folder)) attempt(() => rmdirSync(place)); // Only removes empty folders.
  syncFolders(files, folder);
}

function syncFolders(files: readonly NamedFile[], folder: string): void {
  for (const place of [...foldersOf(files, folder), dirname(folder)]) if (existsSync(place)) syncFolder(place);
}

/** Returns the deepest folders first. */
function foldersOf(files: readonly NamedFile[], folder: string): string[] {
  const all = files.flatMap(({ path }) =>
    path.split('/').map((_, depth, parts) => join(folder, ...parts.slice(0, depth))),
  );
  return [...new Set(all)].sort((a, b) => b.length - a.length);
}
