/** Lists a system's backups with their recent daily test results. No side effects. */
import { factsOf, findOldestPart } from '../../../contract/backup-facts.ts';
import { findSuspicion, type Suspicion } from '../../../contract/suspicion.ts';
import type { BackupHistory, NightlyRunState } from '../../../contract/system-view.ts';
import { DAY_MS, HOUR_MS, iso } from '../../../contract/wording.ts';
import type { CountedBackup } from '../../comparison/previous/counts.ts';
import { findRowsOfBackup } from '../../comparison/previous/rows-of-backup.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import type { SystemBackup } from '../../recovery/point-selection/backup-series.ts';
import {
  isFaulty,
  isRestoreTest,
  madeAtOfMark,
  type RestoreTestMark,
  SAME_TIME_MS,
  timeOfMark,
} from '../../recovery/point-selection/test-results.ts';
import { MAX_CLOCK_SKEW_MS } from '../../../contract/wrong-clock.ts';

const NIGHTS = 30;

/** Testing an older restore point must not reduce the data loss, whatever time that backup states. */
const madeAt = (mark: RestoreTestMark): number =>
  mark.listed_at == null ? madeAtOfMark(mark) : Date.parse(mark.listed_at);

const isSuspect = (mark: RestoreTestMark, suspicions: readonly Suspicion[]): boolean =>
  isRestoreTest(mark) && findSuspicion(suspicions, timeOfMark(mark)) !== undefined;

/** A test that passed on suspect data does not show that a clean backup exists, so it counts for no figure. */
export const withoutSuspect = (backup: SystemBackup, suspicions: readonly Suspicion[]): SystemBackup => ({
  ...backup,
  marks: backup.marks.filter((mark) => !isSuspect(mark, suspicions)),
});

/** A test that is dated in the future measured the backup's age with another clock setting. */
export const withoutFalseAges = (backup: SystemBackup, now: number): SystemBackup => ({
  ...backup,
  marks: backup.marks.map((mark) =>
    mark.fault === 'too-old' && Date.parse(mark.at) > now + MAX_CLOCK_SKEW_MS ? { ...mark, outcome: 'warn' } : mark,
  ),
});

/** Excludes backups that passed once but failed a later test. */
function listRecordedTests({ marks }: SystemBackup): RestoreTestMark[] {
  const last = new Map(
    marks.map((mark) => [
      `${mark.path ?? ''} ${mark.label ?? ''} ${(mark.path ?? '').endsWith(mark.snapshot ?? '') ? '' : (mark.snapshot?.slice(0, 8) ?? '')}`,
      mark,
    ]),
  );
  return [...last.values()].filter((mark) => isRestoreTest(mark) && Number.isFinite(madeAt(mark)));
}

/** Returns the creation time of the latest verified backup (Unix time in milliseconds), or null. */
export function latestVerifiedBackup(backup: SystemBackup): number | null {
  const times = listRecordedTests(backup).map(madeAt);
  return times.length === 0 ? null : Math.max(...times);
}

export interface RecoverablePoint {
  /** Unix time in milliseconds. */
  at: number;
  /** Time of the test, set only for a WAL archive. The archive may have grown since then. */
  testedAt: number | null;
  /** The nested dump or archive that the time is from, if it is much older than its backup. */
  part?: string | undefined;
}

/** Returns the point in time from which data loss is measured, or null if unknown. */
export function findRecoverablePoint(backup: SystemBackup): RecoverablePoint | null {
  const proofs = listRecordedTests(backup);
  const partTests = proofs.filter(({ evidence }) => findOldestPart(evidence) !== undefined);
  const lastPartTest = Math.max(...partTests.map(({ at }) => Date.parse(at)));
  const points = proofs.flatMap((mark): RecoverablePoint[] => {
    const part = findOldestPart(mark.evidence);
    if (part !== undefined) {
      const at = Math.min(madeAt(mark), Date.parse(part.made_at));
      return [{ at, testedAt: null, part: madeAt(mark) - at > HOUR_MS ? part.path : undefined }];
    }
    // An earlier test that only dated the archive would hide the age of the dump in it.
    if (Date.parse(mark.at) < lastPartTest) return [];
    if (factsOf(mark.evidence).newest_s !== undefined)
      return [{ at: Date.parse(mark.newest_at ?? ''), testedAt: Date.parse(mark.at) }];
    return backup.hasWalArchive ? [] : [{ at: madeAt(mark), testedAt: null }];
  });
  return points.toSorted((a, b) => a.at - b.at).at(-1) ?? null;
}

function findLatestResult({ marks }: Pick<SystemBackup, 'marks'>): RestoreTestMark | null {
  let latest: RestoreTestMark | null = null;
  for (const mark of marks) if (latest === null || supersedes(mark, latest)) latest = mark;
  return latest;
}

/** Returns the current result for the latest backup if it is a failure, otherwise null. */
export function findFailure(backup: SystemBackup): RestoreTestMark | null {
  const latest = findLatestResult(backup);
  return latest?.outcome === 'fail' ? latest : null;
}

/** Returns true if the latest tested backup is from an attack that has ended since. */
export function isFromPastAttack(backup: SystemBackup, suspicions: readonly Suspicion[]): boolean {
  const latest = findLatestResult(backup);
  return latest !== null && findSuspicion(suspicions, timeOfMark(latest))?.until != null;
}

function supersedes(mark: RestoreTestMark, earlier: RestoreTestMark): boolean {
  // A check always tests the latest backup, but a manual test may use an older one.
  if (mark.check === null && madeAt(mark) < madeAt(earlier) - SAME_TIME_MS) return false;
  // Only a test that read the files can clear a ransomware alert.
  return earlier.fault !== 'ransomware' || mark.fault === 'ransomware' || isRestoredLevel(mark.level);
}

function stateOf(mark: RestoreTestMark | undefined, suspicions: readonly Suspicion[]): NightlyRunState {
  if (mark === undefined) return 'untried';
  if (isSuspect(mark, suspicions)) return 'suspect';
  if (mark.fault === 'missing' || mark.fault === 'too-old') return 'no-copy';
  if (isFaulty(mark) || mark.isDoubted) return 'failed';
  return isRestoreTest(mark) ? 'proven' : 'untried';
}

export function toHistory(
  backup: SystemBackup,
  counted: readonly CountedBackup[],
  suspicions: readonly Suspicion[],
  now: number,
): BackupHistory {
  const { runbook, check, title, at, marks } = backup;
  const byDay = Map.groupBy(marks, (mark) => mark.at.slice(0, 10));
  const nights = Array.from({ length: NIGHTS }, (_, index) => {
    const day = iso(now - (NIGHTS - 1 - index) * DAY_MS).slice(0, 10);
    const mark = findLatestResult({ marks: byDay.get(day) ?? [] }) ?? undefined;
    return {
      day,
      state: stateOf(mark, suspicions),
      size: mark?.size ?? null,
      rows: mark === undefined ? null : findRowsOfBackup(counted, mark.evidence),
      summary: mark?.summary ?? '',
      proof: mark?.isFromKit === true ? null : (mark?.proof ?? null),
    };
  });
  return {
    runbook,
    check,
    title,
    at,
    proven_copy_at: iso(latestVerifiedBackup(withoutSuspect(backup, suspicions))),
    has_wal_archive: backup.hasWalArchive,
    nights,
  };
}
