/** File system helpers that Node does not provide as a single call. */
import {
  closeSync,
  readSync,
  constants,
  openSync,
  readFileSync,
  readdirSync,
  statSync,
  statfsSync,
  lstatSync,
} from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { attempt } from '../platform/attempt.ts';

/**
 * Larger reads need fewer system calls, and smaller ones fit in the CPU cache. Benchmarks were best between 256 KiB and
 * 1 MiB.
 */
const CHUNK_BYTES = 512 * 1024;

/** Closes the file after `work` returns or throws. `work` must be synchronous. */
export function withFile<T>(file: number, work: (file: number) => T): T {
  try {
    return work(file);
  } finally {
    closeSync(file);
  }
}

/** Returns fewer than `length` bytes only at the end of the file. */
export function readAt(file: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  let done = 0;
  while (done < length) {
    const read = readSync(file, bytes, done, length - done, position + done);
    if (read === 0) break;
    done += read;
  }
  return bytes.subarray(0, done);
}

/** Reads the entire file in chunks. The buffer is reused, so each chunk overwrites the previous one. */
export function* readChunks(path: string, flags = constants.O_RDONLY): Generator<Buffer> {
  const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  const file = openSync(path, flags);
  try {
    for (let read = readSync(file, buffer); read > 0; read = readSync(file, buffer)) yield buffer.subarray(0, read);
  } finally {
    closeSync(file);
  }
}

/** Returns null if the file is missing or unreadable. */
export function tryReadText(path: string): string | null {
  return attempt(() => readFileSync(path, 'utf8'));
}

/** Returns an empty list if the folder is missing or unreadable. */
export function namesInFolder(folder: string): string[] {
  return attempt(() => readdirSync(folder)) ?? [];
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Returns the free space on the file system of `path`, excluding blocks reserved for root. */
export function freeBytes(path: string): number {
  const { bavail, bsize } = statfsSync(path);
  return bavail * bsize;
}

export interface FoundFile {
  path: string;
  size: number;
  mtimeMs: number;
}

/**
 * Lists regular files recursively without following symlinks. Node's recursive listing follows them and stats every
 * file to do so.
 */
export function* walkFiles(folder: string): Generator<FoundFile> {
  const folders = [resolve(folder)];
  for (const parent of folders) {
    const prefix = join(parent, sep);
    for (const entry of readdirSync(parent, { withFileTypes: true })) {
      const path = prefix + entry.name;
      if (entry.isDirectory()) folders.push(path);
      if (!entry.isFile()) continue;
      const { size, mtimeMs } = lstatSync(path);
      yield { path, size, mtimeMs };
    }
  }
}

export const listFiles = (folder: string): FoundFile[] => [...walkFiles(folder)];

/** Returns the latest mtime. Spreading into `Math.max` would exceed the argument limit for a large folder. */
export function latestTime(files: readonly FoundFile[]): number {
  return files.reduce((newest, { mtimeMs }) => Math.max(newest, mtimeMs), -Infinity);
}
