/** Evaluates the restore tests of a system's backups, and computes the expected data loss. No side effects. */
import { RdsEvidence } from '../../../contract/rds.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import { describeAlarm, describeLastClean, findAlarm, type RansomwareAlarm } from '../../../contract/comparison.ts';
import type { PrerequisiteResult } from '../../../contract/prerequisites.ts';
import type { ProductionComparison } from '../../../contract/production-comparison.ts';
import { formatAgo, formatDuration, formatUtcDateTime, iso, systemName } from '../../../contract/wording.ts';
import { findSuspicion, type Suspicion } from '../../../contract/suspicion.ts';
import type { SystemBackup } from '../../recovery/point-selection/backup-series.ts';
import {
  findFailure,
  findRecoverablePoint,
  isFromPastAttack,
  latestVerifiedBackup,
  withoutSuspect,
} from './backup-history.ts';
import type { SnapshotSettings } from '../../../contract/system.ts';
import { listRdsSources, providerSnapshotsOf } from '../../runbooks/system-file/cluster/provider-snapshots.ts';
import type { MissingBackup } from './missing-backups.ts';

export interface BackupTests {
  lostSeconds: number | null;
  /** A sentence about the latest verified restore point. Empty if there is none. */
  latest: string;
  /** What the tests found that the check results may not show, such as the failure of a later manual test. */
  problem:
    | (PrerequisiteResult & {
        code: 'failed' | 'optional-failed' | 'unverified' | 'not-restored' | 'suspect' | 'after-attack';
      })
    | null;
  /** The backups that are not at their location now. */
  missing?: readonly MissingBackup[];
  ransomware?: RansomwareAlarm;
  /** Why its current backups are suspect. */
  suspicion?: Suspicion;
}

/** @param downSince The incident start, if the system is down. */
export function judgeBackupTests(
  backups: readonly SystemBackup[],
  rpoSeconds: number | null,
  downSince: number | null,
  now: number,
  { system, suspicions }: { system: string; suspicions: readonly Suspicion[] } = { system: '', suspicions: [] },
): BackupTests {
  const needed = backups.filter(({ isNeeded }) => isNeeded).map((backup) => withoutSuspect(backup, suspicions));
  const copies = needed.map(latestVerifiedBackup);
  const oldest = copies.length === 0 || copies.includes(null) ? null : Math.min(...copies.map((made) => made ?? 0));
  const hasLateCopy = downSince !== null && copies.some((made) => made !== null && made > downSince);
  const loss = measureLoss(needed, downSince ?? now, rpoSeconds);
  const lostSeconds = hasLateCopy ? null : loss.seconds;
  const latest =
    loss.words ?? (oldest === null ? '' : `The latest verified backup was created ${formatAgo(iso(oldest), now)}.`);
  const suspicion = findSuspicion(suspicions, Infinity);
  const figures = { lostSeconds, latest, ...(suspicion === undefined ? {} : { suspicion }) };
  const outdated = suspicion === undefined ? backups.filter((backup) => isFromPastAttack(backup, suspicions)) : [];
  const others = backups.filter((backup) => !outdated.includes(backup));
  const alarm = findOwnAlarm(
    others,
    findSuspicion(
      suspicions.filter((one) => one.system === system),
      Infinity,
    ),
  );
  if (alarm !== null)
    return {
      ...figures,
      ransomware: alarm.ransomware,
      problem: { code: 'failed', state: 'failed', summary: alarm.summary },
    };
  const problem = findProblem(backups, latest, (lostSeconds ?? 0) > (rpoSeconds ?? Infinity));
  return {
    ...figures,
    problem: outdated.length > 0 ? judgeAfterAttack(problem, others) : withSuspicion(problem, suspicion),
  };
}

