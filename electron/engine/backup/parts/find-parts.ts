/**
 * Which of the restored files are backups themselves. A backup's own parts are not its users' files: a broken dump near the top
 * fails the backup, and a broken zip among the uploads was broken before.
 */
import { posix } from 'node:path';
import { toSlashes } from '../../base/platform/paths.ts';
import { type FoundLayout, isRebuilt, layoutOfPart } from '../applications/find-layouts.ts';
import { FILES } from '../contents/content.ts';
import { USERS_FOLDERS } from '../names/users-folders.ts';
import type { FoundCopy } from '../copies/find-copies.ts';
import { joinFolders } from '../copies/join-folders.ts';
import { hasBackupName, seriesPattern } from '../names/series.ts';
import { possiblePieces } from '../copies/split-file.ts';
import { detectEngine, FORMATS, repositoryOf } from '../formats/formats.ts';
import { detectCompression } from '../layers/compression.ts';
import { detectUnopenedKind } from '../formats/unopened-kinds.ts';
import { type RestoredFiles, commonFolder } from '../core/restored-files.ts';
import { isChecksumList } from '../names/sums-beside.ts';
import { findFarDumps } from './far-dumps.ts';
import { isOfWorkingCopy } from '../formats/git/scratch-repository.ts';
import { BACKUP_WORD, MAY_BE_PART, isSourceCode, NAMES } from '../names/part-names.ts';

export interface FoundPart extends FoundCopy {
  /** If it is broken, the backup fails. Any other part can only bring a warning. */
  isOwn: boolean;
  /** Its name says that it is a dump, a database or an archive. An own part with such a name is reported whatever it holds. */
  named: 'dump' | 'database' | 'archive' | null;
  /** Its share of the restored bytes, from 0 to 1. */
  share: number;
  /** A later dump of the same series lies beside it, so it is no longer what would be restored. */
  isSuperseded?: boolean;
  /** Of a dump: how much older it is than the newest file of the backup. */
  lagMs?: number;
  /** Of the application that names it as one of its parts. */
  layout?: FoundLayout;
}

/** Levels below the folder that all files have in common. */
const NEAR_TOP = 3;
/** A top folder with more files is a collection of somebody's files. */
const MOST_AT_TOP = 50;
/** Of files whose names say nothing, the largest are opened to see whether they are a database. */
const MOST_SNIFFED = 200;
/** A dump with this share of all bytes is the backup's own, however deep it lies. */
const REAL_SHARE = 0.1;

type Item = ReturnType<typeof joinFolders>[number] & { name: string };

/** Their files are put on the disk. @returns the largest first */
export async function findParts(files: RestoredFiles, layouts: readonly FoundLayout[]): Promise<FoundPart[]> {
  const names = files.list.map(({ name }) => name);
  // Only their bytes tell the pieces of a split file from numbered copies.
  const root = toSlashes(await files.onDisk(possiblePieces(names)));
  const parts = chooseParts(files, root, layouts);
  const chosen = new Set(parts.map(({ name }) => name));
  const folders = new Set(parts.map(({ name }) => posix.dirname(name)));
  const isListBeside = (name: string): boolean => isChecksumList(name) && folders.has(posix.dirname(name));
  if (parts.length > 0) await files.onDisk(names.filter((name) => belongsTo(chosen, name) || isListBeside(name)));
  return withTimes(parts, files);
}

function withTimes(parts: readonly FoundPart[], { list }: RestoredFiles): FoundPart[] {
  const now = Date.now();
  const newestMs = list.reduce((newest, { mtimeMs }) => (mtimeMs > now ? newest : Math.max(newest, mtimeMs)), 0);
  const common = commonFolder(list);
  const dumps = parts.filter(({ named }) => named === 'dump' || named === 'database');
  const series = Map.groupBy(dumps, ({ name }) => seriesPattern(name));
  return parts.map((part) => {
    const isSuperseded = series.get(seriesPattern(part.name))?.some(({ mtimeMs }) => mtimeMs > part.mtimeMs) === true;
    // Further down, an old dump may be one that somebody once made by hand.
    const isOfJob =
      part.named === 'dump' &&
      (!part.name.includes('/', common.length) || BACKUP_WORD.test(part.name.slice(common.length)));
    return { ...part, isSuperseded, lagMs: isOfJob && part.mtimeMs > 0 ? newestMs - part.mtimeMs : 0 };
  });
}

/** A part has its own file, those below it if it is a folder, and those beside it such as `-wal` and `.sha256`. */
function belongsTo(parts: ReadonlySet<string>, name: string): boolean {
  return (
    parts.has('.') ||
    parts.has(name) ||
    [...name.matchAll(/[/._-]/gu)].some(({ index }) => parts.has(name.slice(0, index)))
  );
}

