/** Names the restored files that still have production's address, such as a DNS zone. Data is never edited. */
import { listSome } from '../../../backups/contents/list-some.ts';
import { ownAddresses } from '../../../rebuild/addresses.ts';
import type { TaskContext } from '../../../rebuild/task.ts';
import { onTarget } from './target.ts';

const MAX_TITLE = 200;

function listSearchedFolders({ snapshot }: TaskContext): string[] {
  const { parts = [] } = snapshot().storage ?? {};
  const paths = parts
    .filter((part) => ['data', 'settings'].includes(part.class) && part.files !== 0)
    .map(({ path }) => path);
  const isWhole = (folder: string): boolean =>
    !parts.some(({ path }) => path.startsWith(`${folder}/`) && !path.endsWith('/.ssh'));
  return paths.filter((path) => !/^\/(?:$|etc|usr\/(?!local))/u.test(path) && isWhole(path));
}

export async function listOldAddresses(context: TaskContext): Promise<string[]> {
  const request = [ownAddresses(context.snapshot()).join('\n'), ...listSearchedFolders(context)];
  const { stdout } = await onTarget(context, (host) => host.ask('files_with_addresses', request));
  const paths = [...new Set(stdout.toString().match(/^\/.+/gmu))];
  const title = `Replace the old server's address in ${listSome(paths)}`;
  return paths.length === 0 ? [] : [title.slice(0, MAX_TITLE).toWellFormed()];
}
