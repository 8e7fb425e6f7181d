/** Keeps a step from restoring all of a shared backup into one volume. Checks and runs use the same guard. */
import { posix } from 'node:path';
import type { ProbeOf, RestoredTarget } from '../../../contract/check.ts';
import { shellWord } from '../../../contract/quoting.ts';
import type { DataItem } from '../../../contract/snapshot.ts';
import { selectsRoot } from '../../backups/names/selection.ts';
import { type MeasuredTree, treesOf } from '../../comparison/files/measured.ts';
import { containsItself, examineRoot, type RootGuard } from '../../comparison/files/shared-root.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { standsFor } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { SnapshotCatalog } from '../store/catalog.ts';

/** Returns null unless the step restores the root of an archive into one of the snapshot's volumes or folders. */
export function guardRoot(
  dataDir: string,
  system: string,
  into: RestoredTarget | null,
  { at, only = '' }: Pick<ProbeOf<'backup'>, 'at' | 'only'>,
): RootGuard | null {
  if (into === null || !selectsRoot(only)) return null;
  const deployment = new SnapshotCatalog(dataDir).latest(system);
  const item = deployment?.data.find((one) => one.kind !== 'database' && standsFor(into, one));
  if (deployment === null || item === undefined) return null;
  const archive = posix.basename(posix.join(at, only));
  const root = examineRoot({ deployment, item, archive, tree: findLastFilled(dataDir, system, item) });
  const command = `blackstart system set ${system} --backup-for ${shellWord(item.name)}=PATH`;
  const describe = (why: string): string =>
    `A step would restore all of the backup ${archive} into the ${item.kind} ${item.name}, ${why}. Select its backup again in the system’s settings (${command}), or correct the step's field only.`;
  return {
    isDoubtful: (path) => root.isDoubtful(path),
    findProblem(paths) {
      if (root.isUnrelated) return describe('which is empty in production');
      for (const path of paths) {
        const ofServer = root.serverPathOf(path);
        if (ofServer !== undefined) return describe(`although it has the server's paths, such as ${ofServer}`);
      }
      return null;
    },
  };
}

/** Production may have lost its files since, which is when the backup is needed most. */
function findLastFilled(dataDir: string, system: string, item: DataItem): MeasuredTree | undefined {
  let empty: MeasuredTree | undefined;
  for (const { measurement } of new BaselineStore(dataDir).latestFirst(system)) {
    const [tree] = treesOf([measurement.files], item.id);
    if (tree === undefined || containsItself(item, tree)) continue;
    if (tree.files > 0) return tree;
    empty ??= tree;
  }
  return empty;
}
