/** Reads kit files from an untrusted disk. Links, devices and files that are not in the manifest are rejected. */
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { lstat, open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitFile } from '../../../contract/kit.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { listFilesBelow, MANIFEST_FILE, requireSafePath } from '../format/manifest.ts';
import { KIT_PATHS } from './kit-layout.ts';
import { refuseKit } from './kit-manifest.ts';

const CHUNK_BYTES = 1024 * 1024;

/** `bytes` is the running total for the whole kit. */
export type OnKitBytes = (path: string, bytes: number) => void;

export interface KitReadOptions {
  signal?: AbortSignal | undefined;
  onBytes?: OnKitBytes | undefined;
  /** Awaited for each chunk before the next is read. The buffer is then reused. */
  take?: (chunk: Uint8Array) => Promise<void>;
}

/**
 * Returns every path below the folder, except the manifest and the staging area of an update.
 * @throws EngineError `refused` for special files, and for names that are not allowed in a manifest.
 */
export function listKitPaths(folder: string): string[] {
  const paths = listFilesBelow(folder, '', 0).filter(
    (path) => path !== MANIFEST_FILE && !path.startsWith(`${KIT_PATHS.update}/`),
  );
  paths.forEach(requireSafePath);
  return paths;
}

const MAX_LISTED = 5;

export function listPaths(paths: readonly string[]): string {
  const more = paths.length > MAX_LISTED ? ` and ${paths.length - MAX_LISTED} more` : '';
  return `${paths.slice(0, MAX_LISTED).join(', ')}${more}`;
}

/** A file of the manifest that the folder does not have as it was signed. */
export interface DamagedFile {
  path: string;
  /** A full sentence. */
  why: string;
}

export const describeModified = (path: string): string => `${path} was modified after it was signed.`;
const describeMissing = (path: string): string => `${path} is missing from the kit.`;

/**
 * Returns the files that are missing or have the wrong size. It reads none.
 * @throws EngineError `refused` if a file is not in the manifest.
 */
export async function compareWithList(folder: string, files: readonly KitFile[]): Promise<DamagedFile[]> {
  const listed = new Set(files.map(({ path }) => path));
  const there = new Set(listKitPaths(folder));
  for (const path of there)
    if (!listed.has(path)) refuseKit(`${path} is not in the kit's manifest.`, 'Move it out of the kit.');
  const damaged: DamagedFile[] = [];
  for (const { path, size } of files) {
    const found = there.has(path) ? await lstat(join(folder, path)) : null;
    if (found === null) damaged.push({ path, why: describeMissing(path) });
    else if (found.size !== size)
      damaged.push({ path, why: `${path} has the wrong size: expected ${size} bytes, but found ${found.size}.` });
  }
  return damaged;
}

/**
 * Returns null if the file is the signed one.
 * @throws EngineError The errors of `readKitFile`, except for a read error.
 */
export async function findDamage(
  folder: string,
  { path, sha256 }: KitFile,
  reading: KitReadOptions,
): Promise<DamagedFile | null> {
  try {
    return (await readKitFile(folder, path, reading)).sha256 === sha256 ? null : { path, why: describeModified(path) };
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code === 'disk') return { path, why: thrown.message };
    throw thrown;
  }
}

/**
 * Reads a file in a single pass and returns its digest and metadata.
 * @throws EngineError `refused` for a symlink, a device, a hard-linked file or a file that changes during the read,
 * `disk` on a read error, or `bad` if aborted.
 */
export async function readKitFile(
  folder: string,
  path: string,
  reading: KitReadOptions,
): Promise<{ sha256: string; size: number }> {
  const handle = await openKitFile(folder, path);
  try {
    const first = await handle.stat({ bigint: true });
    if (!first.isFile()) refuseKit(`${path} is not a regular file (it is a pipe, socket or device).`, 'Remove it.');
    if (first.nlink > 1n)
      refuseKit(
        `${path} has ${first.nlink} hard links, so it could be modified through another path.`,
        'Replace it with a copy of the file.',
      );
    const read = await readToEnd(handle, path, reading);
    const last = await handle.stat({ bigint: true });
    if (last.size !== first.size || last.mtimeNs !== first.mtimeNs || read.size !== Number(first.size))
      refuseKit(
        `${path} changed while it was being read.`,
        'Make sure that no program is writing to the folder, then try again.',
      );
    return read;
  } finally {
    await handle.close();
  }
}

async function readToEnd(
  handle: FileHandle,
  path: string,
  { signal, onBytes, take }: KitReadOptions,
): Promise<{ sha256: string; size: number }> {
  const hash = createHash('sha256');
  const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  for (let size = 0; ;) {
    if (signal?.aborted === true)
      throw new EngineError('bad', 'Cancelled. No changes were made.', { hint: 'Start again when you are ready.' });
    const { bytesRead } = await handle
      .read(buffer, 0, CHUNK_BYTES, null)
      .catch((thrown: unknown) => unreadable(path, thrown));
    if (bytesRead === 0) return { sha256: hash.digest('hex'), size };
    const chunk = buffer.subarray(0, bytesRead);
    hash.update(chunk);
    await take?.(chunk);
    size += bytesRead;
    onBytes?.(path, bytesRead);
  }
}

async function openKitFile(folder: string, path: string): Promise<FileHandle> {
  try {
    return await open(join(folder, path), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch (thrown) {
    const code = errorCode(thrown);
    if (code === 'ELOOP') refuseKit(`${path} is a symbolic link.`, 'Replace the link with the file itself.');
    if (code === 'ENOENT' || code === 'ENOTDIR') refuseKit(describeMissing(path));
    return unreadable(path, thrown);
  }
}

function unreadable(path: string, cause: unknown): never {
  throw new EngineError('disk', `Cannot read ${path} from the kit: ${errorMessage(cause)}.`, {
    hint: 'Check the USB drive, or copy the kit to a different drive.',
    cause,
  });
}
