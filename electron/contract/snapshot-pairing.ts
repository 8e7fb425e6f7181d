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
  /** From production's file times: it describes the backups from `at` on, and its last change was made at `last_at`. */
  changed: z.object({ at: Timestamp, last_at: Timestamp }).optional(),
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
  isAttack = false,
): T[] {
  const isEarlier = ({ taken_at }: DatedSnapshot): boolean => Date.parse(taken_at) <= madeAt;
  const isClean = ({ taken_at }: DatedSnapshot): boolean =>
    findSuspicion(suspicions, Date.parse(taken_at)) === undefined;
  const neighbors = byLikelihood(
    madeAt,
    isAttack,
    snapshots.findLast(isEarlier),
    snapshots.find((one) => !isEarlier(one)),
  );
  const likely = [snapshots.find(({ fits }) => fits.includes(madeAt)), ...neighbors].filter((one) => one !== undefined);
  const clean = likely.filter(isClean);
  if (clean.length > 0) return [...new Set(clean)];
  const lastClean = snapshots.findLast((one) => isEarlier(one) && isClean(one));
  return lastClean === undefined ? [...new Set(likely)] : [lastClean];
}

function byLikelihood<T extends DatedSnapshot>(
  madeAt: number,
  isAttack: boolean,
  before?: T,
  after?: T,
): (T | undefined)[] {
  if (before === undefined || after === undefined) return [before ?? after];
  const lastSeen = Date.parse(before.confirmed_at);
  if (madeAt <= lastSeen) return [before];
  const changedAt = Math.max(estimateChange(before, after, madeAt), isAttack ? seenRunningAt(after) : -Infinity);
  return madeAt < changedAt ? [before, after] : [after, before];
}

/** An attacker can forge the time of a file, so this only counts a refresh, and the start of an upgraded service. */
const seenRunningAt = ({ upgrade, taken_at }: DatedSnapshot): number => Date.parse(upgrade?.at ?? taken_at);

/** New software may migrate or reject the data, so it only gets the backups from a time when it is known to have run. */
function estimateChange(before: DatedSnapshot, after: DatedSnapshot, madeAt: number): number {
  if (after.changed !== undefined) return Date.parse(after.changed.at);
  if (after.upgrade !== undefined) return seenRunningAt(after);
  // A snapshot cannot be from the future, unless the backup shows that it is this clock that is behind.
  const now = Date.now();
  const existedAt = Math.min(Date.parse(after.taken_at), madeAt <= now ? now : Infinity);
  return (Date.parse(before.confirmed_at) + existedAt) / 2;
}
