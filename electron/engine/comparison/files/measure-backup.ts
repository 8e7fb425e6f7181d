/** Measures the folder of a backup that restores a data item. */
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { filesWithPrefix } from '../../backups/core/file-list.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import type { BackupPeriod } from '../occasion.ts';
import { digestBackupFiles, keyIdOf, sampleOf } from './digests.ts';
import { type MeasuredFiles, type MeasuredTree, type TreeEntry, treesOf } from './measured.ts';
import { below, isWithin, nestedItemsOf } from './paths.ts';
import { FULL_BUDGET, pathsNamedIn, TreeBuilder } from './tree-builder.ts';

export interface BackupFilesRequest {
  files: RestoredFiles;
  /** The item's folder in the backup, or empty for its root. */
  folder: string;
  item: DataItem;
  deployment: Pick<Deployment, 'data'>;
  period: BackupPeriod;
  key: Buffer;
  /** Production's baselines. The result names and samples the same files. */
  references: readonly MeasuredFiles[];
  /** The ids of the database files that are restored from another backup. */
  separate: readonly string[];
}

/** Returns the value for `BackupContext.digestsFile`. It works wherever the items are in the backup. */
export function sampledIn(references: readonly MeasuredFiles[]): (name: string, size: number) => boolean {
  const sample = references.flat().flatMap((entry) => (entry.kind === 'tree' ? sampleOf(entry) : []));
  const bySize = Map.groupBy(sample, ({ size }) => size);
  return (name, size) => bySize.get(size)?.some(({ path }) => name.endsWith(path)) ?? false;
}

export async function measureBackupFiles(request: BackupFilesRequest): Promise<MeasuredTree> {
  const { files, folder, item, deployment, period, key } = request;
  const references = treesOf(request.references, item.id);
  const tree = listTree(request, references);

  const sizedPath = ({ size, path }: TreeEntry): string => `${size} ${path}`;
  const sampled = new Set(references.flatMap(sampleOf).map(sizedPath));
  const sample = tree.named.filter((entry) => sampled.has(sizedPath(entry)));
  const wanted = sample.map(({ path, size }) => ({ name: below(folder, path), size }));
  const digests = await digestBackupFiles(files, wanted, key);
  for (const entry of sample) entry.digest = digests.get(below(folder, entry.path));

  const separate = deployment.data.flatMap(({ id, file }) =>
    file?.holder === item.id && request.separate.includes(id) ? file.path : [],
  );
  return { ...tree, item: item.id, key_id: keyIdOf(key), backup: { started: period.startedMs, separate } };
}

function listTree(
  { files, folder, item, deployment, period }: BackupFilesRequest,
  references: readonly MeasuredTree[],
): ReturnType<TreeBuilder['finish']> {
  const builder = new TreeBuilder(period.endedMs, FULL_BUDGET, pathsNamedIn(references));
  const nested = nestedItemsOf(deployment, item);
  const prefixLength = below(folder, '').length;
  const add = (name: string, type: TreeEntry['type'], size: number, mtimeMs: number): void => {
    if (!isWithin(name, folder)) return;
    const path = name.slice(prefixLength);
    // A restore keeps the data that it replaces under the second name. Production's listing leaves both out.
    if (/^(?:lost\+found(?:\/|$)|\.blackstart-)/u.test(path) || nested.some((inner) => isWithin(path, inner))) return;
    const mtime = Number.isFinite(mtimeMs) ? Math.floor(mtimeMs) : 0;
    builder.add({ path, type, size, mtime, ctime: 0, since: 0, uid: 0, gid: 0, mode: 0 });
  };
  const { folders, links } = files.outline();
  for (const { name, size, mtimeMs } of filesWithPrefix(files.list, folder)) add(name, 'file', size, mtimeMs);
  for (const name of links) add(name, 'link', 0, 0);
  for (const [name, mtimeMs] of folders) add(name, 'folder', 0, mtimeMs);
  return builder.finish();
}
