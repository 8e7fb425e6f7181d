/** Hands a listed snapshot to the caller, and checks the files that the caller has fetched. */
import { queryFolder } from '../contents/folder-query.ts';
import { namesOfFiles } from '../core/file-list.ts';
import { levelVerified } from '../core/levels.ts';
import type { ReadTask } from '../core/reading.ts';
import type { RepositorySource } from '../core/repository-source.ts';

/** Returns false if the format must read the data itself. */
export async function useFetched(task: ReadTask, describe?: () => RepositorySource): Promise<boolean> {
  const { reading, fetchListed } = task;
  if (fetchListed === undefined || describe === undefined) return false;
  const source = describe();
  task.onListed?.(namesOfFiles(source.entries));
  reading.begin('restored');
  const restored = await fetchListed(source, reading.facts);
  const { files } = restored;
  reading.set('intact', levelVerified(source.program, 'all data is authenticated as it is read'));
  reading.set('restored', levelVerified(source.program, 'restored on the target'));
  await task.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
  reading.note({ note: restored.describe() });
  return true;
}
