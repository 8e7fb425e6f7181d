/** Shared by all formats with a WAL archive: runs recovery and finds how far the archive reaches. */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { iso } from '../../../../contract/wording.ts';
import { ageSeconds, judgeAge, timeFacts } from '../../../backups/core/age.ts';
import { asWarning, type Caveats, joinCaveats } from '../../../backups/core/caveats.ts';
import { faultCorrupt, prefixFault } from '../../../backups/core/fault.ts';
import { levelVerified } from '../../../backups/core/levels.ts';
import { exactTiming, type ReadTask } from '../../../backups/core/reading.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import type { RecoveryPath } from './recovery-path.ts';
import { describeRecovery, type RecoveryTarget } from './recovery-target.ts';
import type { StartedDataFiles } from './start-data-files.ts';
import type { ArchiveEnd } from './wal-reader.ts';

interface Recovery {
  by: string;
  size: number;
  /**
   * Backup tools expire the WAL between older backups, so only the latest backup must replay to the end of the archive.
   */
  isNewest: boolean;
  /** When the base backup ended. */
  endedMs: number;
  path: RecoveryPath;
  start(): Promise<StartedDataFiles>;
}

export interface Replay {
  lastCommitMs: number | null;
  /** False if recovery stopped before the end of the archive. */
  isComplete: boolean;
}

/** Returns null if the restore failed or had a target time. */
export async function replayArchive(task: ReadTask, recovery: Recovery): Promise<Replay | null> {
  const { context, reading } = task;
  const { path, endedMs } = recovery;
  const { target } = path;
  const began = context.clock.uptime();
  reading.begin('restored');
  if (path.movedTo !== undefined && recovery.isNewest) {
    reading.fail('restored', recovery.by, faultCorrupt(describeStrandedBackup(path.movedTo)));
    return null;
  }
  let restored: StartedDataFiles;
  try {
    restored = await recovery.start();
  } catch (thrown) {
    if (!(thrown instanceof RestoreFailed)) throw thrown;
    reading.fail('restored', recovery.by, prefixFault('the restore failed', thrown));
    return null;
  }
  try {
    const { detail, earlyEnd, lastCommitMs } = restored;
    reading.noteServer(restored);
    if (earlyEnd !== null && recovery.isNewest)
      reading.fail('restored', recovery.by, faultCorrupt(`${earlyEnd}. Take a new backup now`));
    else {
      reading.noteRestoreRate(began, recovery.size);
      reading.note(factsOfReplay(restored, target));
      reading.remarks.push(...describeRecovery(reading.facts), ...describePassedOver(path));
      const caveats = joinCaveats([restored, { warning: earlyEnd ?? undefined }, warnOfTimelines(path)]);
      reading.set('restored', { ...levelVerified(recovery.by, detail), ...caveats });
      // The data is counted and compared with production as of this time, not that of the base backup.
      const at = target?.at ?? Math.max(endedMs, lastCommitMs ?? -Infinity);
      const copies = reading.timing?.copies ?? [endedMs];
      reading.timing = { ...exactTiming(endedMs, copies), recoverable: { at, isFinal: true } };
      await task.use({ input: null, restored });
    }
    return target === undefined ? { lastCommitMs, isComplete: earlyEnd === null } : null;
  } finally {
    await restored.stop();
  }
}

function factsOfReplay({ lastCommitMs, stoppedAtLsn }: StartedDataFiles, target?: RecoveryTarget): BackupFacts {
  const commit = lastCommitMs === null ? {} : { last_commit_at: iso(lastCommitMs) };
  if (target === undefined) return commit;
  return {
    ...commit,
    recovered_to: iso(target.at),
    ...(stoppedAtLsn === null ? {} : { target_lsn: stoppedAtLsn }),
  };
}

const describeMove = (timeline: number): string =>
  `the WAL archive continues on timeline ${timeline}, which branched off before this backup ended`;

export const describeStrandedBackup = (timeline: number): string =>
  `${describeMove(timeline)}. Take a new backup now. To recover from an earlier backup, specify a time`;

export function warnOfTimelines({
  timeline,
  rival,
  movedTo,
}: Pick<RecoveryPath, 'timeline' | 'rival' | 'movedTo'>): Caveats {
  if (movedTo !== undefined) return asWarning(describeMove(movedTo));
  if (timeline === null || rival === undefined) return {};
  return asWarning(
    `recovery followed timeline ${timeline}, and left out the transactions on timeline ${rival}. Check that only production writes to this archive, then take a new backup`,
  );
}

function describePassedOver({ timeline, passedOver }: RecoveryPath): string[] {
  if (timeline === null || passedOver === undefined) return [];
  return [
    `PostgreSQL follows timeline ${passedOver} by default, so set recovery_target_timeline to ${timeline} in a manual restore.`,
  ];
}

interface ArchivedBackup {
  endedMs: number;
  /** End times of all backups, including this one. */
  copies: readonly number[];
  replayed: Replay | null;
  /** Reads the latest WAL segments. */
  findEnd(): Promise<ArchiveEnd>;
}

/** The RPO is measured against the latest timestamp in the archive. */
export async function noteRecoverableTime({ spec, context, reading }: ReadTask, backup: ArchivedBackup): Promise<void> {
  const { endedMs, copies, replayed } = backup;
  const now = context.clock.now();
  const limits = spec.rpo === undefined ? [spec.wal_rpo] : [spec.rpo, spec.max_age];
  const isTooOld = limits.some((limit) => !judgeAge('', endedMs, now, limit).ok);
  const end = !reading.isBroken && (replayed?.isComplete ?? isTooOld) ? await backup.findEnd() : null;
  const at = Math.max(endedMs, replayed?.lastCommitMs ?? -Infinity, end?.at ?? -Infinity);
  const isFinal = replayed !== null || end?.isFinal === true;
  reading.timing = { ...exactTiming(endedMs, copies), recoverable: { at, isFinal } };
  // The recoverable time is derived from the difference of the two ages, so both must have the same base.
  reading.note(timeFacts(endedMs, now));
  reading.note({ newest_s: ageSeconds(at, now), ...(replayed === null ? {} : { recovered_to: iso(at) }) });
}
