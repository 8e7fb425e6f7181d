/** Decides which folder of a backup replaces a target. A restore and the comparison with production share this rule. */
import { posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { listSome } from '../contents/list-some.ts';
import { parentOf, plainPath } from './entry-tree.ts';

export interface SelectedContent {
  /** Path inside the backup. */
  top: string;
  /** Null if the whole folder is replaced. */
  names: string[] | null;
}

export interface BackupTree {
  /** The paths that `only` matches, or null if it selects everything. */
  matches: readonly string[] | null;
  /** The folders that a repository's snapshot was taken of. */
  savedPaths: readonly string[];
  isFolder(path: string): boolean;
  namesIn(folder: string): string[];
}

/**
 * @param knownAs The path of the target in production.
 * @throws EngineError `usage` if `only` is ambiguous
 */
export function selectContent(tree: BackupTree, only: string | undefined, knownAs: string): SelectedContent {
  const { matches } = tree;
  if (matches === null)
    return { top: only === '.' ? '' : findFolderOfTarget(tree, plainPath(knownAs) ?? ''), names: null };
  const depthOf = (path: string): number => path.split('/').length;
  const least = matches.reduce((depth, path) => Math.min(depth, depthOf(path)), Infinity);
  const paths = matches.filter((path) => depthOf(path) === least);
  const [first = ''] = paths;
  // ARCHIVE/. is the entire content of a nested archive, even if that is a single folder.
  if (only?.endsWith('/.') === true) return { top: parentOf(first), names: null };
  if (paths.length === 1 && tree.isFolder(first)) return { top: first, names: null };
  if (paths.some((path) => parentOf(path) !== parentOf(first)))
    throw new EngineError('usage', `Several paths in the backup match ${only ?? ''}: ${listSome(paths)}.`);
  return { top: parentOf(first), names: paths.map((path) => posix.basename(path)) };
}

/** The paths in a backup can be absolute, relative to the target's parent folder, or relative to the target itself. */
function findFolderOfTarget(tree: BackupTree, path: string): string {
  if (path.includes('/') && tree.isFolder(path)) return path;
  const chain: string[] = [];
  for (let at = ''; ;) {
    const [name, ...others] = tree.namesIn(at);
    at = posix.join(at, name ?? '');
    if (name === undefined || others.length > 0 || !tree.isFolder(at)) break;
    chain.push(at);
  }
  const [saved = '', ...more] = tree.savedPaths;
  return (
    chain.findLast((folder) => `/${path}`.endsWith(`/${folder}`)) ??
    chain.findLast((folder) => more.length === 0 && saved.endsWith(`/${folder}`)) ??
    chain.findLast((folder) => posix.basename(folder) === posix.basename(path)) ??
    ''
  );
}
