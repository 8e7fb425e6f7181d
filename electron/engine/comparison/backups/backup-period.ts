/** Determines when a backup was made. A late guess would report new data as missing, and an early one would excuse a gap. */
import { HOUR_MS } from '../../../contract/wording.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import type { BackupPeriod } from '../occasion.ts';

/** These formats record when they were started. The others record their end, if anything. */
const RECORD_START: readonly OpenedContent['engine'][] = [
  'postgres-custom',
  'postgres-plain',
  'postgres-dumpall',
  'redis',
];

/** A file time beyond this is wrong, and does not show that the job was still running. */
const LONGEST_JOB_MS = 12 * HOUR_MS;
const MINUTE_MS = 60_000;

type Content = Pick<OpenedContent, 'engine' | 'origin' | 'restored'>;

export function periodOf(content: Content): BackupPeriod {
  const { at, atLatest, source, isDay, recoverable } = content.origin.time;
  if (recoverable !== undefined) return { startedMs: recoverable.at, endedMs: recoverable.at };
  if (source === 'file') return { startedMs: null, endedMs: atLatest };
  // If the file was copied on a later day, only the start of the named day is certain.
  if (isDay === true) return { startedMs: atLatest - at > LONGEST_JOB_MS ? at : null, endedMs: atLatest };
  // A name without seconds is up to a minute too early, so the file time of a short job is more exact.
  const isShortJob = atLatest > at && atLatest - at < 2 * MINUTE_MS;
  if (source === 'name' && at % MINUTE_MS === 0 && isShortJob) return { startedMs: null, endedMs: atLatest };
  if (source === 'content' && !RECORD_START.includes(content.engine)) {
    // A much later file time is from a copy or from another time zone. The stated time is not too late in either case.
    return { startedMs: atLatest > at ? at : null, endedMs: atLatest };
  }
  return { startedMs: at, endedMs: Math.max(atLatest, lastWriteDuringJob(content, at)) };
}

/** A name or a repository's catalogue only has the start, but files were still being read after that. */
function lastWriteDuringJob({ restored }: Content, startedMs: number): number {
  let last = startedMs;
  for (const { mtimeMs } of restored?.files?.list ?? [])
    if (mtimeMs > last && mtimeMs <= startedMs + LONGEST_JOB_MS) last = mtimeMs;
  return last;
}
