/** Backups that are still being written, by the names that programs and scripts give them until they are whole. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout } from 'node:timers/promises';

/** wiki.sql.gz.part, .filepart (WinSCP), .crdownload (browsers), .tmp.4711, wiki.in-progress.sql.gz, wiki.sql.gz~ */
const NAMES =
  /(?:\.(?:part|filepart|partial|(?:tmp|temp)(?:[._-]?\d+)?|crdownload|download|uploading|writing)|_\.gstmp|~)$|[._-](?:in[._-]?progress|incomplete|unfinished)(?:\.|$)/iu;
/** rsync's `.wiki.sql.gz.1a2B3c`, which some mounts show without its first dot. */
const OF_RSYNC = /^\.?.+\.[a-z0-9]+\.(?=[A-Za-z0-9]{6}$)(?=.*[A-Z])(?=.*[a-z0-9])[A-Za-z0-9]{6}$/u;

export function hasUnfinishedName(path: string): boolean {
  const name = basename(path);
  return NAMES.test(name) || OF_RSYNC.test(name);
}

/** So long after its last write, a writer of a dump that goes on has written again. */
const QUIET_MS = 10_000;

/** @param before size and time when it was found @returns whether somebody writes to it now */
export function isBeingWritten(path: string, before: { size: number; mtimeMs: number }, now: number): boolean {
  const state = statSync(path, { throwIfNoEntry: false });
  return (
    state !== undefined &&
    state.isFile() &&
    (state.size !== before.size || state.mtimeMs !== before.mtimeMs || now - state.mtimeMs < QUIET_MS)
  );
}

/** A writer that is busy writes again within this time. */
const BUSY_MS = 1000;

/** Waits only for a file that was written to within the last second. @param before size and time when it was found */
export async function isGrowing(path: string, before: { size: number; mtimeMs: number }): Promise<boolean> {
  const quietMs = Date.now() - before.mtimeMs;
  if (Math.abs(quietMs) > QUIET_MS) return false;
  await setTimeout(Math.min(BUSY_MS, Math.max(0, BUSY_MS - quietMs)));
  return (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > before.size;
}
