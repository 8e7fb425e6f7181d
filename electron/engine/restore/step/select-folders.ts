/** Finds the folders of a repository's listing that a step and the later ones restore. No side effects. */
import { posix } from 'node:path';
import { nullIfRefused } from '../../../contract/errors.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { RepositorySource } from '../../backups/core/repository-source.ts';
import type { RestoredFile } from '../../backups/core/restored-files.ts';
import { NOT_LITERAL } from '../../backups/formats/plan-extraction.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { idOfPath, indexListing, type ListingIndex } from '../../backups/target-restore/listing-index.ts';
import { TargetUnable } from '../../backups/target-restore/target-commands.ts';
import type { ListOmitted } from '../../backups/target-restore/target-files.ts';
import { type FolderRules, isInside } from './plan-content.ts';
import { type BackupTree, selectContent } from '../../backups/streamed/select-content.ts';
import type { BackupFolder } from '../../backups/target-restore/folder-restore.ts';

/** @throws TargetUnable unless the step restores one whole folder */
export function selectOwnFolder(
  source: RepositorySource,
  { request, savedPaths, rootGuard }: FolderRules,
): BackupFolder {
  const index = indexListing(source);
  const path = findFolder(index, request, savedPaths);
  if (path === null) throw new TargetUnable('the step does not select one folder of the repository');
  if (path === '' && rootGuard?.findProblem(index.names()) != null)
    throw new TargetUnable('the backup also has other data');
  return measureFolder(source, path, request.target, request.prefix);
}

/** Leaves out a folder that is inside another one, because it would be moved with that. */
export function selectOtherFolders(
  source: RepositorySource,
  own: BackupFolder | null,
  requests: readonly StageRequest[],
  savedPaths: readonly string[],
): BackupFolder[] {
  const folders = own === null ? [] : [own];
  for (const request of requests) {
    const found = findFolder(indexListing(source), request, savedPaths);
    const { volume, target } = request;
    const destination = volume === undefined ? target : `${volume.engine}:${volume.name}`;
    if (found === null || !/^(?:\/|docker:|podman:)\P{Cc}*$/u.test(destination)) continue;
    const overlaps = ({ path }: BackupFolder): boolean =>
      path === found || isInside(found, path) || isInside(path, found);
    if (!folders.some(overlaps)) folders.push(measureFolder(source, found, destination, request.prefix));
  }
  return folders.filter((folder) => folder !== own);
}

/** Adds to the backup's summary a file for each path that a check will look for. */
export function createOmittedLister(
  source: RepositorySource,
  { path }: BackupFolder,
  holds: readonly string[],
): ListOmitted {
  const index = indexListing(source);
  const exampleOf = (folder: string): string[] => [index.folders.get(folder)?.example ?? []].flat();
  const toFile = (name: string, size = 0): RestoredFile => ({ name, size, mtimeMs: 0 });
  const findHeld = (pattern: string): string[] =>
    index
      .listMatches(pattern)
      .flatMap(({ name, type }) => (type === 'file' ? name : exampleOf(name)))
      .slice(0, 1);
  return (links) => {
    const omitted = index.summarize().filter(({ name }) => !isInside(name, path));
    const named = new Set(omitted.map(({ name }) => name));
    const linked = [...links.values()].flatMap((target) => (target.startsWith('/') ? exampleOf(target.slice(1)) : []));
    for (const name of new Set([...holds.flatMap(findHeld), ...linked]))
      if (!named.has(name) && !isInside(name, path)) omitted.push(toFile(name));
    return omitted.length === 0 ? undefined : omitted;
  };
}

function measureFolder(source: RepositorySource, path: string, destination: string, prefix: string): BackupFolder {
  const { files = 0, bytes = 0 } = indexListing(source).folders.get(path) ?? {};
  return { id: idOfPath(source, path), prefix, path, destination, files, bytes };
}

function findFolder(index: ListingIndex, request: StageRequest, savedPaths: readonly string[]): string | null {
  const { only } = request.backup;
  if (request.into !== 'folder') return null;
  const tree: BackupTree = {
    matches: only === undefined || only === '.' ? null : index.listMatches(only).map(({ name }) => name),
    savedPaths,
    isFolder: (path) => index.folders.has(path),
    namesIn(folder) {
      const paths = [...index.folders.keys()].filter((path) => path !== '' && parentOf(path) === folder);
      for (const { name, type } of index.entries) if (type !== 'folder' && parentOf(name) === folder) paths.push(name);
      return paths.map((path) => posix.basename(path));
    },
  };
  if (tree.matches?.length === 0) return null;
  const selected = nullIfRefused(() => selectContent(tree, only, request.known_as));
  const isWhole = selected?.names === null && selected.top === selected.top.trim();
  return isWhole && !NOT_LITERAL.test(selected.top) ? selected.top : null;
}
