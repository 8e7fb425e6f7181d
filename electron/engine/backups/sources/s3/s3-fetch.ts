/**
 * Downloads an object for a format that needs random access. The partial download of a cancelled or failed
 * check is kept for a day, so the next check can resume it.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, rmSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../core/context.ts';
import { readObject } from './s3-read.ts';
import type { ObjectHead, S3Store } from './s3-store.ts';
import { renameWithRetry } from '../../../base/files/durable-file.ts';
import { DAY_MS } from '../../../../contract/wording.ts';

const PARKED = 'fetched-in-part';
const KEEP_MS = DAY_MS;
/** Smaller partial downloads are not kept, because downloading them again is faster. */
const WORTH_KEEPING = 1024 * 1024;

/**
 * Throws InconclusiveError (`unreachable`, `denied`, `changed`, …) if the download fails.
 * @param to A path that does not exist yet.
 * @returns The number of bytes that an earlier check had already downloaded.
 */
export async function fetchObject(
  store: S3Store,
  head: ObjectHead,
  to: string,
  context: BackupContext,
): Promise<number> {
  const parked = join(context.scratchDir, PARKED, nameOf(store, head));
  removeOldPartialDownloads(join(context.scratchDir, PARKED), context.clock.now());
  const resumedAt = claim(parked, to, head.size);
  async function* readRest(): AsyncGenerator<Buffer> {
    let done = resumedAt;
    for await (const chunk of readObject(store, head, context, { start: resumedAt, end: head.size })) {
      done += chunk.length;
      context.progress('downloading the backup', done, head.size, 'bytes');
      yield chunk;
    }
  }
  try {
    await writeFile(to, readRest(), { flag: 'a', mode: 0o600 });
  } catch (thrown) {
    park(to, parked);
    throw thrown;
  }
  return resumedAt;
}

/** Each version of an object gets a different file name. */
function nameOf(store: S3Store, head: ObjectHead): string {
  return createHash('sha256')
    .update(
      JSON.stringify([store.endpoint, store.bucket, head.key, head.etag, head.versionId, head.size, head.modifiedMs]),
    )
    .digest('hex');
}

/**
 * Claims a partial download and returns its size. The rename is atomic, so only one of two concurrent checks gets it.
 */
function claim(parked: string, to: string, size: number): number {
  try {
    renameWithRetry(parked, to);
  } catch {
    return 0; // There is no partial download, or another check claimed it.
  }
  if (sizeOf(to) <= size) return sizeOf(to);
  rmSync(to);
  return 0;
}

function park(from: string, parked: string): void {
  if (sizeOf(from) < WORTH_KEEPING) return rmSync(from, { force: true });
  mkdirSync(join(parked, '..'), { recursive: true, mode: 0o700 });
  renameWithRetry(from, parked);
}

/** Removes partial downloads that are older than a day, and returns their count. */
function removeOldPartialDownloads(folder: string, now: number): number {
  const old = namesInFolder(folder)
    .map((name) => join(folder, name))
    .filter((path) => now - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? now) > KEEP_MS);
  for (const path of old) rmSync(path, { force: true });
  return old.length;
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}
