/** A check must not fill the disk that holds the audit log, because a recovery may be in progress. */
import { formatBytes } from '../../../contract/wording.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { BackupContext } from './context.ts';
import { InconclusiveError } from './outcome.ts';
import { RESERVE } from '../../../contract/disk-space.ts';

export { RESERVE };
const LOOK_MS = 250;

export const hasRoom = ({ dataDir }: BackupContext, size: number): boolean => freeBytes(dataDir) >= size + RESERVE;

/**
 * Runs `work` with a signal that also aborts if the data folder's disk runs low on space.
 * @param size minimum number of bytes that the work needs
 * @throws InconclusiveError `no-space` before or during the work
 */
export async function withFreeSpace<T>(
  context: BackupContext,
  size: number,
  work: (context: BackupContext) => Promise<T>,
): Promise<T> {
  const free = freeBytes(context.dataDir);
  if (free < size + RESERVE)
    throw new InconclusiveError(
      'no-space',
      `Not enough disk space on this laptop: the restore needs at least ${formatBytes(size + RESERVE)}, but only ${formatBytes(free)} is free. Free up space and try again.`,
      { free },
    );
  const low = new AbortController();
  const watch = setInterval(() => {
    // An unplugged disk is not a full disk. In that case, let the work fail with its own error.
    if ((attempt(() => freeBytes(context.dataDir)) ?? Infinity) < RESERVE) low.abort();
  }, LOOK_MS);
  try {
    return await work({ ...context, signal: AbortSignal.any([context.signal, low.signal]) });
  } catch (thrown) {
    if (!low.signal.aborted || context.signal.aborted) throw thrown;
    throw new InconclusiveError(
      'no-space',
      "This laptop's disk is full. The restore was stopped to leave space for the audit log. Free up space and try again.",
    );
  } finally {
    clearInterval(watch);
  }
}
