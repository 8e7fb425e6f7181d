/**
 * Copies regular files and preserves their timestamps, but not owners or modes. Links, devices and pipes are skipped.
 */
import { mkdirSync } from 'node:fs';
import { chmod, copyFile, utimes } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { listFiles } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';

/** @param only filter on the slash-separated path relative to `from` */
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
