/** Tells a clean-up in production from a mass deletion, and both from a backup job that leaves data out. Pure. */
import { z } from 'zod';
import type { CountedItem } from '../../backups/core/production-witness.ts';
import { inFolderOf } from '../../backups/names/folders.ts';
import { isSignificantLoss } from './change.ts';

/** The files of a folder or the rows of a table in one backup. */
export const Amount = z.object({
  item: z.string(),
  name: z.string(),
  count: z.number(),
  bytes: z.number().optional(),
  /** How many more files production had, for example because the job excludes them. */
  surplus: z.number().optional(),
  /** Production had data that the backup lacked, so the count is that of the last complete backup. */
  isLacking: z.literal(true).optional(),
});
export type Amount = z.infer<typeof Amount>;

export interface Loss {
  item: CountedItem;
  before: Amount;
  now: number;
  /** Production still has the data. */
  isLacking: boolean;
  /** It only takes back what a single earlier backup had gained. */
  undoesImport: boolean;
  isMass: boolean;
}

const MASS_SHARE = 2 / 3;
export const NEARLY_ALL = 0.9;
const MIN_OF_EMPTIED = 3;
/** A subfolder or an import explains a loss if it accounts for this share of it. */
const MOST = 0.8;
const MAX_FOLDERS = 100;
const OF_USERS = inFolderOf('users');

const sizeOf = ({ before, now }: Pick<Loss, 'before' | 'now'>): number => before.count - now;
export const shareOf = (loss: Pick<Loss, 'before' | 'now'>): number => sizeOf(loss) / loss.before.count;
const findAmount = (amounts: readonly Amount[], item: string, name: string): Amount | undefined =>
  amounts.find((one) => one.item === item && one.name === name);

/**
 * @param history The amounts of the trusted backups up to the reference backup, oldest first.
 * @param decided The amounts from an earlier test of this backup against production, which may have changed again since.
 */
export function findLosses(
  item: CountedItem,
  history: readonly (readonly Amount[])[],
  decided?: readonly Amount[],
): Loss[] {
  const reference = (history.at(-1) ?? []).filter((amount) => amount.item === item.id);
  const total = { had: findAmount(reference, item.id, '')?.count ?? 0, has: item.backup.get('') ?? 0 };
  return reference.flatMap((before) => {
    const now = item.backup.get(before.name) ?? 0;
    const lost = before.count - now;
    const isEmptied = before.count >= MIN_OF_EMPTIED && now <= before.count / 4;
    const isMoved = (item.kind === 'files' || !item.backup.has(before.name)) && total.had - total.has < lost / 2;
    if ((!isSignificantLoss(before.count, now) && !isEmptied) || isMoved) return [];
    const inProduction = (item.production?.get(before.name) ?? 0) - (before.surplus ?? 0);
    const isLacking =
      decided === undefined
        ? inProduction > now + lost / 2
        : findAmount(decided, item.id, before.name)?.isLacking === true;
    const undoesImport = total.has > 0 && isImportUndone(before, now, history);
    const isMass = !undoesImport && isMassLoss(item, before, now, isSignificantLoss(total.had, total.has));
    return { item, before, now, isLacking, undoesImport, isMass };
  });
}

function isImportUndone({ item, name, count }: Amount, now: number, history: readonly (readonly Amount[])[]): boolean {
  const counts = history.map((amounts) => findAmount(amounts, item, name)?.count ?? 0);
  return counts.some((earlier, at) => (counts[at + 1] ?? 0) - earlier >= MOST * (count - now) && now >= MOST * earlier);
}

function isMassLoss(item: CountedItem, before: Amount, now: number, hasItemShrunk: boolean): boolean {
  const share = shareOf({ before, now });
  if (before.name === '') {
    // A store that compacts its files keeps most of their bytes.
    const mayBeCompacted = (item.bytes ?? 0) > MASS_SHARE * (before.bytes ?? Infinity);
    return share >= (item.kind === 'database' || mayBeCompacted ? NEARLY_ALL : MASS_SHARE);
  }
  if (share < NEARLY_ALL || !isSignificantLoss(before.count, now)) return false;
  // A migration drops a small table, but does not empty one.
  if (item.kind === 'database') return item.backup.has(before.name) || hasItemShrunk;
  // The uploads may be a small part of a volume that also has the application's code.
  return OF_USERS.test(`${before.name.replace(/^.*\//su, '')}/`);
}

/**
 * Returns the losses to name: each table, or the deepest folder that has most of the largest loss.
 * @param all The losses of the same item, of which `some` are to be reported.
 */
export function locateLosses(some: readonly Loss[], all: readonly Loss[]): Loss[] {
  const [largest] = some.toSorted((a, b) => sizeOf(b) - sizeOf(a));
  if (largest === undefined) return [];
  if (largest.item.kind === 'database') return some.filter(({ before }) => before.name !== '' || some.length === 1);
  const { name } = largest.before;
  const inside = all.filter(({ before }) => name === '' || `${before.name}/`.startsWith(`${name}/`));
  return inside
    .filter((loss) => sizeOf(loss) >= MOST * sizeOf(largest))
    .toSorted((a, b) => b.before.name.length - a.before.name.length)
    .slice(0, 1);
}

/**
 * Returns what to store for the next comparison.
 * @param reported These losses must be accepted before the backup is a reference, so their new count holds.
 */
export function listAmounts(item: CountedItem, losses: readonly Loss[], reported: readonly Loss[]): Amount[] {
  const lacking = losses
    .filter(({ isLacking }) => isLacking)
    .map((loss): Amount => ({ ...loss.before, ...(reported.includes(loss) && { count: loss.now }), isLacking: true }));
  const isFiles = item.kind !== 'database';
  const counted = [...item.backup]
    .filter(([name, count]) => count > 0 && findAmount(lacking, item.id, name) === undefined)
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, isFiles ? MAX_FOLDERS : Infinity)
    .map(([name, count]): Amount => {
      const surplus = isFiles ? (item.production?.get(name) ?? 0) - count : 0;
      return { item: item.id, name, count, ...(name === '' && { bytes: item.bytes }), ...(surplus > 0 && { surplus }) };
    });
  return [...lacking, ...counted];
}
