/** How a replay has ended, wherever it ran. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { Printed } from '../../../backups/target-restore/target-commands.ts';

export const REPLAY_WAL = scriptFile(new URL('./replay-wal.sh', import.meta.url));
/** The script writes this to the server's log. */
export const CREATES_TABLESPACE = 'the WAL creates a tablespace';

export interface ReplayReport {
  /** True if it has stopped at its target. */
  hasStopped: boolean;
  /** The position of the last record. */
  reachedLsn: string | undefined;
  lastCommitMs: number | null;
  /**
   * The segment at which it has ended, if that is not past the archive's newest one. PostgreSQL ends a replay without a
   * target at the first segment that is missing or corrupt, and reports no error. It has only replayed a segment in full
   * if it then asked for a later one.
   */
  endedEarlyAt: string | null;
}

/** @param newest The segment that the replay must reach. A replay with a target has none. */
export function readReplayReport(printed: Printed, newest: string | null): ReplayReport {
  const commitMs = Date.parse(printed('Commit') ?? '');
  const requested = printed('Requested');
  const isComplete = newest === null || (requested ?? '') > newest;
  return {
    hasStopped: printed('Stopped') !== undefined,
    reachedLsn: printed('Reached'),
    lastCommitMs: Number.isNaN(commitMs) ? null : commitMs,
    endedEarlyAt: isComplete ? null : (requested ?? '(first segment)'),
  };
}
