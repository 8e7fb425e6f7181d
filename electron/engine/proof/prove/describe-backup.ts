/** The one line about a backup: "PostgreSQL 16 dump, 1.2 GB, made 9 h ago; 41 older copies". */
import type { DatedCopy } from '../../../contract/prove.ts';
import { formatAgo, formatBytes } from '../../../contract/wording.ts';

export function describeBackup(title: string, [newest, ...older]: readonly DatedCopy[], now: number): string {
  if (newest === undefined) return title;
  const others = older.length === 0 ? '' : `; ${countOf(older.length, 'older copy', 'older copies')}`;
  return `${title}, ${formatBytes(newest.size)}, made ${formatAgo(newest.made_at, now)}${others}`;
}

/** "1,204 rows" */
export function countOf(count: number, one: string, many: string): string {
  return `${count.toLocaleString('en-US')} ${count === 1 ? one : many}`;
}
