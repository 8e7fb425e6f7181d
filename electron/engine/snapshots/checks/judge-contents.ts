/** Confirms that the backup of a parent folder, or of a whole database server, contains each data item inside it. */
import { posix } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import type { DataItem, Snapshot } from '../../../contract/snapshot.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { matchesPath } from '../../backups/names/selection.ts';
import type { BackupListing } from './data/backup-samples.ts';
import { failed, limitedTo, type Statement, notChecked, warned } from './statement.ts';
import { findUncovered } from './judge-coverage.ts';
import { type Holds, isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';

export type Restore = NonNullable<ProbeOf<'snapshot'>['restores']>[number];

const named = (items: readonly DataItem[]): string => listSome(items.map(({ kind, name }) => `the ${kind} ${name}`));

/** @returns null if the backup could not be listed. */
function contains({ into, backup }: Restore, { databases, trees }: BackupListing, item: DataItem): boolean | null {
  if (item.kind === 'database' && item.file === undefined)
    return databases.length === 0 ? null : databases.includes(item.name);
  if (trees.length === 0) return null;
  const inside = `/${posix.relative(`/${into.name}`, `/${item.path ?? item.name}`)}/`;
  const only = backup.only?.replace(/\/[.*]$/u, '');
  return trees.some(({ top, paths }) => {
    // A folder of the same name elsewhere in the backup is no evidence.
    const isTarget = (root: string): boolean =>
      `/${top}`.startsWith(`${root}/`) ||
      `/${only ?? ''}`.endsWith(root) ||
      posix.basename(root) === posix.basename(into.name) ||
      (only !== undefined && matchesPath(only, root) && !matchesPath(only, posix.dirname(root)));
    return Iterator.from(paths).some((path) => {
      const whole = `/${path}/`;
      for (let at = whole.indexOf(inside); at >= 0; at = whole.indexOf(inside, at + 1))
        if (isTarget(whole.slice(0, at))) return true;
      return false;
    });
  });
}

/**
 * @param list Is only called for a backup that an item depends on, because it may have to restore it.
 * @param compared The ids of the items that the comparison with production has already judged.
 */
export async function judgeContents(
  snapshot: Pick<Snapshot, 'data' | 'database_servers'>,
  { restores = [], excluded = [] }: Pick<ProbeOf<'snapshot'>, 'restores' | 'excluded'>,
  list: (restore: Restore) => Promise<BackupListing>,
  compared: readonly string[] = [],
): Promise<Statement[]> {
  const targets = restores.map(({ into }) => into);
  const uncovered = findUncovered(snapshot, targets, excluded);
  const lostUnless = (holds: Holds): DataItem[] =>
    findUncovered(snapshot, targets, [...excluded, ...compared], holds).filter(
      (item) => !uncovered.includes(item) && item.size !== 0,
    );
  if (lostUnless(() => false).length === 0) return [];
  const answers = new Map<Restore['into'], Map<DataItem, boolean | null>>();
  for (const restore of restores) {
    const own = [restore.into];
    const inside = snapshot.data.filter(
      (item) => isRestored(snapshot, own, item) && !isRestored(snapshot, own, item, () => false),
    );
    if (inside.length === 0) continue;
    const listing = await list(restore);
    answers.set(restore.into, new Map(inside.map((item) => [item, contains(restore, listing, item)])));
  }
  const absent = lostUnless((target, item) => answers.get(target)?.get(item) !== false);
  const unseen = lostUnless((target, item) => answers.get(target)?.get(item) === true);
  return unseen.length === 0 ? [] : [limitedTo(unseen, judgeWorst(absent, unseen))];
}

/** @param unseen It includes the absent items. */
function judgeWorst(absent: readonly DataItem[], unseen: readonly DataItem[]): Statement {
  const files = absent.filter(({ file }) => file !== undefined);
  if (files[0] !== undefined)
    return failed(
      `The latest backup of its folder does not contain ${named(files)}. Add a backup of the database, or list ${files[0].id} with a reason under Exclusions in the system’s settings.`,
      { uncovered: files.map(({ id }) => id) },
    );
  // Any other item may be newer than the backup, so its absence is only a warning.
  if (absent.length > 0)
    return warned(
      `The latest backup does not contain ${named(absent)}. Check that the backup job includes everything, and make a new backup.`,
    );
  return notChecked('not-restored', `The latest backup could not be listed, so it may not contain ${named(unseen)}.`);
}
