/** Searches earlier restore points for a clean reference backup. An attack can be older than the previous one. */
import { hasRansomware } from '../../../contract/comparison.ts';
import { compareBackupCounts, examineFirstBackup } from './compare-counts.ts';
import type { CountedBackup, Counts } from './counts.ts';
import { isRandomByDesign } from './rows/column-roles.ts';

/** Each costs a restore, and the cause is often common to the whole series. */
const MAX_UNVERIFIED = 3;

/**
 * Usually reads one restore point. If that looks encrypted, the oldest shows whether it has always been. If not, a
 * bisection finds the last one that was readable.
 * @param points Latest first.
 * @param read Returns null for a restore point that is not verified.
 */
export async function findReference<Point, Counted extends CountedBackup>(
  points: readonly Point[],
  read: (point: Point) => Promise<Counted | null>,
): Promise<Counted | null> {
  let unverified = 0;
  const takeFrom = async (candidates: Point[], index: (length: number) => number) => {
    while (candidates.length > 0 && unverified < MAX_UNVERIFIED) {
      const at = index(candidates.length);
      const [point] = candidates.splice(at, 1);
      const counted = point === undefined ? null : await read(point);
      if (counted !== null) return { at, counted };
      unverified += 1;
    }
    return null;
  };

  let rest = [...points];
  const previous = (await takeFrom(rest, () => 0))?.counted ?? null;
  if (previous === null || !mayBeEncrypted(previous)) return previous;
  const isBeforeAttack = (one: CountedBackup): boolean => hasRansomware(compareBackupCounts(one, previous));
  let clean = (await takeFrom(rest, (length) => length - 1))?.counted;
  if (clean === undefined || !isBeforeAttack(clean)) return previous;
  for (;;) {
    const middle = await takeFrom(rest, (length) => Math.floor(length / 2));
    if (middle === null) return clean;
    const isClean = isBeforeAttack(middle.counted);
    if (isClean) clean = middle.counted;
    rest = isClean ? rest.slice(0, middle.at) : rest.slice(middle.at);
  }
}

const mayBeEncrypted = (copy: CountedBackup): boolean =>
  examineFirstBackup(copy) !== null || hasCiphertext(copy.counts);

function hasCiphertext({ database, parts }: Counts): boolean {
  const columns = (database?.digests ?? []).flatMap((table) => table.columns);
  return columns.some((column) => column.look === 'opaque' && !isRandomByDesign(column)) || parts.some(hasCiphertext);
}
