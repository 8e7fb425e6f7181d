/** Reduces the copies that several locations have of a backup to one for each restore point. No side effects. */
import { posix } from 'node:path';
import type { OfferedRestorePoint } from '../../../contract/restore-points.ts';
import { SAME_JOB_MS } from '../../../contract/suspicion.ts';
import { SAME_TIME_MS } from './test-results.ts';

const hasFailed = ({ standing }: OfferedRestorePoint): boolean => standing === 'failed';

/**
 * Keeps the order of the copies.
 * @param selected The locations that the operator has selected. Only they count, until one of their copies fails.
 */
export function listBestCopies(
  copies: readonly OfferedRestorePoint[],
  selected: readonly string[] = [],
): OfferedRestorePoint[] {
  const isSelected = ({ location = '' }: OfferedRestorePoint): boolean => selected.includes(location);
  const own = copies.filter(isSelected);
  const candidates = own.length > 0 && !own.some(hasFailed) ? own : copies;
  if (new Set(candidates.map(({ location }) => location)).size < 2) return [...candidates];
  const bestFirst = candidates.toSorted(
    (a, b) =>
      Number(hasFailed(a)) - Number(hasFailed(b)) ||
      Number(isSelected(b)) - Number(isSelected(a)) ||
      Number(a.proven_at === null) - Number(b.proven_at === null) ||
      Number(a.location !== undefined) - Number(b.location !== undefined),
  );
  const kept: OfferedRestorePoint[] = [];
  for (const copy of bestFirst) if (!kept.some((better) => replaces(better, copy))) kept.push(copy);
  return candidates.filter((copy) => kept.includes(copy));
}

/** A job may reuse a name, and only the latest backup of a location is dated by its content. So neither decides alone. */
function replaces(better: OfferedRestorePoint, copy: OfferedRestorePoint): boolean {
  if (better.location === copy.location) return false;
  const apart = Math.abs(Date.parse(better.made_at) - Date.parse(copy.made_at));
  if (apart < SAME_TIME_MS) return true;
  const isNamesake = apart < SAME_JOB_MS && posix.basename(better.name) === posix.basename(copy.name);
  return isNamesake && (hasFailed(copy) || better.size === copy.size);
}
