/** With a WAL archive, the time of the full backup says nothing about the data loss. Pure. */
import type { BackupEngine } from '../../../contract/check.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import { iso } from '../../../contract/wording.ts';
import { isRestoredLevel } from '../../backup/core/ladder.ts';

/** A Litestream replica is not listed: it is dated by its latest segment, which is the recoverable moment. */
const WITH_WAL_ARCHIVE: readonly (BackupEngine | null | undefined)[] = ['pgbackrest', 'barman'];

export const hasWalArchive = (engine: BackupEngine | null | undefined): boolean => WITH_WAL_ARCHIVE.includes(engine);

/** @param testedAt when the evidence was recorded @returns the latest recoverable moment, or null if that is unknown or there is no WAL archive */
export function findRecoverableAt(
  { newest_s: newest, age_s: age, made_at: madeAt, level }: Evidence,
  testedAt: string,
): string | null {
  if (typeof newest !== 'number') return null;
  // If the archive was neither replayed nor searched, this is only the age of the full backup.
  const isReplayed = typeof level === 'string' && isRestoredLevel(level);
  if (!isReplayed && typeof age === 'number' && newest >= age) return null;
  // A result may be recorded long after the ages were measured.
  const measuredAt =
    typeof madeAt === 'string' && typeof age === 'number' ? Date.parse(madeAt) + age * 1000 : Date.parse(testedAt);
  return iso(measuredAt - newest * 1000);
}
