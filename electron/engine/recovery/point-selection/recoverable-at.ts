/**
 * Computes the latest recoverable time. With a WAL archive, the time of the full backup does not determine the data
 * loss.
 */
import type { Evidence } from '../../../contract/readiness.ts';
import { iso } from '../../../contract/wording.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';

/**
 * Returns the latest recoverable time, or null if it is unknown or there is no WAL archive.
 * @param testedAt When the evidence was recorded.
 */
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
