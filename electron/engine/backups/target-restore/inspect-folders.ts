/** Restores, lists and samples the folders of all steps at once. Each later step then finds its folder inspected. */
import type { BackupContext } from '../core/context.ts';
import { restoreFolders, type RestoreOutcome } from './restore-folders.ts';
import { TargetUnable } from './target-commands.ts';
import { readSamples, TargetSamples } from './target-samples.ts';
import { listFolders, type TargetTree } from './target-tree.ts';
import type { BackupFolder, FolderRestore } from './folder-restore.ts';

export interface InspectedFolder {
  outcome: RestoreOutcome;
  samples: TargetSamples;
}

/**
 * The result is keyed by the folder's id, and leaves out the folders on another file system.
 * @throws TargetUnable
 */
export async function inspectFolders(
  restore: FolderRestore,
  context: BackupContext,
): Promise<Map<string, InspectedFolder | TargetUnable>> {
  const { commands, own, others } = restore;
  const folders = [own, ...others];
  const results = new Map<string, InspectedFolder | TargetUnable>();
  const sampled: TargetSamples[] = [];
  const outcome = await restoreFolders(restore, context);
  for (const tree of await listFolders(commands, folders)) {
    const samples = planSamples(tree, context);
    results.set(tree.folder.id, samples instanceof TargetUnable ? samples : { outcome, samples });
    if (samples instanceof TargetSamples) sampled.push(samples);
  }
  if (!results.has(own.id)) throw new TargetUnable(NOT_LISTED);
  await readSamples(commands, sampled);
  const isUnusable = ({ id }: BackupFolder): boolean => results.get(id) instanceof TargetUnable;
  await commands.remove(folders.filter(isUnusable).map(({ id }) => id));
  return results;
}

const NOT_LISTED = 'it could not list the restored files';

function planSamples(tree: TargetTree, { digestsFile }: BackupContext): TargetSamples | TargetUnable {
  if (!tree.isComplete) return new TargetUnable(NOT_LISTED);
  if (tree.files !== tree.folder.files) return new TargetUnable("its files do not match the backup's listing");
  try {
    return new TargetSamples(tree, digestsFile);
  } catch (thrown) {
    if (thrown instanceof TargetUnable) return thrown;
    throw thrown;
  }
}
