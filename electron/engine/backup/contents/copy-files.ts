/** Copies regular files with their times. Links, devices and pipes are left out, and owners and modes are not taken over. */
import { mkdirSync } from 'node:fs';
import { chmod, copyFile, utimes } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { listFiles } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';

/** @param only on the path below `from`, with slashes */
export async function copyFiles(from: string, to: string, signal: AbortSignal, only = /./su): Promise<void> {
  for (const { path, mtimeMs } of listFiles(from)) {
    signal.throwIfAborted();
    const name = relative(from, path);
    if (!only.test(toSlashes(name))) continue;
    const copy = join(to, name);
    mkdirSync(dirname(copy), { recursive: true });
    await copyFile(path, copy);
    await chmod(copy, 0o600);
    await utimes(copy, mtimeMs / 1000, mtimeMs / 1000);
  }
}