function chooseParts(restored: RestoredFiles, root: string, layouts: readonly FoundLayout[]): FoundPart[] {
  const files = restored.list;
  const common = commonFolder(files);
  const placed = files.map(({ name, size, mtimeMs }) => ({ at: `${root}/${name}`, size, mtimeMs }));
  const items = joinFolders(placed, root, { isInsideBackup: true }).toSorted((a, b) => b.size - a.size);
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  const atTop = items.filter(({ at }) => !at.includes('/', root.length + 1 + common.length)).length;
  const isCollection = atTop > MOST_AT_TOP || USERS_FOLDERS.test(common);
  // Most of a million files end here. The largest keep their ranks.
  const candidates = items.flatMap((item, rank): Item[] => {
    const name = item.at.slice(root.length + 1) || '.';
    if (isRebuilt(layouts, name)) return [];
    const mayBePart = rank < MOST_SNIFFED || item.folder !== undefined || MAY_BE_PART.test(name);
    return mayBePart || layoutOfPart(layouts, name) !== undefined ? [{ ...item, name }] : [];
  });
  const farDumps = findFarDumps(candidates, restored);
  return candidates.flatMap((item, rank): FoundPart[] => {
    const found = { ...item, madeMs: item.mtimeMs, share: bytes === 0 ? 1 : item.size / bytes };
    const layout = layoutOfPart(layouts, item.name);
    if (layout !== undefined) return [{ ...found, isOwn: true, named: nameSays(item, restored), layout }];
    const path = item.name.slice(common.length);
    if (USERS_FOLDERS.test(path)) return [];
    const named = nameSays(item, restored);
    if (isDoubtful(item)) return [{ ...found, isOwn: false, named }];
    const hasWord = BACKUP_WORD.test(path);
    const depth = path.split('/').length;
    const isNear = depth <= NEAR_TOP || hasWord;
    if (isWorkingCopy(item)) return isNear ? [{ ...found, isOwn: false, named }] : [];
    const isDatabase = (rank < MOST_SNIFFED || named !== null || hasWord) && looksLikeDatabase(item, restored);
    const isRepository = repositoryOf(item.folder?.engine) !== null;
    const { isFarDump, isMainDump } = weighFarDump({ ...found, named }, farDumps);
    const isOwn =
      isAlone(item, items.length) ||
      isMainDump ||
      (isRepository && isNear) ||
      (named === 'archive' ? hasWord || (depth === 1 && !isCollection) : isNear && (named !== null || isDatabase)) ||
      (hasWord && (hasBackupName(item.name) || item.folder !== undefined));
    return [isOwn, isDatabase, isRepository, isFarDump].includes(true) ? [{ ...found, isOwn, named }] : [];
  });
}

const isDoubtful = ({ folder }: Item): boolean => folder?.unopened?.isDoubtful === true;
const isWorkingCopy = ({ folder, name }: Item): boolean => folder !== undefined && isOfWorkingCopy(name);

/** What `restic --stdin` or a pipe into tar has stored need not have any ending. */
const isAlone = ({ name }: Item, count: number): boolean =>
  count === 1 && (hasBackupName(name) || !posix.basename(name).includes('.'));

function weighFarDump({ name, named, share }: Pick<FoundPart, 'name' | 'named' | 'share'>, all: ReadonlySet<string>) {
  const isFarDump = all.has(name) && !isSourceCode(name);
  return { isFarDump, isMainDump: isFarDump && named === 'dump' && share >= REAL_SHARE };
}

function nameSays({ name, size, folder, split }: Item, files: RestoredFiles): FoundPart['named'] {
  const base = split?.name ?? posix.basename(name);
  if (folder !== undefined || base.startsWith('._')) return null;
  // borgmatic gives its dumps no ending.
  if (base === 'stdin' || /(?:^|\/)[a-z]+_databases\/[^/]+\/[^/]+$/u.test(name)) return 'dump';
  // Of the many files with this ending, those of Vault are in gzip.
  if (base.endsWith('.snap') && (size === 0 || detectCompression(files.head(name) ?? Buffer.alloc(0)) === 'gzip'))
    return 'dump';
  // Many programs call a file of their own format NAME.db.
  if (size === 0 && /(?<!thumbs)\.db$/iu.test(base)) return 'database';
  return isSourceCode(name) ? null : (NAMES.find(([, ending]) => ending.test(base))?.[0] ?? null);
}

function looksLikeDatabase({ name, folder }: Item, files: RestoredFiles): boolean {
  if (folder !== undefined)
    return folder.engine === null ? folder.unopened?.isDatabase === true : FORMATS[folder.engine].content !== FILES;
  const head = isSourceCode(name) ? null : files.head(name);
  if (head === null) return false;
  const engine = detectEngine(head);
  return engine === null ? detectUnopenedKind(head)?.isDatabase === true : FORMATS[engine].content !== FILES;
}
