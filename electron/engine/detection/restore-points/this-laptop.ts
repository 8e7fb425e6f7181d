/** Lists and reads backups in a local folder or on a mounted share. */
import {
  createReadStream,
  createWriteStream,
  existsSync,
  globSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import { isDated, isPattern } from '../../backups/names/series.ts';
import {
  ANY_DEPTH,
  DEEPEST,
  NO_BACKUPS,
  type BackupLocation,
  type ListedFile,
} from '../../backups/sources/location.ts';
import { FORMAT_IDS, repositoryOf } from '../formats/registry.ts';
import { hasBackupName } from '../../backups/names/extensions.ts';

export const THIS_LAPTOP: BackupLocation = {
  isLocal: true,
  list: async (at, scope) => listLevels(at, scope?.depth ?? DEEPEST, scope !== undefined),
  listAllLevels: async (at) => listLevels(at, ANY_DEPTH, false),
  neighbours: async (at) => namesInFolder(dirname(at)).map((name) => `${dirname(at)}/${name}`),
  danglingLinks: (folder) =>
    (attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [])
      .filter((entry) => entry.isSymbolicLink() && !existsSync(join(folder, entry.name)))
      .map(({ name }) => ({ name, target: readlinkSync(join(folder, name)) })),
  copyBeginning: (at, bytes, to) =>
    pipeline(createReadStream(at, { end: bytes - 1 }), createWriteStream(to, { mode: 0o600 })),
};

function listLevels(at: string, depth: number, isForCheck: boolean): ListedFile[] {
  if (!isPattern(at) || existsSync(at)) return walk(at.replaceAll(sep, '/'), depth, isForCheck, []);
  return withoutAliases(globSync(at)).flatMap((path) => walkInner(path.replaceAll(sep, '/'), depth, isForCheck, []));
}

/** Leaves out the undated links to other matches. */
function withoutAliases(paths: readonly string[]): readonly string[] {
  const isLink = (path: string): boolean => attempt(() => lstatSync(path).isSymbolicLink()) === true;
  const links = new Set(paths.filter((path) => !isDated(basename(path)) && isLink(path)));
  if (links.size === 0) return paths;
  const targetOf = (path: string): string => attempt(() => realpathSync.native(path)) ?? path;
  const targets = new Set(paths.filter((path) => !links.has(path)).map(targetOf));
  return paths.filter((path) => !links.has(path) || !targets.has(targetOf(path)));
}

/** @param above The real paths of the folders that led here. A link back to one of them would never end. */
function walk(path: string, depth: number, isForCheck: boolean, above: readonly string[]): ListedFile[] {
  const state = statSync(path, { throwIfNoEntry: false });
  if (state?.isFile() === true) return [{ at: path, size: state.size, mtimeMs: state.mtimeMs }];
  if (state?.isDirectory() !== true) return [];
  const real = realpathSync(path);
  if (above.includes(real)) return [];
  if (depth === 0) return [{ at: path, size: 0, mtimeMs: state.mtimeMs, closed: 'too-deep' }];
  const chain = [...above, real];
  const marks = isForCheck ? [] : FORMAT_IDS.flatMap((engine) => repositoryOf(engine)?.marksIn(path) ?? []);
  const inside = readdirSync(path, { withFileTypes: true })
    // In a repository, list only the marker files and any dumps stored next to them.
    .filter(({ name }) => !NO_BACKUPS.test(name) && (marks.length === 0 || hasBackupName(name)))
    .filter((entry) => !entry.isSymbolicLink() || isFollowed(join(path, entry.name), path, isForCheck))
    .flatMap(({ name }) => walkInner(`${path.replace(/(?<=^[a-z]:)\/$/iu, '')}/${name}`, depth - 1, isForCheck, chain)); // D:/ already ends in a slash.
  return [...marks.flatMap((mark) => walk(mark, 1, false, [])), ...inside];
}

function walkInner(path: string, depth: number, isForCheck: boolean, above: readonly string[]): ListedFile[] {
  try {
    return walk(path, depth, isForCheck, above);
  } catch (thrown) {
    // In a folder with read but no execute permission, even stat fails for every entry.
    if (!['EACCES', 'EPERM'].includes(errorCode(thrown)) || !existsSync(path)) throw thrown;
    return [{ at: path, size: 0, mtimeMs: 0, closed: 'unreadable' }];
  }
}

/**
 * A link such as `latest.dump` is an alias for a backup. Checks follow it anyway, because their address may not cover
 * the link target.
 */
function isFollowed(link: string, folder: string, isForCheck: boolean): boolean {
  const target = attempt(() => realpathSync(link));
  return target !== null && (isForCheck || !`${target}${sep}`.startsWith(`${realpathSync(folder)}${sep}`));
}
