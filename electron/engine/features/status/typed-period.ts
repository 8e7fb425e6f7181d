/** Parses intervals as users type them: `3 months`, `1 year`, `2 weeks`, `90 days`. */
import { durationSeconds } from '../../../contract/scalars.ts';
import { parseTypedDuration } from '../../../contract/typed-duration.ts';
import { DAY_S, formatDuration, pluralize } from '../../../contract/wording.ts';

/**
 * Returns the period in runbook format, or null if it is invalid. Periods under a day are rejected, because `3m` means
 * minutes but is probably meant as months.
 */
export function parseTypedPeriod(text: string): string | null {
  const plain = text
    .toLowerCase()
    .trim()
    .replace(/^every /u, '');
  const [, count = '1', unit] = /^(?:([1-9]\d{0,2}) ?)?(mo|months?|y|years?)$/u.exec(plain) ?? [];
  if (unit !== undefined) return `${count}${unit.startsWith('y') ? 'y' : 'mo'}`;
  const duration = parseTypedDuration(/^\d/u.test(plain) ? plain : `1 ${plain}`);
  return duration !== null && durationSeconds(duration) >= DAY_S ? duration : null;
}

const NAMES: Readonly<Record<string, string>> = { d: 'day', mo: 'month', y: 'year' };

export function describePeriod(period: string): string {
  const [, count, unit = ''] = /^(\d+)(d|mo|y)$/u.exec(period) ?? [];
  const name = NAMES[unit];
  return name === undefined ? formatDuration(durationSeconds(period)) : pluralize(Number(count), name, `${name}s`);
}
