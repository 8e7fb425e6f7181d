/** Reads a range of a stored file, and resumes at its offset after a dropped connection. */
import type { BackupContext } from '../core/context.ts';
import { InconclusiveError } from '../core/outcome.ts';

/** Maximum number of consecutive attempts without progress. */
const TRIES = 4;
/** A restore cannot keep what it has read, so it waits about five minutes for the link. */
const TRIES_IN_RESTORE = 24;
const FIRST_WAIT_MS = 500;
const LONGEST_WAIT_MS = 15_000;

export interface ResumableRange {
  /** The file's address. */
  at: string;
  start: number;
  /** Exclusive. */
  end: number;
  /** Throws InconclusiveError `unreachable` or `server-error` if another attempt may succeed. */
  readFrom(offset: number): AsyncIterable<Buffer>;
}

/** Yields exactly the range, or throws InconclusiveError. A short answer must never look like a truncated backup. */
export async function* readResuming(range: ResumableRange, context: BackupContext): AsyncGenerator<Buffer> {
  const { at, start, end } = range;
  if (start === end) return;
  for (let offset = start, tries = 1; ; tries += 1) {
    try {
      for await (const chunk of range.readFrom(offset)) {
        offset += chunk.length;
        tries = 1;
        if (offset > end) throw new InconclusiveError('not-understood', `The server sent too much data for ${at}.`);
        yield chunk;
      }
      if (offset === end) return;
      throw new InconclusiveError('unreachable', `The server closed the connection before the end of ${at}.`);
    } catch (thrown) {
      await waitToRetry(thrown, tries, context);
    }
  }
}

/** Repeats a request with the same patience. */
export async function retry<T>(request: () => Promise<T>, context: BackupContext): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await request();
    } catch (thrown) {
      await waitToRetry(thrown, tries, context);
    }
  }
}

/** Rethrows the error if it is permanent, or if this was the last attempt. */
async function waitToRetry(thrown: unknown, tries: number, context: BackupContext): Promise<void> {
  context.signal.throwIfAborted();
  const canRetry = thrown instanceof InconclusiveError && ['unreachable', 'server-error'].includes(thrown.reason);
  if (!canRetry || tries >= (context.awaitsStore === true ? TRIES_IN_RESTORE : TRIES)) throw thrown;
  context.progress('waiting for the backup storage');
  await context.clock.sleep(Math.min(FIRST_WAIT_MS * 2 ** tries, LONGEST_WAIT_MS), context.signal);
  context.signal.throwIfAborted();
}
