/**
 * Resolves an address to the backups stored there, without opening them. Shared by `prove`, checks and the nightly run.
 */
import { posix } from 'node:path';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { hasUnfinishedName } from '../../base/files/unfinished.ts';
import { FORMATS } from '../formats/registry.ts';
import { ANY_DEPTH, DEEPEST, type BackupLocation, type ListedFile } from '../../backups/sources/location.ts';
import { type BackupTime, dateBackup, nameWithDate } from '../../backups/names/made-at.ts';
import { isPattern, seriesPattern, isDated } from '../../backups/names/series.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { findDatedFolders, findFoldersOfCheck } from './dated-folders.ts';
import { type JoinedItem, joinFolders } from './join-folders.ts';
import { listBesidePieces } from './split-file.ts';
import { findAliases } from './duplicates.ts';

export interface FoundRestorePoint extends JoinedItem {
  /** Path relative to the requested location. */
  name: string;
  madeMs: number;
}

export interface TimestampedRestorePoint extends FoundRestorePoint {
  madeAt: BackupTime;
}

export interface FoundRestorePoints {
  /** The address without a trailing slash. */
  at: string;
  /** The folder that backup names are relative to. */
  base: string;
  /** True if the address is a single backup. It is listed first, followed by unrelated items found among its files. */
  isNamedAlone: boolean;
  /** Latest first. */
  copies: TimestampedRestorePoint[];
  /** Links and copies, such as `latest.sql`, that repeat one of `copies`. */
  aliases: TimestampedRestorePoint[];
  /** Files whose names mark them as incomplete, latest first. */
  unfinished: TimestampedRestorePoint[];
  /** Checksum files, logs, and folders that could not be listed. */
  others: TimestampedRestorePoint[];
}

type Known = Pick<BackupSpec, 'engine' | 'listedAs'>;

/**
 * @param spec set if the format is known. Everything at the address then belongs to one backup series: files that match
 * the pattern or are directly in the folder, or all keys with that prefix in an object store.
 */
export function findRestorePoints(address: string, place: BackupLocation, spec?: Known): Promise<FoundRestorePoints> {
  const marks = spec?.engine === undefined ? undefined : FORMATS[spec.engine].marks;
  const scope = marks && { depth: 1 + (marks.folder ? (marks.depth ?? DEEPEST) : 0) };
  return findInListing(address, place, () => place.list(address, scope), spec);
}

/** A mirror can be huge, so the deeper levels are only listed if some are outside the backups that were found. */
export async function findAtAnyDepth(address: string, place: BackupLocation): Promise<FoundRestorePoints> {
  const found = await findRestorePoints(address, place);
  if (found.others.every(({ closed }) => closed !== 'too-deep')) return found;
  const files = await place.listAllLevels?.(address);
  return files === undefined ? found : findInListing(address, place, async () => files);
}

async function findInListing(
  address: string,
  place: BackupLocation,
  list: () => Promise<ListedFile[]>,
  spec?: Known,
): Promise<FoundRestorePoints> {
  const engine = spec?.engine;
  const at = place.program === undefined ? address.replace(/\/+$/u, '') : address;
  const items: JoinedItem[] =
    place.program === undefined
      ? await listItems(list, at, place, spec)
      : [{ at: address, size: 0, mtimeMs: 0, folder: { engine: place.program, marks: [] } }];
  const named = items.find((item) => item.at === at && item.closed === undefined);
  const base = baseOf(at, named === undefined ? items : null);
  // For backward compatibility, a local check breaks ties by taking the first name.
  const tie = engine !== undefined && place.isLocal ? -1 : 1;
  const all = (named === undefined || engine === undefined ? items : [named])
    .map((item) => timestampCopy(item, base, place, item === named ? spec?.listedAs : undefined))
    .toSorted((a, b) => b.madeMs - a.madeMs || b.mtimeMs - a.mtimeMs || (a.name < b.name ? tie : -tie))
    .toSorted((a, b) => Number(b.at === at) - Number(a.at === at));
  const {
    copies = [],
    unfinished = [],
    others = [],
  } = Object.groupBy(all, (item) => {
    if (item.closed !== undefined) return 'others';
    if (item.at === at) return 'copies';
    if (isCompanionFile(item.at) && item.folder === undefined) return 'others';
    return hasUnfinishedName(item.at) ? 'unfinished' : 'copies';
  });
  const aliases = new Set(named === undefined ? findAliases(copies, place) : []);
  const distinct = copies.filter((copy) => !aliases.has(copy));
  return { at, base, isNamedAlone: named !== undefined, copies: distinct, aliases: [...aliases], unfinished, others };
}

/**
 * Finds the backups of a check with the `folder` engine in a bucket or on a remote.
 * Returns the dated subfolders of the address, or else the folders that it matches.
 * @param isOneCopy do not look for dated subfolders
 */
