/** Finds the restored files that are themselves dumps, databases or archives, and assigns each a role. */
import { posix } from 'node:path';
import { toSlashes } from '../../base/platform/paths.ts';
import { type FoundLayout, isRebuilt, layoutOfPart } from '../applications/find-layouts.ts';
import type { FoundRestorePoint } from '../restore-points/find-restore-points.ts';
import { type JoinedItem, filterJoinable, joinFolders } from '../restore-points/join-folders.ts';
import { possiblePieces } from '../restore-points/split-file.ts';
import { type FileList, filesWithPrefix, findFile, namesOfFiles } from '../../backups/core/file-list.ts';
import { commonFolder, isAvailable, listWholeBackup, type RestoredFiles } from '../../backups/core/restored-files.ts';
import { FORMATS, repositoryOf } from '../formats/registry.ts';
import { isOfWorkingCopy } from '../../backups/formats/git/temp-repository.ts';
import { endsIn, hasBackupName, kindOfExtension } from '../../backups/names/extensions.ts';
import { FOREIGN_FOLDERS } from '../../backups/names/folders.ts';
import { BACKUP_WORD, marksProject, MAY_BE_PART, UNNAMED_DUMP } from '../../backups/names/part-names.ts';
import { isChecksumList } from '../../backups/core/sums-beside.ts';
import { isNearTop, mayBeUnused, MAX_SHARE, type PartRole, type PartSigns, roleOfPart } from './role-of-part.ts';
import { type Sniffed, sniffPart } from './sniff-part.ts';
import { dateParts, type PartDates } from './date-parts.ts';

export interface FoundPart extends FoundRestorePoint, PartDates, Pick<PartSigns, 'named' | 'share'> {
  role: PartRole;
  sniffed: Sniffed;
  /** True if having no rows is not a fault. */
  mayBeUnused: boolean;
  /** Layout of the application that declares this part. */
  layout?: FoundLayout | undefined;
}

/** Returns true if a fault in this part fails the backup. */
export const isEssential = ({ role, mayBeUnused: isOptional }: FoundPart): boolean => role === 'main' && !isOptional;

/** Returns true for an older dump or database of a series. An older archive may be the base of a later one. */
export const isSuperseded = ({ rank, named }: FoundPart): boolean =>
  rank > 0 && (named === 'dump' || named === 'database');

/** A top-level folder with more entries is treated as a collection of user files. */
const MAX_AT_TOP = 50;
/** Number of large files with inconclusive names whose first bytes are sniffed. */
const MAX_SNIFFED = 200;
/** These may follow the name of a part in the names of its other files. See `possibleOwners`. */
const SEPARATORS = '/._-';
const SOURCE_FILE = endsIn('source');

type UndatedPart = Omit<FoundPart, keyof PartDates>;
type Item = JoinedItem & Pick<FoundPart, 'name' | 'sniffed' | 'named'>;

/**
 * Returns the parts, latest and largest first.
 * @param mayReadAgain If false, a split file is ignored unless its pieces are on disk.
 */
export async function findParts(
  files: RestoredFiles,
  layouts: readonly FoundLayout[],
  mayReadAgain = true,
): Promise<FoundPart[]> {
  // Pieces of a split file can only be distinguished from numbered backups by their content.
  const pieces = possiblePieces(namesOfFiles(files.list));
  const readsPieces = mayReadAgain || pieces.every((name) => isAvailable(files, name));
  const root = toSlashes(await files.onDisk(readsPieces ? pieces : []));
  // The roles depend on the whole backup, which takes long to examine for each folder of a server.
  if (files.omitted !== undefined && !mayHaveParts(files, root, layouts)) return [];
  const omittedPieces = possiblePieces(namesOfFiles(files.omitted ?? []));
  const found = chooseParts(files, root, layouts, new Set(omittedPieces.concat(readsPieces ? [] : pieces)));
  const isExtracted = ({ name }: UndatedPart): boolean =>
    findFile(files.list, name) !== undefined || filesWithPrefix(files.list, `${name}/`).some(() => true);
  const parts = files.omitted === undefined ? found : found.filter(isExtracted);
  // Only a limited number of parts is opened, and the latest of each series must be among them.
  return dateParts(parts, files).toSorted((a, b) => a.rank - b.rank);
}

/** Returns those of `names` that are read when the parts are opened. */
export function filesOfParts(parts: readonly FoundPart[], names: Iterable<string>): string[] {
  if (parts.length === 0) return [];
  const chosen = new Set(parts.map(({ name }) => name));
  const folders = new Set(parts.map(({ name }) => posix.dirname(name)));
  const lengths = [...new Set(parts.map(({ name }) => name.length))];
  const isOwnedBy = (name: string, length: number): boolean =>
    (length === name.length || SEPARATORS.includes(name[length] ?? ' ')) && chosen.has(name.slice(0, length));
  const belongs = (name: string): boolean => chosen.has('.') || lengths.some((length) => isOwnedBy(name, length));
  const isRead = (name: string): boolean => belongs(name) || (isChecksumList(name) && folders.has(posix.dirname(name)));
  return Iterator.from(names).filter(isRead).toArray();
}

