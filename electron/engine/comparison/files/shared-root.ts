/** Tells the backup of one volume or folder from a backup that other data shares. No side effects. */
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import type { MeasuredTree } from './measured.ts';
import { isWithin, nestedItemsOf, ownNameOf } from './paths.ts';

export interface RootFacts {
  deployment: Deployment;
  item: DataItem;
  /** The item in production, if it was listed. */
  tree: MeasuredTree | undefined;
  /** The name or pattern of the backup, or of the archive in it. */
  archive: string;
}

export interface SharedRoot {
  /** The item is empty and the archive is named after something else, so none of its files can be the item's. */
  isUnrelated: boolean;
  /** Returns the server's path that this path of the backup belongs to. A backup of the item alone has none. */
  serverPathOf(path: string): string | undefined;
  /** Whether the path starts as those in the backup of a server do. */
  isDoubtful(path: string): boolean;
}

const SERVER_FOLDERS = ['etc', 'home', 'opt', 'root', 'srv', 'var'];

const topOf = (path: string): string => path.split('/', 1)[0] ?? '';
const wordsOf = (name: string): string =>
  ` ${name
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, ' ')
    .trim()} `;

/** A backup job may start in any folder above a path. Its last name alone, such as data, could be anywhere. */
function endingsOf(path: string): string[] {
  const names = path.split('/').slice(1);
  return names.slice(0, -1).map((_, index) => names.slice(index).join('/'));
}

/** Whether an earlier recovery has copied the server's backup into the item, which then contains its own path. */
export function containsItself({ path }: DataItem, { named }: MeasuredTree): boolean {
  const [own] = endingsOf(path ?? '');
  return named.some((entry) => entry.path === own);
}

function isEmpty({ deployment, item, tree }: RootFacts): boolean {
  if (tree === undefined || tree.incomplete !== undefined || item.files_of !== null) return false;
  return tree.files === 0 && (tree.hidden ?? []).length === 0 && nestedItemsOf(deployment, item).length === 0;
}

export function examineRoot(facts: RootFacts): SharedRoot {
  const { deployment, item, tree, archive } = facts;
  const { definitionFiles = [] } = runtimeFacts(deployment);
  const onServer = [...deployment.data.flatMap(({ path }) => path ?? []), ...definitionFiles];
  const outside = onServer.filter((path) => item.path === null || !path.startsWith(`${item.path}/`));
  const inProduction = [...(tree?.named ?? []).map(({ path }) => path), ...nestedItemsOf(deployment, item)];
  const own = new Set(inProduction.map(topOf));
  // Without a listing, a part of a path could also be the name of one of the item's own folders.
  const endings = outside.flatMap((path) => endingsOf(path).slice(0, tree === undefined ? 1 : undefined));
  const foreign = Map.groupBy(
    endings.filter((path) => !own.has(topOf(path))),
    topOf,
  );
  const doubtful = new Set([...foreign.keys(), ...SERVER_FOLDERS.filter((name) => !own.has(name))]);
  return {
    isUnrelated: isEmpty(facts) && !wordsOf(archive).includes(wordsOf(ownNameOf(item.name))),
    serverPathOf: (path) => foreign.get(topOf(path))?.find((ending) => isWithin(path, ending)),
    isDoubtful: (path) => doubtful.has(topOf(path)),
  };
}

/** Guards a step that restores the root of an archive, which may turn out to hold a whole server. */
export interface RootGuard {
  /** Whether a file must stay off the target until all paths are known. */
  isDoubtful(path: string): boolean;
  /** Returns why the step must not run. Some reasons need no paths. */
  findProblem(paths: Iterable<string>): string | null;
}
