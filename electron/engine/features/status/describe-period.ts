/** Names a period in words, such as `3 months`. */
import { durationSeconds } from '../../../contract/scalars.ts';
import { formatDuration, pluralize } from '../../../contract/wording.ts';

const NAMES: Readonly<Record<string, string>> = { d: 'day', mo: 'month', y: 'year' };

export function describePeriod(period: string): string {
  const [, count, unit = ''] = /^(\d+)(d|mo|y)$/u.exec(period) ?? [];
  const name = NAMES[unit];
  return name === undefined ? formatDuration(durationSeconds(period)) : pluralize(Number(count), name, `${name}s`);
}
