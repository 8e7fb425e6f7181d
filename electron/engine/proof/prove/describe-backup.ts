/** The one line about a backup: "PostgreSQL 16 dump, 1.2 GB, made 9 hours ago; 41 older copies". */
import type { DatedCopy } from '../../../contract/prove.ts';
import { formatBytes, pluralize } from '../../../contract/wording.ts';

export function describeBackup(title: string, [newest, ...older]: readonly DatedCopy[], now: number): string {
  if (newest === undefined) return title;
  const others = older.length === 0 ? '' : `; ${countOf(older.length, 'older copy', 'older copies')}`;
  return `${title}, ${formatBytes(newest.size)}, made ${formatAgo(Date.parse(newest.made_at), now)}${others}`;
}

/** "1,204 rows" */
export function countOf(count: number, one: string, many: string): string {
  return `${count.toLocaleString('en-US')} ${count === 1 ? one : many}`;
}

export function formatAgo(then: number, now: number): string {
  const minutes = Math.floor((now - then) / 60_000);
  if (minutes < -5) return 'in the future (check the clocks)';
  if (minutes < 1) return 'just now';
  if (minutes < 120) return `${pluralize(minutes, 'minute', 'minutes')} ago`;
  return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} hours ago` : `${Math.floor(minutes / (24 * 60))} days ago`;
}
