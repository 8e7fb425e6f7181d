/** The one line about a backup: "PostgreSQL 16 dump, 1.2 GB, made 9 h ago; 41 older copies". */
import type { DatedCopy, RecognisedBackup } from '../../../contract/prove.ts';
import { formatAgo, formatBytes, countOf } from '../../../contract/wording.ts';
import type { BackupEngine } from '../../../contract/check.ts';
import { FORMATS, repositoryOf } from '../formats/formats.ts';

export function describeBackup(title: string, [newest, ...older]: readonly DatedCopy[], now: number): string {
  if (newest === undefined) return title;
  const others = older.length === 0 ? '' : `; ${countOf(older.length, 'older copy', 'older copies')}`;
  return `${title}, ${formatBytes(newest.size)}, made ${formatAgo(newest.made_at, now)}${others}`;
}

/** What the screens need to know of its format. */
export function traitsOf(
  engine: BackupEngine,
  cipher: RecognisedBackup['cipher'],
): Pick<RecognisedBackup, 'units' | 'is_encrypted' | 'may_hold_databases'> {
  const { content, mayHoldDatabases = false } = FORMATS[engine];
  return {
    units: content.units,
    is_encrypted: cipher !== undefined || repositoryOf(engine)?.isAlwaysEncrypted === true,
    may_hold_databases: mayHoldDatabases,
  };
}