/** Measures the data loss from a database's rows, if they end before its backup was made. */
export function withOldContent(
  tests: BackupTests,
  comparison: ProductionComparison | null,
  rpoSeconds: number | null,
  downSince: number | null,
  now: number,
): BackupTests {
  const dated = (comparison?.rows ?? []).flatMap((row) =>
    row.content_at === undefined ? [] : { ...row, at: Date.parse(row.content_at) },
  );
  const [oldest] = dated.toSorted((a, b) => a.at - b.at);
  if (oldest === undefined || tests.lostSeconds === null) return tests;
  const lostSeconds = Math.round(((downSince ?? now) - oldest.at) / 1000);
  if (lostSeconds <= tests.lostSeconds) return tests;
  const latest = `${oldest.item}: the latest backup has no data after ${formatUtcDateTime(iso(oldest.at))}.`;
  const figures = { ...tests, lostSeconds, latest };
  // A difference is a finding of its own.
  if (oldest.difference !== undefined || rpoSeconds === null || lostSeconds <= rpoSeconds) return figures;
  const wasTooOldAtOnce = Date.parse(comparison?.backup_at ?? '') - oldest.at > rpoSeconds * 1000;
  const state = wasTooOldAtOnce ? 'failed' : 'not-checked';
  return {
    ...figures,
    problem: tests.problem ?? { code: 'unverified', state, summary: `${latest} That exceeds the RPO.` },
  };
}

/** The age of a verified backup says nothing about the data loss once that backup is gone. */
export function withMissingBackups(tests: BackupTests, missing: readonly MissingBackup[]): BackupTests {
  const isGone = missing.some(({ state }) => state === 'failed');
  return isGone ? { ...tests, missing, lostSeconds: null, latest: '' } : { ...tests, missing };
}

/** Point-in-time recovery moves on after the check, but a snapshot only ages. */
function lossOnRds(source: string | undefined, checks: readonly CheckResult[], now: number): number | null {
  const current = checks.filter(({ kind, expired }) => kind === 'rds' && !expired);
  const found = current
    .map(({ evidence }) => RdsEvidence.safeParse(evidence).data)
    .find((one) => one?.source === source);
  if (found === undefined) return null;
  return Math.max(0, found.lag_s ?? Math.round((now - Date.parse(found.restorable_at)) / 1000));
}

/** The age of another provider's snapshot is unknown, so the other backups do not limit the data loss. */
export function listOwnLosses(
  tested: readonly (number | null)[],
  settings: SnapshotSettings | undefined,
  checks: readonly CheckResult[],
  now: number,
): (number | null)[] {
  const sources = listRdsSources(settings);
  const managed = Object.keys(providerSnapshotsOf(settings));
  return [...tested, ...managed.map((host) => lossOnRds(sources.get(host)?.source, checks, now))];
}

function withSuspicion(problem: BackupTests['problem'], suspicion: Suspicion | undefined): BackupTests['problem'] {
  if (suspicion === undefined || problem?.code === 'failed') return problem;
  const summary = `The latest backups are suspect, because they come from the same host as ${systemName(suspicion.system)}; ${describeLastClean(suspicion)}.`;
  return { code: 'suspect', state: 'warning', summary };
}

/** @param others The backups that have been tested since the attack. */
function judgeAfterAttack(problem: BackupTests['problem'], others: readonly SystemBackup[]): BackupTests['problem'] {
  if (problem?.code === 'failed' && others.some((backup) => findFailure(backup) !== null)) return problem;
  const summary = 'The latest tested backups date from the attack. Create new backups, and test them.';
  return { code: 'after-attack', state: problem?.state === 'failed' ? 'failed' : 'warning', summary };
}

function findOwnAlarm(
  backups: readonly SystemBackup[],
  open: Suspicion | undefined,
): { ransomware: RansomwareAlarm; summary: string } | null {
  const [found] = [
    ...(open === undefined ? [] : [{ title: open.backup, alarm: open }]),
    ...backups.flatMap((backup) => {
      const alarm = findAlarm(findFailure(backup)?.evidence ?? {});
      return alarm === undefined ? [] : [{ title: backup.title, alarm }];
    }),
  ];
  if (found === undefined) return null;
  const { last_clean_at, accept_id } = found.alarm;
  return { ransomware: { last_clean_at, accept_id }, summary: describeAlarm(`backup “${found.title}”`, found.alarm) };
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
  if (worst.part !== undefined)
    return {
      seconds: until(since),
      words: `A recovery restores ${worst.part}, created ${formatUtcDateTime(iso(worst.at))}.`,
    };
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
  if (needed.some((backup) => backup.marks.at(-1)?.isDoubted === true && latestVerifiedBackup(backup) === null))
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
  const unrestored = needed.find(
    ({ at }) => !backups.some((one) => one.at === at && latestVerifiedBackup(one) !== null),
  );
  return unrestored === undefined
    ? null
    : {
        code: 'not-restored',
        state: 'not-checked',
        summary: `Backup “${unrestored.title}” has not been restored in a test.`,
      };
}
