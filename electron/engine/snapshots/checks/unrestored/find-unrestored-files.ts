/** Finds the folders of a file backup that a rebuild of all systems leaves out. No side effects. */
import { posix } from 'node:path';
import { isSharedFolder } from '../../../../contract/system-answers.ts';
import { hasSystemDumpName } from '../../../backups/contents/system-dumps.ts';
import { kindOfExtension } from '../../../backups/names/extensions.ts';
import { leadsInto, pathPattern } from '../../../backups/names/selection.ts';
import { parentOf } from '../../../backups/streamed/entry-tree.ts';
import type { Provider } from '../../links/provides.ts';
import type { UnrestoredFolder } from '../../store/unrestored-files.ts';
import { selectsEverything } from '../../../comparison/backups/select-files.ts';
import { filterOfServer } from './server-files.ts';

const ENGINE_STATE =
  /(?:^|\/)(?:var\/lib|\.local\/share)\/(?:docker|containerd|containers)\/(?!(?:storage\/)?volumes\/[^/]+\/_data\/)/u;
const OWN_FILES = /^var\/lib\/blackstart|(?:^|\/)(?:compose\.blackstart[^/]*|blackstart\.env)$/u;
/** borgmatic adds a list of its own configuration files to each archive. */
const BORGMATIC_MANIFEST = /(?:^|\/)\.?borgmatic\/bootstrap\/manifest\.json$/u;
const OS_FILES =
  /^(?:[^/]+$|(?:s?bin|boot|dev|lib\w*|proc|run|snap|sys|tmp|usr(?!\/local\/)|var\/(?:cache|log|tmp|lib\/(?:apt|dpkg|rpm|snapd|systemd)))\/)/u;
const NO_DATA = [ENGINE_STATE, OWN_FILES, BORGMATIC_MANIFEST];
/** These mix the administrator's files with those of packages, so each is named as a whole. */
const MIXED = /^etc(?=\/|$)/u;
const MIXED_IN_ROOT = /^(?:etc|var\/lib(?!\/(?:docker|containers)\/)|var\/spool)(?=\/|$)/u;
const VOLUMES = /(?:^|\/)(?:docker|containers(?:\/storage)?)(?:\/volumes)?$/u;
/** The checksum or the rotated copy of a restored file. */
const COMPANION = /\.(?:\d+|md5|sha\d+)$/u;
const MIN_DEPTH = 2;
const MAX_FOLDERS = 8;

/**
 * @param names The files of the backup. They are iterated several times.
 * @param restored The `only` of every step that restores from it.
 * @param systems All systems of the server.
 */
export function findUnrestoredFiles(
  names: Iterable<string>,
  restored: readonly string[],
  systems: readonly Provider[],
): UnrestoredFolder[] {
  if (restored.some((only) => selectsEverything(only) || only.includes('{{'))) return [];
  const isWholeRoot = Iterator.from(names).some((name) => name.startsWith('usr/bin/'));
  const listRelevant = () =>
    Iterator.from(names).filter(
      (name) => !NO_DATA.some((pattern) => pattern.test(name)) && !(isWholeRoot && OS_FILES.test(name)),
    );
  const totals = countInFolders(countByParent(listRelevant()));
  const isRestored = filterRestored([...new Set(restored)]);
  const isOfSystem = filterOfSystems(systems, totals);
  const left = listRelevant().filter((name) => !isRestored(name) && !isOfSystem(name));
  return summarize(countByParent(left), totals, isWholeRoot ? MIXED_IN_ROOT : MIXED);
}

/** For a/b, returns a and a/b. */
const prefixesOf = (path: string): string[] =>
  path === '' ? [] : path.split('/').map((_, index, parts) => parts.slice(0, index + 1).join('/'));
const suffixesOf = (path: string): string[] => path.split('/').map((_, index, parts) => parts.slice(index).join('/'));

/** Maps each folder to a number of files. */
type Counts = ReadonlyMap<string, number>;