/** Includes every item at the top, because their number decides the roles. */
function listCandidates(
  list: FileList,
  common: string,
  { root, layouts }: { root: string; layouts: readonly FoundLayout[] },
): JoinedItem[] {
  const isNamed = (name: string): boolean =>
    !name.includes('/', common.length) ||
    MAY_BE_PART.test(name.slice(common.length)) ||
    layoutOfPart(layouts, name) !== undefined;
  return listItems(list, { root, isNamed, largest: MAX_SNIFFED });
}

function sniffItems(
  all: readonly JoinedItem[],
  common: string,
  { restored, root, layouts }: { restored: RestoredFiles; root: string; layouts: readonly FoundLayout[] },
): Item[] {
  return all.flatMap((item, rank): Item[] => {
    const name = item.at.slice(root.length + 1) || '.';
    const mayBePart = rank < MAX_SNIFFED || item.folder !== undefined || MAY_BE_PART.test(name.slice(common.length));
    if ((!mayBePart && layoutOfPart(layouts, name) === undefined) || isRebuilt(layouts, name)) return [];
    const sniffed = sniffPart(item, name, restored);
    if (isVolumeIndex(name, restored)) return [];
    return [{ ...item, name, sniffed, named: nameSays({ ...item, name, sniffed }) }];
  });
}

const isOrdinary = ({ name, sniffed, named }: Item, layouts: readonly FoundLayout[]): boolean =>
  named === null && (sniffed === 'text' || sniffed === 'other') && layoutOfPart(layouts, name) === undefined;

function mayHaveParts(restored: RestoredFiles, root: string, layouts: readonly FoundLayout[]): boolean {
  const items = sniffItems(listCandidates(restored.list, '', { root, layouts }), '', { restored, root, layouts });
  return items.some((item) => item.folder !== undefined || item.split !== undefined || !isOrdinary(item, layouts));
}

function chooseParts(
  restored: RestoredFiles,
  root: string,
  layouts: readonly FoundLayout[],
  unreadable: ReadonlySet<string>,
): UndatedPart[] {
  // A part's role depends on its share of the whole backup, and must be the same in a restore as in the test.
  const whole = listWholeBackup(restored);
  const list = unreadable.size === 0 ? whole : whole.filter(({ name }) => !unreadable.has(name));
  const common = commonFolder(list);
  const all = listCandidates(list, common, { root, layouts });
  const items = sniffItems(all, common, { restored, root, layouts });
  const bytes = list.reduce((sum, { size }) => sum + size, 0);
  const shareOf = (size: number): number => (bytes === 0 ? 1 : size / bytes);
  const atTop = all.filter(({ at }) => !at.includes('/', root.length + 1 + common.length)).length;
  const packed = items.filter(({ name, named }) => named !== null && isNearTop(name.slice(common.length)));
  const isBundle = shareOf(packed.reduce((sum, { size }) => sum + size, 0)) > MAX_SHARE;
  const top = atTop > MAX_AT_TOP || FOREIGN_FOLDERS.test(common) ? 'collection' : isBundle ? 'bundle' : 'other';
  const withSql = Map.groupBy(items.filter(isWrittenSql), ({ name }) => posix.dirname(name));
  let sourceTrees: SourceTrees | undefined;
  return items.flatMap((item): UndatedPart[] => {
    const { name, sniffed, named } = item;
    const layout = layoutOfPart(layouts, name);
    const isAlone = all.length === 1 && (hasBackupName(name) || !posix.basename(name).includes('.'));
    if (isOrdinary(item, layouts) && !isAlone) return [];
    sourceTrees ??= findSourceTrees(list);
    const signs: PartSigns = {
      sniffed,
      named,
      top,
      path: name.slice(common.length),
      share: shareOf(item.size),
      isInSourceTree: isInSourceTree(name, sourceTrees),
      isAmongSql: withSql.get(posix.dirname(name))?.some((other) => other !== item) === true,
    };
    const isCertain = layout !== undefined || (isAlone && !isDoubtful(item));
    const role = isCertain ? 'main' : item.folder === undefined ? roleOfPart(signs) : roleOfFolder(item, signs);
    if (role === null) return [];
    const found = { ...item, madeMs: item.mtimeMs, share: signs.share, layout };
    return [{ ...found, role, mayBeUnused: !isCertain && mayBeUnused(signs) }];
  });
}

/** Docker keeps a Bolt database next to its volumes, and creates it again on a new host. */
function isVolumeIndex(name: string, files: RestoredFiles): boolean {
  if (posix.basename(name) !== 'metadata.db') return false;
  // A database host's backup may exclude every volume.
  if (`/${name}`.endsWith('/docker/volumes/metadata.db')) return true;
  const isVolume = (folder: string): boolean =>
    folder.endsWith('/_data') && posix.join(folder, '../..') === posix.dirname(name);
  return [...files.folders()].some(isVolume) || files.list.some((file) => isVolume(posix.dirname(file.name)));
}

