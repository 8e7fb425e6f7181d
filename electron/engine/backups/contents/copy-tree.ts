/** Copies and moves files, preserving modes, timestamps and links, and also owners when running as root. */
import {
  chmodSync,
  lchownSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  type Stats,
  symlinkSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Devices and pipes are skipped.
 * @param to an empty folder
 */
export async function copyTree(from: string, to: string, signal: AbortSignal): Promise<void> {
  for (const name of readdirSync(from)) {
    signal.throwIfAborted();
    const source = join(from, name);
    const copy = join(to, name);
    const state = lstatSync(source);
    if (state.isSymbolicLink()) symlinkSync(readlinkSync(source), copy);
    else if (state.isFile()) await copyFile(source, copy);
    else if (state.isDirectory()) {
      mkdirSync(copy, { mode: 0o700 });
      await copyTree(source, copy, signal);
    } else continue;
    applyState(copy, state);
  }
}

/**
 * Moves the selected paths recursively and recreates their parent folders with the original attributes.
 * @param isWanted called with the slash-separated path relative to `from`
 * @returns the moved paths
 */
export function moveTree(from: string, to: string, isWanted: (path: string) => boolean, above = ''): string[] {
  return readdirSync(from).flatMap((name) => {
    const source = join(from, name);
    const target = join(to, name);
    const path = `${above}${name}`;
    const state = lstatSync(source);
    if (!state.isDirectory() && !isWanted(path)) return [];
    // A read-only folder cannot be moved, and entries cannot be moved into or out of it.
    if (state.isDirectory()) chmodSync(source, state.mode | 0o700);
    const moved = isWanted(path) ? [move(source, to, name, path)] : moveTree(source, target, isWanted, `${path}/`);
    if (state.isDirectory() && moved.length > 0) applyState(target, state);
    return moved;
  });
}

function move(source: string, folder: string, name: string, path: string): string {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (lstatSync(join(folder, name), { throwIfNoEntry: false }) !== undefined)
    throw new Error(`${join(folder, name)} already exists`);
  renameSync(source, join(folder, name));
  return path;
}

function applyState(path: string, state: Stats): void {
  if (process.getuid?.() === 0) lchownSync(path, state.uid, state.gid);
  if (!state.isSymbolicLink()) chmodSync(path, state.mode);
  lutimesSync(path, state.atimeMs / 1000, state.mtimeMs / 1000);
}
