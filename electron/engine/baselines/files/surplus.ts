/** Finds the files that a restore would add to a volume or folder, although production never had them. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { countOf } from '../../../contract/wording.ts';
import { different } from '../rows.ts';
import { describeAmount, listSome, titleOfItem } from './labels.ts';
import type { MeasuredTree, TreeEntry } from './measured.ts';
import { isWithin, lineageOf } from './paths.ts';
import { TreeIndex } from './tree-index.ts';

/** A job that never deletes keeps some old files, so only many count, and only if they outnumber production's. */
const MIN_FILES = 100;

/** @param production It was measured after the backup. */
export function reportSurplus(
  production: TreeIndex,
  backup: TreeIndex,
  history: readonly MeasuredTree[],
  unneeded: readonly string[],
): ComparisonRow | null {
  const { item, files, groups, incomplete, host, hidden = [] } = production.tree;
  const limit = Math.max(MIN_FILES, files);
  if (backup.tree.files - files < limit || groups.length > 0 || incomplete !== undefined) return null;
  const startedMs = (backup.tree.backup?.started ?? backup.tree.at) - (host?.lag_ms ?? 0);
  const mayBeDeletedSince = ({ path }: TreeEntry): boolean => {
    const folders = ['', ...lineageOf(path)].flatMap((above) => production.get(above) ?? []);
    return (folders.at(-1)?.ctime ?? Infinity) >= startedMs;
  };
  const known = [production, ...history.map((tree) => new TreeIndex(tree))];
  const ignored = [...unneeded, ...hidden];
  const surplus = backup.files
    .filter((file) => !known.some((index) => index.has(file)) && !mayBeDeletedSince(file))
    .filter(({ path }) => !ignored.some((folder) => isWithin(path, folder)));
  if (surplus.length < limit) return null;
  const tops = new Set(surplus.flatMap(({ path }) => path.split('/', 1)));
  const found = `${countOf(surplus.length, 'file', 'files')} that production lacks (${listSome([...tops].sort())})`;
  return different(
    { part: 'files', item: titleOfItem(item), production: describeAmount(production.tree), found },
    { identity: [item, 'surplus'], effect: 'at-risk', data_item: item },
  );
}