const isDoubtful = ({ folder }: Item): boolean => folder?.unopened?.isDoubtful === true;
const isWrittenSql = ({ named, sniffed }: Item): boolean => named === 'dump' && sniffed === 'text';

function roleOfFolder(item: Item, signs: PartSigns): PartRole | null {
  const { path, sniffed } = signs;
  const engine = item.folder?.engine;
  // Package managers cache hundreds of git repositories, which are not worth listing.
  const isNumerous = engine != null && FORMATS[engine].content.isNumerous === true;
  if (FOREIGN_FOLDERS.test(path) && (sniffed !== 'dump' || isNumerous)) return null;
  if (isDoubtful(item)) return 'side';
  if (isOfWorkingCopy(item.name)) return isNearTop(path) ? 'side' : null;
  if (sniffed === 'dump') return roleOfPart(signs);
  if (repositoryOf(engine) !== null) return isNearTop(path) ? 'main' : 'side';
  return BACKUP_WORD.test(path) || signs.share > MAX_SHARE ? 'main' : null;
}

function nameSays({ name, folder, split, sniffed }: Omit<Item, 'named'>): FoundPart['named'] {
  const base = split?.name ?? posix.basename(name);
  // macOS stores the attributes of NAME in ._NAME.
  if (folder !== undefined || base.startsWith('._')) return null;
  if (UNNAMED_DUMP.test(name)) return 'dump';
  const kind = kindOfExtension(base);
  if (kind !== 'ambiguous') return kind;
  if (sniffed === 'dump' || sniffed === 'database') return sniffed;
  if (/(?<!thumbs)\.db\b/iu.test(base)) return sniffed === 'failed-job' || sniffed === 'hidden' ? 'database' : null;
  // Editors leave empty .bak files, and Windows leaves empty .dmp files.
  return sniffed === 'hidden' || (sniffed === 'failed-job' && !/\.(?:bak|dmp)$/iu.test(base)) ? 'dump' : null;
}

interface SourceTrees {
  /** Folders that contain a project manifest, with a trailing slash. */
  projects: Set<string>;
  /** Folders that contain source files. */
  withCode: Set<string>;
}

function findSourceTrees(list: FileList): SourceTrees {
  const trees: SourceTrees = { projects: new Set(), withCode: new Set() };
  for (const { name } of list) {
    const start = name.lastIndexOf('/') + 1;
    if (marksProject(name.slice(start))) trees.projects.add(name.slice(0, start));
    if (name.endsWith('.git/HEAD')) trees.projects.add(name.slice(0, -'.git/HEAD'.length));
    if (SOURCE_FILE.test(name)) trees.withCode.add(name.slice(0, start));
  }
  return trees;
}

function isInSourceTree(name: string, { projects, withCode }: SourceTrees): boolean {
  const folders = ['', ...[...name.matchAll(/\//gu)].map(({ index }) => name.slice(0, index + 1))];
  return withCode.has(folders.at(-1) ?? '') || folders.some((folder) => projects.has(folder));
}

/** A part includes its own file, its content if it is a folder, and companion files such as `-wal` and `.sha256`. */
export function possibleOwners(name: string): string[] {
  return ['.', name, ...[...name.matchAll(/[/._-]/gu)].map(({ index }) => name.slice(0, index))];
}

interface Selection {
  /** The folder that the names are relative to. */
  root: string;
  /** Selects the files that are needed whatever their size. */
  isNamed(name: string): boolean;
  /** This many of the largest items keep their rank. */
  largest: number;
}

/**
 * Lists the items of a backup that the search for parts can tell apart. A server has too many files to join and sort
 * all. Returns the items by size, largest first. It leaves out the single files that are neither named nor large.
 */
export function listItems(list: FileList, { root, isNamed, largest }: Selection): JoinedItem[] {
  const isJoinable = filterJoinable(list, root);
  const isNeeded = new Uint8Array(list.length);
  const sizesOfRest = new Float64Array(list.length);
  Iterator.from(list).forEach(({ name, size }, index) => {
    isNeeded[index] = Number(isNamed(name) || isJoinable(name));
    sizesOfRest[index] = isNeeded[index] === 1 ? -1 : size;
  });
  const smallest = sizesOfRest.sort().at(-largest) ?? -1;
  let tiesLeft = largest;
  const selected = list.filter(
    ({ size }, index) => isNeeded[index] === 1 || size > smallest || (size === smallest && tiesLeft-- > 0),
  );
  const placed = Array.from(selected, ({ name, size, mtimeMs }) => ({ at: `${root}/${name}`, size, mtimeMs }));
  return joinFolders(placed, root, { isInsideBackup: true }).toSorted((a, b) => b.size - a.size);
}