function countByParent(names: Iterable<string>): Counts {
  const counts = new Map<string, number>();
  for (const name of names) {
    const parent = parentOf(name);
    counts.set(parent, (counts.get(parent) ?? 0) + 1);
  }
  return counts;
}

function countInFolders(byParent: Counts): Counts {
  const counts = new Map([['', 0]]);
  for (const [parent, files] of byParent)
    for (const folder of ['', ...prefixesOf(parent)]) counts.set(folder, (counts.get(folder) ?? 0) + files);
  return counts;
}

function filterRestored(restored: readonly string[]): (name: string) => boolean {
  const patterns = restored.map(pathPattern);
  return (name) => {
    const main = name.replace(COMPANION, '');
    if (patterns.some((pattern) => pattern.test(name) || pattern.test(main))) return true;
    const kind = kindOfExtension(main);
    // The snapshot has the accounts that a dump of roles would create.
    if (kind === 'dump') return hasSystemDumpName(posix.basename(main));
    return kind !== null && restored.some((only) => leadsInto(only, main));
  };
}

/** Each data item is restored from some backup or dump, is excluded, or fails the Backups check. */
function listTrees({ data, images, database_servers, workloads }: Provider): string[] {
  const native = database_servers.filter(({ id }) =>
    workloads.some(({ name, image }) => name === id && image === null),
  );
  return [
    ...data.flatMap(({ path }) => path ?? []),
    ...images.flatMap(({ kind, names }) => (kind === 'program' ? names : [])),
    ...native.flatMap(({ data_directory }) => data_directory ?? []),
  ];
}

function filterOfSystems(
  systems: readonly Provider[],
  folders: ReadonlyMap<string, number>,
): (name: string) => boolean {
  const files = systems.flatMap((system) => system.files ?? []).map(({ path }) => path.slice(1));
  const trees = systems.flatMap(listTrees).map((path) => path.slice(1));
  // A backup of relative paths, or one below a dated folder, only shares the end of each path with the host.
  const hasFullPaths = [...trees, ...files.map(parentOf)].some((path) => path.includes('/') && folders.has(path));
  const filterOf = (paths: readonly string[]) => {
    const full = new Set(paths);
    const ends = new Set(paths.flatMap(suffixesOf));
    return (path: string): boolean =>
      hasFullPaths ? full.has(path) : ends.has(path) || suffixesOf(path).some((end) => full.has(end));
  };
  const isFile = filterOf([...files, ...trees]);
  const isTree = filterOf(trees);
  const inTrees = new Set([...folders.keys()].filter((folder) => prefixesOf(folder).some(isTree)));
  const ofServers = systems.map(filterOfServer);
  return (name) => inTrees.has(parentOf(name)) || isFile(name) || ofServers.some((isOfServer) => isOfServer(name));
}

/** Names the topmost folders of which nothing comes back. If those are too many, their parents stand for them. */
function summarize(left: Counts, totals: Counts, mixed: RegExp): UnrestoredFolder[] {
  const counts = countInFolders(left);
  const isLeftOut = (folder: string): boolean =>
    counts.get(folder) === totals.get(folder) && !isSharedFolder(folder) && !VOLUMES.test(folder);
  const found = [...left].map(([parent, files]) => {
    const top = mixed.exec(parent)?.[0] ?? prefixesOf(parent).find(isLeftOut) ?? parent;
    return { parts: top.split('/'), files };
  });
  const groupAt = (limit: number) => Map.groupBy(found, ({ parts }) => parts.slice(0, limit).join('/'));
  let depth = found.reduce((deepest, { parts }) => Math.max(deepest, parts.length), 0);
  while (depth > MIN_DEPTH && groupAt(depth).size > MAX_FOLDERS) depth -= 1;
  return [...groupAt(depth)].map(([path, group]) => ({
    path,
    files: group.reduce((sum, { files }) => sum + files, 0),
    total: totals.get(path) ?? 0,
  }));
}
