/** Decides whether a table or an object that is absent should be there. No side effects. */
import type { Created, MeasuredTable } from '../../backups/core/measured-content.ts';
import type { IndexedDatabase, Timeline } from './timeline.ts';
import {
  explained,
  LOST,
  LOST_UNLESS_DELETED,
  MAY_BE_DELETED,
  MAY_BE_NEWER,
  type LossVerdict,
} from './loss-verdict.ts';

export interface Absence {
  missing: Created;
  /** The same table or object in production before the backup. */
  earlier: Created | undefined;
  mayBeRenamed: boolean;
  /** See `latestRestoredOrder`. */
  restoredOrder: number;
}

/** Whatever production created before a table whose rows are in the backup is older than the backup. */
export function latestRestoredOrder(production: IndexedDatabase, found: IndexedDatabase): number {
  const filled = found.tables.filter(({ rows }) => (rows?.min ?? 0) > 0);
  return Math.max(0, ...filled.map(({ name }) => production.byName.get(name)?.order ?? 0));
}

/** Returns the missing tables that may be present under another name. Each surplus table stands for at most one. */
export function findRenamed(wanted: IndexedDatabase, found: IndexedDatabase): Set<MeasuredTable> {
  const missing = wanted.tables.filter(({ name }) => !found.byName.has(name));
  const renamed = new Set<MeasuredTable>();
  for (const surplus of found.tables.filter(({ name }) => !wanted.byName.has(name))) {
    const size = surplus.rows?.estimate ?? 0;
    const distance = ({ rows }: MeasuredTable): number => Math.abs((rows?.estimate ?? 0) - size);
    const candidates = missing.filter((table) => !renamed.has(table) && distance(table) <= size);
    const nearest = Math.min(...candidates.map(distance));
    const match = candidates.find((table) => distance(table) === nearest);
    if (match !== undefined) renamed.add(match);
  }
  return renamed;
}

export function judgeAbsence(
  { missing, earlier, mayBeRenamed, restoredOrder }: Absence,
  timeline: Timeline,
): LossVerdict {
  if (timeline.after === undefined) return mayBeRenamed ? MAY_BE_DELETED : LOST_UNLESS_DELETED;
  if (earlier !== undefined && earlier.order === missing.order) return LOST;
  const isNew = timeline.before !== undefined && earlier === undefined;
  const isOlderByTime = (missing.created_by ?? Infinity) < timeline.cutoff;
  // A migration can create a table and then create an old one again, so the order is the weaker evidence.
  const isOlderByOrder = !isNew && (missing.order ?? Infinity) < restoredOrder;
  if (!mayBeRenamed && (isOlderByTime || isOlderByOrder)) return LOST;
  return isNew ? explained('it is new in production') : MAY_BE_NEWER;
}

/** A rebuilt application that is newer than its backup repeats production's migration. */
export function judgeUnrestored(name: string, mayBeRenamed: boolean, { all, cutoff }: Timeline): LossVerdict {
  const later = all.filter(({ at }) => at >= cutoff);
  if (later.some(({ byName }) => !byName.has(name))) return explained('production no longer has it');
  if (later.length > 0 || !mayBeRenamed) return LOST;
  return { is: 'undecided', reason: 'A new table has a similar size, so a migration may have renamed it.' };
}
