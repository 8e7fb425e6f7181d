/** The period that a summary or an audit pack covers. */
import { EngineError } from '../../../contract/errors.ts';
import { requireDay } from '../../../contract/typed-time.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import type { PeriodRequest, AnnualSummary } from '../../../contract/annual-summary.ts';

export type ReportPeriod = Pick<AnnualSummary, 'from' | 'to'>;

const HINT = 'Specify either a year, such as 2026, or a start date and an end date.';
const toDay = (time: number): string => new Date(time).toISOString().slice(0, 10);

/**
 * The period is capped at today, so future days are not reported as gaps.
 * @throws EngineError `usage`
 */
export function resolvePeriod({ year, ...days }: PeriodRequest, now: number): ReportPeriod {
  if (year !== undefined && (!/^2\d{3}$/u.test(year) || (days.from ?? days.to) !== undefined))
    throw new EngineError('usage', 'The reporting period is invalid.', { hint: HINT });
  const today = toDay(now);
  const last = year === undefined ? requireDay('End date', days.to ?? today, now) : `${year}-12-31`;
  const to = last < today ? last : today;
  const start = new Date(Date.parse(to) + DAY_MS);
  start.setUTCFullYear(start.getUTCFullYear() - 1);
  const from =
    year === undefined ? requireDay('Start date', days.from ?? toDay(start.getTime()), now) : `${year}-01-01`;
  if (from > to) throw new EngineError('usage', `The start date ${from} is after the end date ${to}.`, { hint: HINT });
  return { from, to };
}

export function isInPeriod({ from, to }: ReportPeriod, instant: string): boolean {
  const day = toDay(Date.parse(instant));
  return day >= from && day <= to;
}
