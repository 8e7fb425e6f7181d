/** Checks an age against a limit, allowing for clock skew. */
import { durationSeconds, addPeriod } from '../../../contract/scalars.ts';
import { formatDuration, iso } from '../../../contract/wording.ts';
import { fail, unknown, type CheckVerdict } from './outcome.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

/** Tolerance for timestamps in the future, to allow for coarse resolution and clock drift. */
const AHEAD_S = 120;

export type AgeJudgement = { ok: true } | { ok: false; reason: 'too-old' | 'from-the-future'; summary: string };

/** Returns the whole seconds since `mtimeMs`. The result is negative for a future time. */
export function ageSeconds(mtimeMs: number, nowMs: number): number {
  // File timestamps are finer than the clock, so a new file can be slightly ahead. Return 0 for it, not -1 or -0.
  return Math.trunc((nowMs - mtimeMs) / 1000) + 0;
}

/** @param limit a duration or calendar period (inclusive) */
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
    summary: `${what} is ${formatDuration(age)} old; the limit is ${formatPeriod(limit)}.`,
  };
}

export function formatPeriod(period: string): string {
  const calendar = /^(\d+)(mo|y)$/u.exec(period);
  if (calendar === null) return formatDuration(durationSeconds(period));
  return `${calendar[1] ?? ''} ${calendar[2] === 'y' ? 'y' : 'months'}`;
}

/** A future date may be caused by this laptop's clock, so the outcome is unknown rather than a failure. */
export function ageFault({ reason, summary }: AgeJudgement & { ok: false }, evidence: BackupFacts): CheckVerdict {
  return reason === 'too-old' ? fail(summary, evidence) : unknown('clock', summary, evidence);
}

/** A result can be recorded hours after the read, so the age alone does not date a backup. */
export function timeFacts(madeMs: number, nowMs: number): { made_at: string; age_s: number } {
  return { made_at: iso(madeMs), age_s: ageSeconds(madeMs, nowMs) };
}