async function findRemoteFolders(at: string, place: BackupLocation, isOneCopy: boolean): Promise<ListedFile[]> {
  const listed = await place.list(at, { depth: ANY_DEPTH });
  const files = listed.filter((file) => isPattern(at) || file.at.startsWith(`${at}/`));
  const depth = at.split('/').length;
  const isSeries = !isOneCopy && !isPattern(at) && !isDated(posix.basename(at));
  const dated = isSeries ? foldersAt(depth + 1, files).filter((folder) => isDated(posix.basename(folder.at))) : [];
  return dated.length > 0 ? dated : foldersAt(depth, files);
}

/** A bucket has no folder times, so a folder is as recent as its latest file. */
function foldersAt(depth: number, files: readonly ListedFile[]): ListedFile[] {
  const inside = files.filter(({ at }) => at.split('/').length > depth);
  const groups = Map.groupBy(inside, ({ at }) => at.split('/', depth).join('/'));
  const now = Date.now();
  return [...groups].map(([at, own]) => ({
    at,
    size: own.reduce((sum, { size }) => sum + size, 0),
    mtimeMs: own.reduce((latest, { mtimeMs }) => Math.max(latest, Math.min(mtimeMs, now)), 0),
  }));
}

async function listItems(
  list: () => Promise<ListedFile[]>,
  at: string,
  place: BackupLocation,
  spec?: Known,
): Promise<JoinedItem[]> {
  const engine = spec?.engine;
  if (engine === 'folder') {
    const isOneCopy = spec?.listedAs !== undefined;
    const plain = place.isLocal ? findFoldersOfCheck(at, isOneCopy) : await findRemoteFolders(at, place, isOneCopy);
    if (plain.length > 0) return plain.map(asFolderOfFiles);
  }
  const marks = engine === undefined ? undefined : FORMATS[engine].marks;
  const files = await list();
  const beside = place.isLocal ? undefined : await listBesidePieces(files, place);
  const isNamed = (path: string): boolean => path === at || (isPattern(at) && posix.matchesGlob(path, at));
  const items = joinFolders(files, at, engine === undefined ? { beside } : { beside, engine, isNamed });
  if (marks === undefined) return place.isLocal ? joinDatedFolders(items, at) : items;
  const isFileNamed = files.length === 1 && files[0]?.at === at;
  // An explicitly requested file, such as toc.dat, is used as is.
  if (isFileNamed) return items[0]?.split === undefined ? files : items;
  if (place.isStore === true) {
    // These formats either have no single-file backups or keep other data next to their folders.
    const isOnlyFolders = marks.within !== undefined || (marks.bytes === undefined && items.some(isFolderCopy));
    return items.filter((item) => isFolderCopy(item) || (!isOnlyFolders && (!isPattern(at) || isMeant(item, isNamed))));
  }
  const inner = `${at}/${marks.within ?? ''}`;
  const folder = marks.within !== undefined && files.some((file) => file.at.startsWith(`${inner}/`)) ? inner : at;
  return items.filter((item) => posix.dirname(item.at) === folder || isMeant(item, isNamed));
}

const isFolderCopy = ({ folder }: JoinedItem): boolean => folder !== undefined;
const isMeant = (item: JoinedItem, isNamed: (path: string) => boolean): boolean =>
  (item.split?.pieces ?? [item]).some(({ at }) => isNamed(at));
const asFolderOfFiles = (folder: JoinedItem): JoinedItem => ({ ...folder, folder: { engine: 'folder', marks: [] } });

function joinDatedFolders(items: readonly JoinedItem[], at: string): JoinedItem[] {
  const folders = findDatedFolders(at, items);
  return [
    ...items.filter((item) => !folders.some((folder) => item.at.startsWith(`${folder.at}/`))),
    ...folders.map(asFolderOfFiles),
  ];
}

/** @param items null if the address is a single backup */
function baseOf(at: string, items: readonly JoinedItem[] | null): string {
  const parent = posix.dirname(at);
  if (items === null) return seriesPattern(posix.basename(parent)) === '*' ? posix.dirname(parent) : parent;
  return items.every((item) => item.at.startsWith(`${at}/`)) ? at : posix.dirname(at.replace(/[*?[{].*$/su, '*'));
}

/** @param listedAs the backup's name in an earlier listing of the whole series */
export function timestampCopy(
  item: JoinedItem,
  base: string,
  place: BackupLocation,
  listedAs?: string,
): TimestampedRestorePoint {
  // The address may be inside the backup's folder.
  const name = item.at.slice(base.length).replace(/^\//u, '') || posix.basename(item.at);
  const format = place.isLocal && item.folder?.engine != null ? FORMATS[item.folder.engine] : null;
  const stated = format === null || 'repository' in format ? undefined : format.statedTime?.(item.at);
  const mtimeMs = stated?.at ?? item.mtimeMs;
  const madeAt = dateBackup({ name: nameWithDate(item.at, listedAs ?? name), fileMs: mtimeMs, stated });
  return { ...item, name, mtimeMs, madeAt, madeMs: madeAt.at };
}

/** Stores differ in the precision of a time, and the time of a folder depends on how it was listed. */
export const revisionOf = ({ size, mtimeMs, folder }: FoundRestorePoint): string =>
  folder === undefined ? `${size}@${Math.floor(mtimeMs / 1000)}` : String(size);
