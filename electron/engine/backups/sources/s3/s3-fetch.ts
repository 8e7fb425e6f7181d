/**
 * Streams an object to a file and resumes after dropped connections. The partial download of a cancelled or failed
 * check is kept for a day, so the next check can resume it.
 */
import { createHash } from 'node:crypto';
import { createWriteStream, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { namesInFolder } from '../../../base/files/file-access.ts';
import type { BackupContext } from '../../core/context.ts';
import { toS3Fault, isBrokenConnection, throwS3Fault } from './s3-faults.ts';
import type { ObjectHead, S3Store } from './s3-store.ts';
import { renameWithRetry } from '../../../base/files/durable-file.ts';
import { DAY_MS } from '../../../../contract/wording.ts';
import { InconclusiveError } from '../../core/outcome.ts';

const PARKED = 'fetched-in-part';
const KEEP_MS = DAY_MS;
/** Smaller partial downloads are not kept, because downloading them again is faster. */
const WORTH_KEEPING = 1024 * 1024;
/** Maximum number of consecutive attempts without progress. */
const TRIES = 4;
const FIRST_WAIT_MS = 500;
/** A stream that is idle for this long is considered dead. */
const SILENT_MS = 60_000;

export interface FetchResult {
  bytes: number;
  /** Number of bytes that an earlier check had already downloaded. */
  resumedAt: number;
  milliseconds: number;
}

/**
 * Throws InconclusiveError (`unreachable`, `denied`, `changed`, …) if the download fails.
 * @param to A path that does not exist yet.
 */
export async function fetchObject(
  store: S3Store,
  head: ObjectHead,
  to: string,
  context: BackupContext,
): Promise<FetchResult> {
  const parked = join(context.scratchDir, PARKED, nameOf(store, head));
  removeOldPartialDownloads(join(context.scratchDir, PARKED), context.clock.now());
  const resumedAt = claim(parked, to, head.size);
  const start = context.clock.uptime();
  try {
    await fetchWithResume(store, head, to, context);
  } catch (thrown) {
    park(to, parked);
    throw thrown;
  }
  return { bytes: head.size, resumedAt, milliseconds: Math.max(1, Math.round(context.clock.uptime() - start)) };
}

/** Resumes from the current offset after each dropped connection. */
async function fetchWithResume(store: S3Store, head: ObjectHead, to: string, context: BackupContext): Promise<void> {
  const what = `s3://${store.bucket}/${head.key}`;
  if (head.size === 0) return writeFileSync(to, '', { mode: 0o600 });
  for (let tries = 0, done = sizeOf(to); done < head.size;) {
    try {
      await stream(store, head, to, done, context);
      if (sizeOf(to) < head.size)
        throw new InconclusiveError(
          'unreachable',
          `${store.where} closed the connection before ${what} was fully downloaded.`,
        );
    } catch (thrown) {
      context.signal.throwIfAborted();
      const reached = sizeOf(to);
      tries = reached > done ? 1 : tries + 1;
      done = reached;
      if (toS3Fault(thrown).status === 412)
        throw new InconclusiveError('changed', `${what} was replaced during the download. Try again.`);
      if (!canRetry(thrown) || tries >= TRIES) throwS3Fault(thrown, store.where, what);
      context.progress(`waiting for ${store.where.replace(/^The/u, 'the')}`);
      await context.clock.sleep(FIRST_WAIT_MS * 2 ** tries, context.signal);
      context.signal.throwIfAborted();
      continue;
    }
    done = sizeOf(to);
  }
  if (sizeOf(to) > head.size)
    throw new InconclusiveError('not-understood', `${store.where} sent more data than the size of ${what}.`);
}

function canRetry(thrown: unknown): boolean {
  return (
    thrown instanceof IdleTimeoutError ||
    (thrown instanceof InconclusiveError && thrown.reason === 'unreachable') ||
    isBrokenConnection(thrown)
  );
}

/** Distinguishes an idle timeout from a cancelled check, which also aborts the stream. */
class IdleTimeoutError extends Error {
  readonly code = 'ETIMEDOUT';
}

async function stream(
  store: S3Store,
  head: ObjectHead,
  to: string,
  from: number,
  context: BackupContext,
): Promise<void> {
  const silent = new AbortController();
  const alarm = setTimeout(() => silent.abort(new IdleTimeoutError('the store stopped responding')), SILENT_MS);
  const signal = AbortSignal.any([context.signal, silent.signal]);
  let done = from;
  const counted = new Transform({
    transform(chunk: Buffer, _encoding, next) {
      alarm.refresh();
      done += chunk.length;
      context.progress('downloading the backup', done, head.size, 'bytes');
      next(null, chunk);
    },
  });
  try {
    const body = await store.read(head, from, signal);
    await pipeline(body, counted, createWriteStream(to, { flags: from === 0 ? 'w' : 'a', mode: 0o600 }), { signal });
  } catch (thrown) {
    if (silent.signal.aborted && !context.signal.aborted) throw new IdleTimeoutError('the store stopped responding');
    throw thrown;
  } finally {
    clearTimeout(alarm);
  }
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
export function removeOldPartialDownloads(folder: string, now: number): number {
  const old = namesInFolder(folder)
    .map((name) => join(folder, name))
    .filter((path) => now - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? now) > KEEP_MS);
  for (const path of old) rmSync(path, { force: true });
  return old.length;
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}
