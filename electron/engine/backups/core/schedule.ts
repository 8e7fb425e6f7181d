/** Checks the available backups against a check's `schedule` (frequency) and `keeps` (retention). */
import type { ProbeOf } from '../../../contract/check.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { parseSchedule } from './parse-schedule.ts';
import { DAY_S, formatDuration } from '../../../contract/wording.ts';
import { formatPeriod } from './age.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

type Keeps = NonNullable<ProbeOf<'backup'>['keeps']>;
/** Grace period for the job's own run time: a quarter of the interval, but at least ten minutes. */
const lateness = (interval: number): number => Math.max(600, interval / 4);

export interface BackupScheduleResult {
  evidence: BackupFacts;
  /** Warnings as full sentences. Empty if the schedule and retention are met or cannot be evaluated. */
  warnings: string[];
}

/**
 * @param copies creation times of the available backups in epoch milliseconds; retention is only checked with two or
 * more
 */
export function judgeBackupSchedule(
  wanted: { schedule?: string | undefined; keeps?: Keeps | undefined },
  copies: readonly number[],
  now: number,
): BackupScheduleResult {
  const warnings: string[] = [];
  const evidence: BackupFacts = {};
  const newest = copies.reduce((a, b) => Math.max(a, b), -Infinity);
  if (wanted.schedule !== undefined) {
    const read = parseSchedule(wanted.schedule);
    const interval = read.kind === 'every' ? read.seconds : null;
    evidence.schedule = wanted.schedule;
    if (read.kind === 'not-understood')
      warnings.push(
        `The backup schedule (${wanted.schedule}) could not be parsed, so Blackstart cannot tell whether the backup is overdue.`,
      );
    if (interval !== null) evidence.schedule_s = interval;
    const age = (now - newest) / 1000;
    if (interval !== null && age > interval + lateness(interval))
      warnings.push(`The backup is behind schedule (${wanted.schedule}): the latest is ${formatDuration(age)} old.`);
  }
  if (wanted.keeps !== undefined) {
    evidence.keeps = Object.entries(wanted.keeps)
      .map(([unit, count]) => `${unit} ${count}`)
      .join(', ');
    evidence.copies = copies.length;
    if (copies.length > 1) warnings.push(...judgeKeeping(wanted.keeps, copies, now));
  }
  return { evidence, warnings };
}

function judgeKeeping(keeps: Keeps, copies: readonly number[], now: number): string[] {
  if ('for' in keeps) {
    const oldest = copies.reduce((a, b) => Math.min(a, b));
    const due = addPeriod(new Date(oldest), keeps.for).getTime();
    return due > now + DAY_S * 1000
      ? [
          `Backups go back only ${formatDuration((now - oldest) / 1000)}; the expected retention is ${formatPeriod(keeps.for)}.`,
        ]
      : [];
  }
  const spans = { daily: DAY_S, weekly: 7 * DAY_S, monthly: 30 * DAY_S, yearly: 365 * DAY_S } as const;
  return (['daily', 'weekly', 'monthly', 'yearly'] as const).flatMap((name) => {
    const count = keeps[name];
    if (count === undefined) return [];
    const periods = new Set(
      copies.map((at) => Math.floor((now - at) / 1000 / spans[name])).filter((index) => index >= 0 && index < count),
    );
    return periods.size < count ? [`Only ${periods.size} of ${count} ${name} backups exist.`] : [];
  });
}
