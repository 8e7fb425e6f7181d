/** Checks the age of a verified backup against `rpo`, `max_age`, `schedule` and `keeps`. */
import { isVerified } from '../../../contract/nightly.ts';
import { formatDuration, formatUtcDateTime } from '../../../contract/wording.ts';
import { ageSeconds, formatPeriod, judgeAge } from '../../backups/core/age.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { unknown, type CheckVerdict, warn } from '../../backups/core/outcome.ts';
import type { BackupTiming } from '../../backups/core/reading.ts';
import { judgeBackupSchedule } from '../../backups/core/schedule.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { addWarnings, warnOfTest } from '../../../contract/backup-facts.ts';

export interface AgeDemands extends Pick<BackupSpec, 'rpo' | 'wal_rpo' | 'max_age' | 'schedule' | 'keeps'> {
  now: number;
  /** Incident start time. No data is written after that, so the RPO is measured back from it. */
  outageMs?: number | undefined;
}

/** The evidence retains the verified levels, even if the backup is too old. */
export function withAge(
  verdict: CheckVerdict,
  label: string,
  timing: BackupTiming | null,
  demands: AgeDemands,
): CheckVerdict {
  if (timing === null || !isVerified(verdict.outcome)) return verdict;
  const { rpo, max_age: maxAge, schedule, now } = demands;
  const source =
    timing.by === undefined
      ? ''
      : ` It was created at ${formatUtcDateTime(new Date(timing.at).toISOString())}, according to ${timing.by}.`;
  const tooOld = findTooOld(verdict, label, timing, demands);
  if (tooOld !== null)
    return tooOld.evidence.reason === 'time-zone' ? tooOld : { ...tooOld, summary: `${tooOld.summary}${source}` };
  const copies = judgeBackupSchedule(demands, timing.copies, now);
  const evidence = { ...verdict.evidence, ...copies.evidence };
  const isShown = timing.isOtherThanFile === true && (rpo ?? maxAge ?? schedule) !== undefined;
  const summary = [`${verdict.summary}${isShown ? source : ''}`, ...copies.warnings].join(' ');
  return copies.warnings.length === 0
    ? { ...verdict, summary, evidence }
    : warn(summary, addWarnings(evidence, copies.warnings.map(warnOfTest)));
}

/** With an RPO and a WAL archive, the age is measured from the end of the archive, not from the base backup. */
export function findTooOld(
  { evidence }: CheckVerdict,
  label: string,
  timing: BackupTiming,
  demands: AgeDemands,
): CheckVerdict | null {
  const { rpo, max_age: maxAge, now, outageMs = now } = demands;
  const { recoverable } = timing;
  const limits = [
    { limit: rpo ?? (recoverable && demands.wal_rpo), wal: recoverable, since: outageMs },
    { limit: maxAge, wal: rpo === undefined ? undefined : recoverable, since: now },
  ];
  for (const { limit, wal, since } of limits) {
    if (limit === undefined) continue;
    const [at, atLatest] = wal === undefined ? [timing.at, timing.atLatest] : [wal.at, wal.at];
    const subject = wal === undefined || wal.at === timing.at ? label : `${label}, including its WAL archive,`;
    const until = Math.min(now, Math.max(since, atLatest));
    const age = judgeAge(subject, at, until, limit);
    if (age.ok) continue;
    if (age.reason === 'from-the-future') return unknown('clock', age.summary, evidence);
    if (wal?.isFinal === false)
      return unknown(
        'last-commit',
        `${label} is older than \`rpo\` allows, and the latest segments of its WAL archive contain no commit. Use the verification level "restored" to replay all segments.`,
        evidence,
      );
    if (judgeAge(subject, atLatest, until, limit).ok)
      return unknown('time-zone', describeMissingZone(label, timing, until, limit), evidence);
    const moment = until < now ? ' The age is measured at incident start.' : '';
    const advice =
      wal === undefined ? '' : ' WAL archiving has stopped, or the database is idle. Check pg_stat_archiver.';
    return backupFailed('too-old', `${age.summary}${moment}${advice}`, evidence);
  }
  return null;
}

function describeMissingZone(label: string, timing: BackupTiming, now: number, limit: string): string {
  const [least, most] = [timing.atLatest, timing.at].map((time) => formatDuration(ageSeconds(time, now)));
  return `${label} may be too old: it is between ${least} and ${most} old, because the time in ${timing.by ?? 'the backup'} has no time zone. The limit is ${formatPeriod(limit)}. Preserve timestamps when copying backups (cp -p, rsync -t), then try again.`;
}
