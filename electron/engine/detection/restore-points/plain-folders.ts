/** Treats an undated folder of plain files, such as a mirror on a NAS, as a backup. Local folders only. */
import { posix } from 'node:path';
import { isFolder, isFile } from '../../base/files/file-access.ts';
import { hasUnfinishedName } from '../../base/files/unfinished.ts';
import { ANY_BACKUP_ENDING, endsIn, kindOfExtension } from '../../backups/names/extensions.ts';
import { FOREIGN_FOLDERS } from '../../backups/names/folders.ts';
import { hasSourceName, marksProject } from '../../backups/names/part-names.ts';
import { isDated, seriesPattern } from '../../backups/names/series.ts';
import { beginsAsBackup, MIN_FILES, JOB_FILES } from './dated-folders.ts';
import { type FoundRestorePoints, type FoundRestorePoint, timestampCopy } from './find-restore-points.ts';
import { looksLikeBackup } from './passed-over.ts';
import { THIS_LAPTOP } from './this-laptop.ts';
import { measureFolder } from './folder-time.ts';

/** Number of large files with inconclusive names whose first bytes are sniffed. */
const MAX_SNIFFED = 20;
const DOCUMENT = endsIn('document');
const SOURCE_FILE = endsIn('source');
const ZIP = endsIn('zip');
const WRAPPED = endsIn('compression', 'encryption');
/** A few files of these types on their own are a job's notes, not its data. */
const NOTE = /\.(?:txt|md|json|html?|xml|py)$|(?:^|\/)[A-Z]+$/u;
/** Matches names such as `shop.sql.gz.locked`. */
const RENAMED_BACKUP = new RegExp(`${ANY_BACKUP_ENDING}\\.[^/]+$`, 'iu');

/** `backup`: produced by a backup job. `packed`: a zip, database or script kept among a user's files. */
type FileKind = 'backup' | 'packed' | 'plain' | 'job';

/**
 * Replaces the files in each plain folder with one entry for the folder.
 * @returns `plain` lists these folders, which are also included in `copies`
 */
export function joinPlainFolders(found: FoundRestorePoints): FoundRestorePoints & { plain: FoundRestorePoint[] } {
  const { at, base, isNamedAlone, copies, unfinished, others } = found;
  const files = [...copies, ...unfinished, ...others].filter(({ closed }) => closed === undefined);
  const folders = isNamedAlone || !isFolder(at) ? [] : findPlainFolders(at, files, true);
  const plain = folders.map((folder) => {
    const item = { at: folder, ...measureFolder(folder), folder: { engine: 'folder' as const, marks: [] } };
    return timestampCopy(item, folder === at ? posix.dirname(at) : base, THIS_LAPTOP);
  });
  const isOutside = (file: FoundRestorePoint): boolean => !folders.some((folder) => file.at.startsWith(`${folder}/`));
  return {
    ...found,
    ...(folders[0] === at ? { base: posix.dirname(at), isNamedAlone: true } : {}),
    copies: [...copies.filter(isOutside), ...plain],
    aliases: found.aliases.filter(isOutside),
    unfinished: unfinished.filter(isOutside),
    others: others.filter(isOutside),
    plain,
  };
}

/** The dumps and data directories in it are its parts. */
const isRootOfServer = (folder: string): boolean =>
  isFile(`${folder}/etc/passwd`) && isFile(`${folder}/var/lib/dpkg/status`);

function findPlainFolders(folder: string, files: readonly FoundRestorePoint[], isNamed: boolean): string[] {
  if (isRootOfServer(folder) || isPlain(folder, files, isNamed)) return [folder];
  const inner = Map.groupBy(files, ({ at }) => at.slice(0, Math.max(0, at.indexOf('/', folder.length + 1))));
  return [...inner].flatMap(([path, inside]) =>
    path === '' || isDated(posix.basename(path)) ? [] : findPlainFolders(path, inside, false),
  );
}

/** @param isNamed the user requested this folder explicitly, so even a few documents count as a backup */
function isPlain(folder: string, files: readonly FoundRestorePoint[], isNamed: boolean): boolean {
  if (files.length < MIN_FILES && !isNamed) return false;
  const pathOf = ({ at }: FoundRestorePoint): string => at.slice(folder.length + 1);
  const isProject = files.some(({ at }) => marksProject(posix.basename(at)) || SOURCE_FILE.test(at));
  const {
    backup = [],
    packed = [],
    plain = [],
  } = Object.groupBy(files, (file) => kindOf(file, pathOf(file), isProject));
  // Deeper in the tree, an undated backup is treated as a part of the enclosing folder.
  const standsAlone = (file: FoundRestorePoint): boolean =>
    pathOf(file).split('/').length <= 2 || file.folder !== undefined || isDated(pathOf(file));
  if (backup.some(standsAlone) || plain.length <= 2 * (backup.length + packed.length)) return false;
  const isFew = isNamed && packed.length === 0 && plain.some(({ at }) => DOCUMENT.test(at) && !NOTE.test(at));
  if ((plain.length < MIN_FILES && !isFew) || hasDatedCopies(plain.map(pathOf))) return false;
  const unclear = plain.filter((file) => !DOCUMENT.test(file.at) && pathOf(file).split('/').length <= 2);
  return !unclear
    .toSorted((a, b) => b.size - a.size)
    .slice(0, MAX_SNIFFED)
    .some((file) => beginsAsBackup(file));
}

function kindOf(file: FoundRestorePoint, path: string, isProject: boolean): FileKind {
  if (file.folder !== undefined) return 'backup';
  if (JOB_FILES.test(path)) return 'job';
  if (DOCUMENT.test(path) || SOURCE_FILE.test(path) || FOREIGN_FOLDERS.test(path)) return 'plain';
  const ending = kindOfExtension(path);
  const isTop = !path.includes('/');
  if (ending === null) return looksLikeBackup(file) || isLeftByJob(path) ? 'backup' : 'plain';
  if (isDated(posix.basename(path))) return /\.zip$/iu.test(path) && !isTop ? 'packed' : 'backup';
  if (ending === 'archive') return ZIP.test(path) || isProject ? 'packed' : 'backup';
  if (ending === 'dump') return isProject && (!isTop || hasSourceName(path)) ? 'packed' : 'backup';
  return isTop && !isProject && !/thumbs\.db$|\.bak$/iu.test(path) ? 'backup' : 'packed';
}

/** Detects a backup that is compressed, incomplete, renamed by ransomware, or in an unknown format. */
function isLeftByJob(path: string): boolean {
  if (RENAMED_BACKUP.test(path)) return true;
  return !path.includes('/') && (isDated(path) || hasUnfinishedName(path) || WRAPPED.test(path));
}

/**
 * Dated folders with the same file names are a backup series, of which only the latest counts. Dated photo albums have
 * different file names.
 */
function hasDatedCopies(paths: readonly string[]): boolean {
  const dated = paths.flatMap((path) => {
    const folder = posix.dirname(path);
    const name = posix.basename(path);
    return isDated(folder) ? [`${seriesPattern(folder)}/${name}`] : [];
  });
  return dated.length - new Set(dated).size > paths.length / 3;
}
