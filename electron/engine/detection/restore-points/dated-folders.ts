/**
 * Finds dated or rotated folders that are plain-file backups. A folder that contains only dumps does not qualify,
 * because each dump is its own backup.
 */
import { existsSync, globSync, readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { type FoundFile, isFolder, listFiles } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { readHead } from '../../backups/core/restored-files.ts';
import { detectFormat } from '../formats/registry.ts';
import { detectCompression, uncompressedHead } from '../../backups/layers/compression.ts';
import { detectEncryption } from '../../backups/layers/detect-encryption.ts';
import type { ListedFile } from '../../backups/sources/location.ts';
import { detectUnopenedKind } from '../formats/unopened-kinds.ts';
import { ROTATED, timeOfFolder, measureFolder } from './folder-time.ts';
import { isDated, isPattern, seriesPattern, untaggedPattern } from '../../backups/names/series.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { joinFolders } from './join-folders.ts';
import { anyExtension, hasBackupName } from '../../backups/names/extensions.ts';

/** A dated folder with fewer files is more likely left over from a failed job. */
export const MIN_FILES = 6;
/** Number of large files near the top level that are sniffed to see whether they are backups. */
const MAX_SNIFFED = 20;
export const JOB_FILES = new RegExp(`${anyExtension('job')}$|SUMS$`, 'iu');

type Item = ListedFile & { folder?: unknown };

/**
 * Local paths only.
 * @param at the requested path: a dated folder, its parent, or a pattern
 * @param items the listing of `at`
 */
export function findDatedFolders(at: string, items: readonly Item[]): ListedFile[] {
  const named = isPattern(at) && !existsSync(at) ? globSync(at).map((path) => toSlashes(path)) : [at, ...foldersIn(at)];
  const dated = named.filter((path) => isDated(posix.basename(path)) && isFolder(path));
  const outermost = dated.includes(at) ? [at] : dated;
  const seriesOf = (path: string): string => seriesPattern(posix.basename(path));
  return [...Map.groupBy(outermost, seriesOf).values()].flatMap((series) => {
    const copies = series
      .map((path) => ({ at: path, mtimeMs: timeOfFolder(path) }))
      .toSorted((a, b) => b.mtimeMs - a.mtimeMs);
    // An empty folder still belongs to its series.
    const all = series.includes(at)
      ? foldersIn(posix.dirname(at)).filter((path) => seriesOf(path) === seriesOf(at))
      : series;
    const judged = [...new Set([...copies.slice(0, 1).map((copy) => copy.at), ...all.slice(0, 1), ...all.slice(-2)])];
    const isPlain = !judged.some((path) => holdsBackups(path, items)) && judged.some(holdsFiles);
    if (!isPlain && !areWholeSystems(judged, at, items)) return [];
    return copies.map((copy, index) => ({
      ...copy,
      size: bytesOf(index === 0 ? listFiles(copy.at) : below(copy.at, items)),
    }));
  });
}

/**
 * For a check with the `folder` engine: returns the dated subfolders of the address, or else the folders that it
 * matches.
 * @param isOneCopy do not look for dated subfolders
 */
export function findFoldersOfCheck(at: string, isOneCopy: boolean): ListedFile[] {
  const copies = isOneCopy || isDated(posix.basename(at)) ? [] : foldersIn(at);
  const named = isPattern(at) && !existsSync(at) ? globSync(at).map((path) => toSlashes(path)) : [at];
  return (copies.length > 0 ? copies : named)
    .filter((path) => isFolder(path))
    .map((path) => ({ at: path, ...measureFolder(path) }));
}

/** Filters out files by directory entry type, because calling stat on 10,000 backups is slow. */
const foldersIn = (folder: string): string[] =>
  (attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [])
    .filter((entry) => !entry.isFile() && !entry.name.startsWith('.'))
    .map(({ name }) => name)
    .toSorted()
    .map((name) => `${folder}/${name}`)
    .filter((path) => isDated(posix.basename(path)) && isFolder(path));
const below = (folder: string, items: readonly Item[]): Item[] =>
  items.filter(({ at }) => `${at}/`.startsWith(`${folder}/`));
const bytesOf = (files: readonly Pick<FoundFile, 'size'>[]): number => files.reduce((sum, { size }) => sum + size, 0);

const isBackup = (item: Item): boolean => item.folder !== undefined || hasBackupName(item.at);

/** Returns true if there is a backup in the top two levels, or if backups outnumber other files. */
function holdsBackups(folder: string, items: readonly Item[]): boolean {
  if (items.some((item) => item.folder !== undefined && folder.startsWith(`${item.at}/`))) return true;
  const inside = below(folder, items).filter(({ at }) => !JOB_FILES.test(at));
  const near = inside.filter(({ at }) => at.slice(folder.length + 1).split('/').length <= 2);
  const largest = (inside.length < MIN_FILES ? inside : near).toSorted((a, b) => b.size - a.size).slice(0, MAX_SNIFFED);
  return near.some(isBackup) || inside.filter(isBackup).length * 2 > inside.length || largest.some(beginsAsBackup);
}

/**
 * Detects a dump stored next to the application's folders. The dated folder is then the backup, and the dump is a part
 * of it.
 * @param folders latest first. If the latest lacks a dump that the others have, the dumps remain separate backups, so
 * that the gap is reported
 */
function areWholeSystems(folders: readonly string[], named: string, items: readonly Item[]): boolean {
  if (items.some((item) => item.folder !== undefined && folders.some((one) => `${one}/`.startsWith(`${item.at}/`))))
    return false;
  const nights = folders.map((folder) => {
    // If a single dated folder was requested, its siblings have not been listed yet.
    const all = folders.includes(named) && folder !== named ? listNightlyRun(folder) : below(folder, items);
    const inside = all
      .filter(({ at }) => !JOB_FILES.test(at))
      .map((item) => ({ name: item.at.slice(folder.length + 1), isBackup: isBackup(item) }));
    const backups = inside.filter((one) => one.isBackup).map(({ name }) => name);
    const plain = inside.filter((one) => !one.isBackup && one.name.includes('/') && !isCompanionFile(one.name)).length;
    const near = backups.filter((name) => name.split('/').length <= 2).map((name) => untaggedPattern(name));
    return { near, hasFiles: plain >= MIN_FILES && plain > backups.length && near.length > 0 };
  });
  const newest = new Set(nights[0]?.near);
  return nights.some(({ hasFiles }) => hasFiles) && nights.every(({ near }) => near.every((name) => newest.has(name)));
}

function listNightlyRun(folder: string): Item[] {
  const files = attempt(() => listFiles(folder)) ?? [];
  return joinFolders(
    files.map(({ path, ...file }) => ({ ...file, at: toSlashes(path) })),
    folder,
  );
}

/** Compression alone does not indicate a backup: Office documents are zip files, and logs are gzipped. */
export function beginsAsBackup({ at }: Item): boolean {
  const outer = readHead(at);
  if (outer === null || detectCompression(outer) === 'zip') return false;
  const head = uncompressedHead(outer);
  return head === null || (detectFormat(head) ?? detectUnopenedKind(head) ?? detectEncryption(at)) != null;
}

function holdsFiles(folder: string): boolean {
  let missing = ROTATED.test(folder) ? 1 : MIN_FILES;
  const folders = [folder];
  for (const parent of folders)
    for (const entry of readdirSync(parent, { withFileTypes: true })) {
      if (entry.isDirectory()) folders.push(`${parent}/${entry.name}`);
      if (entry.isFile() && !JOB_FILES.test(entry.name) && !hasBackupName(entry.name)) missing -= 1;
      if (missing === 0) return true;
    }
  return false;
}
