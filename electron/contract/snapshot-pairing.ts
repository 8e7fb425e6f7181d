/** Finds the snapshot that describes production at the time of a backup. */
import { z } from 'zod';
import { Timestamp } from './scalars.ts';
import { findSuspicion, type Suspicion } from './suspicion.ts';

export const DatedSnapshot = z.object({
  id: z.string(),
  taken_at: Timestamp,
  /** When production was last seen to match it. */
  confirmed_at: Timestamp,
  /** Times of the backups whose data a check has verified it against (Unix time in milliseconds). */
  fits: z.array(z.number()),
  /** Set if it runs other software than the snapshot before it. `at` is when that started, or null if unknown. */
  upgrade: z.object({ at: Timestamp.nullable() }).optional(),
});
export type DatedSnapshot = z.infer<typeof DatedSnapshot>;

/**
 * Returns the candidates, most likely first. There are two if production changed at an unknown time between two
 * refreshes, and the backup is from that period. A suspect snapshot may hold the attacker's programs, so it is only
 * returned if no clean one can stand in for it.
 * @param snapshots Oldest first.
 */
export function pairSnapshots<T extends DatedSnapshot>(
  snapshots: readonly T[],
  madeAt: number,
  suspicions: readonly Suspicion[] = [],
): T[] {
  const isEarlier = ({ taken_at }: DatedSnapshot): boolean => Date.parse(taken_at) <= madeAt;
  const isClean = ({ taken_at }: DatedSnapshot): boolean =>
    findSuspicion(suspicions, Date.parse(taken_at)) === undefined;
  const neighbors = byLikelihood(
    madeAt,
    snapshots.findLast(isEarlier),
    snapshots.find((one) => !isEarlier(one)),
  );
  const likely = [snapshots.find(({ fits }) => fits.includes(madeAt)), ...neighbors].filter((one) => one !== undefined);
  const clean = likely.filter(isClean);
  if (clean.length > 0) return [...new Set(clean)];
  const lastClean = snapshots.findLast((one) => isEarlier(one) && isClean(one));
  return lastClean === undefined ? [...new Set(likely)] : [lastClean];
}

function byLikelihood<T extends DatedSnapshot>(madeAt: number, before?: T, after?: T): (T | undefined)[] {
  if (before === undefined || after === undefined) return [before ?? after];
  const lastSeen = Date.parse(before.confirmed_at);
  if (madeAt <= lastSeen) return [before];
  return madeAt < estimateChange(before, after) ? [before, after] : [after, before];
}

/** New software may migrate or reject the data, so it only gets the backups from a time when it is known to have run. */
function estimateChange(before: DatedSnapshot, after: DatedSnapshot): number {
  if (after.upgrade !== undefined) return Date.parse(after.upgrade.at ?? after.taken_at);
  return (Date.parse(before.confirmed_at) + Date.parse(after.taken_at)) / 2;
}
