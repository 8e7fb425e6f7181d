/** How old something is, and how far the clocks can be trusted in saying so. */
import { durationSeconds, addPeriod } from '../../../contract/scalars.ts';
import { formatDuration } from '../../../contract/wording.ts';
import { fail, unknown, type Verdict } from './outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

/** A file may be this much ahead of the clock, for coarse timestamps and small drifts. */
const AHEAD_S = 120;

export type AgeJudgement = { ok: true } | { ok: false; reason: 'too-old' | 'from-the-future'; summary: string };

/** Whole seconds since `mtimeMs`; negative when it lies in the future. */
export function ageSeconds(mtimeMs: number, nowMs: number): number {
  // A file's time is finer than the clock, so one that was just written can be a little ahead: that is 0, not -1 or -0.
  return Math.trunc((nowMs - mtimeMs) / 1000) + 0;
}

/** @param limit a duration or a period of the calendar; the limit itself is still young enough */
export function judgeAge(what: string, mtimeMs: number, nowMs: number, limit: string | undefined): AgeJudgement {
  if (limit === undefined) return { ok: true };
  const age = ageSeconds(mtimeMs, nowMs);
  if (age < -AHEAD_S)
    return {
      ok: false,
      reason: 'from-the-future',
      summary: `${what} is dated ${formatDuration(-age)} in the future. Either that date or this laptop's clock is wrong.`,
    };
  if (addPeriod(new Date(mtimeMs), limit).getTime() >= nowMs) return { ok: true };
  return {
    ok: false,
    reason: 'too-old',
    summary: `${what} is ${formatDuration(age)} old; at most ${formatPeriod(limit)} is allowed.`,
  };
}

export function formatPeriod(period: string): string {
  const calendar = /^(\d+)(mo|y)$/u.exec(period);
  if (calendar === null) return formatDuration(durationSeconds(period));
  return `${calendar[1] ?? ''} ${calendar[2] === 'y' ? 'y' : 'months'}`;
}

/** A date in the future may be the fault of this laptop's clock, so it is no failure. */
export function ageFault({ reason, summary }: AgeJudgement & { ok: false }, evidence: BackupFacts): Verdict {
  return reason === 'too-old' ? fail(summary, evidence) : unknown('clock', summary, evidence);
}
