/** Shared by all formats with a WAL archive: runs recovery and finds the last commit. */
import { ageSeconds, judgeAge } from '../../core/age.ts';
import { faultCorrupt, prefixFault } from '../../core/fault.ts';
import { levelVerified } from '../../core/ladder.ts';
import { exactTiming, type ReadTask } from '../../core/reading.ts';
import { RestoreFailed } from '../../core/restored.ts';
import type { StartedDataFiles } from './start-data-files.ts';

interface Recovery {
  by: string;
  size: number;
  /**
   * Backup tools expire the WAL between older backups, so only the latest backup must replay to the end of the archive.
   */
  isNewest: boolean;
  start(): Promise<StartedDataFiles>;
}

/** Returns the time of the last replayed commit, or -Infinity if there was none. */
export async function replayArchive(task: ReadTask, recovery: Recovery): Promise<number> {
  const { context, reading } = task;
  const began = context.clock.uptime();
  reading.begin('restored');
  let restored: StartedDataFiles;
  try {
    restored = await recovery.start();
  } catch (thrown) {
    if (!(thrown instanceof RestoreFailed)) throw thrown;
    reading.fail('restored', recovery.by, prefixFault('the restore failed', thrown));
    return -Infinity;
  }
  try {
    const { detail, warning, earlyEnd, lastCommitMs, isIsolated } = restored;
    if (isIsolated !== undefined) reading.note({ server_isolated: isIsolated });
    if (earlyEnd !== null && recovery.isNewest)
      reading.fail('restored', recovery.by, faultCorrupt(`${earlyEnd}. Take a new backup now`));
    else {
      reading.noteRestoreRate(began, recovery.size);
      const warnings = [warning ?? [], earlyEnd ?? []].flat();
      reading.set('restored', { ...levelVerified(recovery.by, detail), warning: warnings.join('. ') || undefined });
      await task.use({ path: null, restored });
    }
    return lastCommitMs ?? -Infinity;
  } finally {
    await restored.stop();
  }
}

interface ArchivedBackup {
  endedMs: number;
  /** End times of all backups, including this one. */
  copies: readonly number[];
  /** Null if the archive was not replayed to its end. */
  replayedMs: number | null;
  /** Searches the latest WAL segments. Returns null if they contain no commit. */
  findLastCommit(): Promise<number | null>;
}

/**
 * The RPO is measured against the last commit in the archive. File timestamps are never used, because copying resets
 * them.
 */
export async function noteRecoverableTime({ spec, context, reading }: ReadTask, backup: ArchivedBackup): Promise<void> {
  const { endedMs, copies, replayedMs } = backup;
  const now = context.clock.now();
  const limits = spec.rpo === undefined ? [] : [spec.rpo, spec.max_age ?? []].flat();
  const isTooOld = limits.some((limit) => !judgeAge('', endedMs, now, limit).ok);
  const commitMs = replayedMs ?? (isTooOld && !reading.isBroken ? await backup.findLastCommit() : null);
  const at = Math.max(endedMs, commitMs ?? -Infinity);
  reading.timing = { ...exactTiming(endedMs, copies), recoverable: { at, isFinal: commitMs !== null } };
  reading.note({ newest_s: ageSeconds(at, now) });
}
