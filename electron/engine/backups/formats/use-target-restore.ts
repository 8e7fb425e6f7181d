/** Lets a restore step's target read a repository itself, in place of this laptop. */
import { queryFolder } from '../contents/folder-query.ts';
import { namesOfFiles } from '../core/file-list.ts';
import { levelVerified } from '../core/levels.ts';
import type { ReadTask } from '../core/reading.ts';
import type { RepositorySource } from '../core/repository-source.ts';

/** Returns false if this laptop must read the backup. */
export async function useTargetRestore(task: ReadTask, describe?: () => RepositorySource): Promise<boolean> {
  const { reading, restoreOnTarget } = task;
  if (restoreOnTarget === undefined || describe === undefined) return false;
  // Only this laptop's read leaves out exactly the files that the operator has given up.
  if (task.corruptFiles?.areExpected === true) return false;
  const source = describe();
  task.onListed?.(namesOfFiles(source.entries));
  reading.begin('restored');
  const restored = await restoreOnTarget(source, reading.facts);
  if (restored === null) return false;
  const { files } = restored;
  reading.set('intact', levelVerified(source.program, 'all data is authenticated as it is read'));
  reading.set('restored', levelVerified(source.program, 'restored on the target'));
  await task.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
  reading.note({ note: restored.describe() });
  return true;
}
