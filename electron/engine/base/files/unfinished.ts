/** Detects backups that are still being written, by the temporary names that programs and scripts use. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout } from 'node:timers/promises';

/**
 * Matches wiki.sql.gz.part, .filepart (WinSCP), .crdownload (browsers), .tmp.4711, wiki.in-progress.sql.gz and
 * wiki.sql.gz~.
 */
const NAMES =
  /(?:\.(?:part|filepart|partial|(?:tmp|temp)(?:[._-]?\d+)?|crdownload|download|uploading|writing)|_\.gstmp|~)$|[._-](?:in[._-]?progress|incomplete|unfinished)(?:\.|$)/iu;
/** Matches rsync's temporary names, such as `.wiki.sql.gz.1a2B3c`. Some mounts drop the leading dot. */
const OF_RSYNC = /^\.?.+\.[a-z0-9]+\.(?=[A-Za-z0-9]{6}$)(?=.*[A-Z])(?=.*[a-z0-9])[A-Za-z0-9]{6}$/u;

export function hasUnfinishedName(path: string): boolean {
  const name = basename(path);
  return NAMES.test(name) || OF_RSYNC.test(name);
}

/** A dump that is still in progress is expected to write at least this often. */
const QUIET_MS = 10_000;

/**
 * Returns true if the file is currently being written.
 * @param before size and mtime when the file was found
 */
export function isBeingWritten(path: string, before: { size: number; mtimeMs: number }, now: number): boolean {
  const state = statSync(path, { throwIfNoEntry: false });
  return (
    state !== undefined &&
    state.isFile() &&
    (state.size !== before.size || state.mtimeMs !== before.mtimeMs || now - state.mtimeMs < QUIET_MS)
  );
}

/** An active writer is expected to write again within this time. */
const BUSY_MS = 1000;

/**
 * Waits only if the file was modified within the last second.
 * @param before size and mtime when the file was found
 */
export async function isGrowing(path: string, before: { size: number; mtimeMs: number }): Promise<boolean> {
  const quietMs = Date.now() - before.mtimeMs;
  if (Math.abs(quietMs) > QUIET_MS) return false;
  await setTimeout(Math.min(BUSY_MS, Math.max(0, BUSY_MS - quietMs)));
  return (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > before.size;
}
