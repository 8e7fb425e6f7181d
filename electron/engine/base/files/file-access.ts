/** Small steps with files that Node has no single call for. */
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

/** Larger reads save system calls, smaller ones stay in the processor's cache; measured best between 256 KiB and 1 MiB. */
const CHUNK_BYTES = 512 * 1024;

/** Closes the open file when `work` has returned or thrown. Not for promises. */
export function withFile<T>(file: number, work: (file: number) => T): T {
  try {
    return work(file);
  } finally {
    closeSync(file);
  }
}

/** Fewer bytes only at the end of the file. */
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

/** The whole file. Each chunk is overwritten by the next. */
export function* readChunks(path: string, flags = constants.O_RDONLY): Generator<Buffer> {
  const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  const file = openSync(path, flags);
  try {
    for (let read = readSync(file, buffer); read > 0; read = readSync(file, buffer)) yield buffer.subarray(0, read);
  } finally {
    closeSync(file);
  }
}

/** Null when it is missing or cannot be read. */
export function tryReadText(path: string): string | null {
  return attempt(() => readFileSync(path, 'utf8'));
}

/** Empty when the folder is missing or cannot be read. */
export function namesInFolder(folder: string): string[] {
  return attempt(() => readdirSync(folder)) ?? [];
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** On the disk of the path; what is reserved for root does not count. */
export function freeBytes(path: string): number {
  const { bavail, bsize } = statfsSync(path);
  return bavail * bsize;
}

export interface FoundFile {
  path: string;
  size: number;
  mtimeMs: number;
}

/** Regular files below a folder; links are not followed. Node's own recursive listing follows them, and looks every file up for that. */
export function listFiles(folder: string): FoundFile[] {
  const files: FoundFile[] = [];
  const folders = [resolve(folder)];
  for (const parent of folders) {
    const prefix = join(parent, sep);
    for (const entry of readdirSync(parent, { withFileTypes: true })) {
      const path = prefix + entry.name;
      if (entry.isDirectory()) folders.push(path);
      if (!entry.isFile()) continue;
      const { size, mtimeMs } = lstatSync(path);
      files.push({ path, size, mtimeMs });
    }
  }
  return files;
}

/** Of the file that was changed last. Not by spreading into `Math.max`: a large folder has more files than a call has arguments. */
export function newestTime(files: readonly FoundFile[]): number {
  return files.reduce((newest, { mtimeMs }) => Math.max(newest, mtimeMs), -Infinity);
}
