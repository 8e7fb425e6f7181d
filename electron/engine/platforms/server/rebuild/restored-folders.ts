/** Lists the folders that hold only the server's own restored files. /etc is left out, because the snapshot has its text. */
import { isJobsOnly } from './jobs-only.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

export async function listRestoredFolders(context: RebuildContext): Promise<string[]> {
  if (isJobsOnly(context)) return [];
  const { parts = [] } = context.snapshot().storage ?? {};
  const paths = parts
    .filter((part) => ['data', 'settings'].includes(part.class) && part.files !== 0)
    .map(({ path }) => path);
  const isWhole = (folder: string): boolean =>
    !parts.some(({ path }) => path.startsWith(`${folder}/`) && !/\/\.(?:ssh$|cache\/|npm\/)/u.test(path));
  return paths.filter((path) => !/^\/(?:$|etc|usr\/(?!local))/u.test(path) && isWhole(path));
}
