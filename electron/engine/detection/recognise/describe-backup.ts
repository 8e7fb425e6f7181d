/** Formats a one-line backup summary, such as "PostgreSQL 16 dump, 1.2 GB, created 9 h ago; 41 older backups". */
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import { formatAgo, formatBytes, countOf } from '../../../contract/wording.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import { FORMATS, repositoryOf } from '../formats/registry.ts';

export function describeBackup(title: string, [newest, ...older]: readonly DatedRestorePoint[], now: number): string {
  if (newest === undefined) return title;
  const others = older.length === 0 ? '' : `; ${countOf(older.length, 'older backup', 'older backups')}`;
  return `${title}, ${formatBytes(newest.size)}, created ${formatAgo(newest.made_at, now)}${others}`;
}

/** @param isEncrypted What the listing of the repository has shown. Without one, its format decides. */
export const hasPassword = (engine: BackupFormatId | undefined, isEncrypted?: boolean): boolean =>
  repositoryOf(engine)?.isAlwaysEncrypted === true && isEncrypted !== false;

/** Returns the format properties that the UI needs. */
export function traitsOf(
  engine: BackupFormatId,
  cipher: RecognisedBackup['cipher'],
): Pick<RecognisedBackup, 'units' | 'is_encrypted' | 'may_hold_databases'> {
  const { content, mayHoldDatabases = false } = FORMATS[engine];
  return {
    units: content.units,
    is_encrypted: cipher !== undefined,
    may_hold_databases: mayHoldDatabases,
  };
}
