/** Evaluates the restore tests of a system's backups, and computes the expected data loss. No side effects. */
import { describeAlarm, findAlarm, type RansomwareAlarm } from '../../../contract/comparison.ts';
import type { PrerequisiteResult } from '../../../contract/prerequisites.ts';
import { formatAgo, formatDuration, iso } from '../../../contract/wording.ts';
import { findFailure, findRecoverablePoint, newestProvenCopy, type SystemBackup } from './backup-history.ts';

export interface BackupTests {
  lostSeconds: number | null;
  /** A sentence about the latest verified restore point. Empty if there is none. */
  latest: string;
  /** What the tests found that the check results may not show, such as the failure of a later manual test. */
  problem: (PrerequisiteResult & { code: 'failed' | 'optional-failed' | 'unverified' | 'not-restored' }) | null;
  ransomware?: RansomwareAlarm;
}

/** @param downSince The incident start, if the system is down. */
export function judgeBackupTests(
  backups: readonly SystemBackup[],
  rpoSeconds: number | null,
  downSince: number | null,
  now: number,
): BackupTests {
  const needed = backups.filter(({ isNeeded }) => isNeeded);
  const copies = needed.map(newestProvenCopy);
  const oldest = copies.length === 0 || copies.includes(null) ? null : Math.min(...copies.map((made) => made ?? 0));
  const hasLateCopy = downSince !== null && copies.some((made) => made !== null && made > downSince);
  const loss = measureLoss(needed, downSince ?? now, rpoSeconds);
  const lostSeconds = hasLateCopy ? null : loss.seconds;
  const latest =
    loss.words ?? (oldest === null ? '' : `The latest verified backup was created ${formatAgo(iso(oldest), now)}.`);
  for (const backup of backups) {
    const ransomware = findAlarm(findFailure(backup)?.evidence ?? {});
    if (ransomware === undefined) continue;
    const summary = describeAlarm(`backup “${backup.title}”`, ransomware);
    return { lostSeconds, latest, ransomware, problem: { code: 'failed', state: 'failed', summary } };
  }
  const isTooOld = (lostSeconds ?? 0) > (rpoSeconds ?? Infinity);
  return { lostSeconds, latest, problem: findProblem(backups, latest, isTooOld) };
}

/** With several backups, uses the one with the greatest data loss. */
function measureLoss(
  backups: readonly SystemBackup[],
  since: number,
  rpo_s: number | null,
): { seconds: number | null; words?: string } {
  const [worst] = backups.map(findRecoverablePoint).toSorted((a, b) => (a?.at ?? 0) - (b?.at ?? 0));
  if (worst == null) return { seconds: null };
  const until = (end: number): number => Math.max(0, Math.round((end - worst.at) / 1000));
  if (worst.testedAt === null) return { seconds: until(since) };
  const lag = until(worst.testedAt);
  // A WAL archive keeps growing between tests, so the time since the last test is not necessarily data loss.
  const isUnknown = rpo_s !== null && lag <= rpo_s && until(since) > rpo_s;
  return {
    seconds: isUnknown ? null : until(since),
    words: `The WAL archive was ${formatDuration(lag)} behind when last tested.`,
  };
}

function findProblem(backups: readonly SystemBackup[], latest: string, isTooOld: boolean): BackupTests['problem'] {
  const failed = backups.filter((backup) => findFailure(backup) !== null);
  const worst = failed.find(({ isNeeded }) => isNeeded) ?? failed[0];
  if (worst !== undefined) {
    const summary = `Backup “${worst.title}” failed its last restore test.`;
    return worst.isNeeded || failed.length === backups.length
      ? { code: 'failed', state: 'failed', summary }
      : { code: 'optional-failed', state: 'warning', summary };
  }
  const needed = backups.filter(({ isNeeded }) => isNeeded);
  if (needed.some((backup) => backup.marks.at(-1)?.isDoubted === true && newestProvenCopy(backup) === null))
    return {
      code: 'unverified',
      state: 'warning',
      summary:
        'The latest backup differs significantly from the previous one, and the changes have not been accepted. No other backup is verified.',
    };
  if (isTooOld)
    return {
      code: 'unverified',
      state: 'not-checked',
      summary: `${latest} That exceeds the RPO. A newer backup may exist, but none has been verified.`,
    };
  const unrestored = needed.find(({ at }) => !backups.some((one) => one.at === at && newestProvenCopy(one) !== null));
  return unrestored === undefined
    ? null
    : {
        code: 'not-restored',
        state: 'not-checked',
        summary: `Backup “${unrestored.title}” has not been restored in a test.`,
      };
}
