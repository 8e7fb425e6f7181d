/** Merges the files of a folder-based backup, or the pieces of a split file, into a single item. */
import { posix } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { Marks } from '../../backups/formats/format.ts';
import { FORMAT_IDS, FORMATS, repositoryOf } from '../formats/registry.ts';
import type { ListedFile } from '../../backups/sources/location.ts';
import { incompleteKindOf, UNOPENED_KINDS } from '../formats/unopened-kinds.ts';
import { backupTitle } from './detect-content.ts';
import { type JoinedFile, joinSplitFiles, mayBeJoined } from './split-file.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { hasBackupName } from '../../backups/names/extensions.ts';
import type { UnopenedKind } from '../../backups/formats/unopened-kind.ts';

export interface JoinedItem extends JoinedFile {
  /** Set if the whole folder is one backup: its format, and the marker files that identified it. */
  folder?: { engine: BackupFormatId | null; unopened?: UnopenedKind; marks: string[] };
}

type JoinedFolder = JoinedItem & Required<Pick<JoinedItem, 'folder'>>;

interface JoinOptions {
  isInsideBackup?: boolean;
  /** The format specified by a check. Folders in other formats are not merged. */
  engine?: BackupFormatId | undefined;
  /** Returns true if the address, which may be a pattern, matches exactly this path. */
  isNamed?: (path: string) => boolean;
  /** Passed through to `joinSplitFiles`. */
  beside?: readonly ListedFile[] | undefined;
}

const FOLDER_KINDS = [
  ...FORMAT_IDS.map((engine) => ({ engine, marks: FORMATS[engine].marks })),
  ...UNOPENED_KINDS.map((unopened) => ({ engine: null, unopened, marks: unopened.marks })),
].flatMap(({ marks, ...kind }) => (marks.folder === undefined ? [] : [{ kind, mark: marks.folder }]));

const KINDS_INSIDE = FORMAT_IDS.flatMap((engine) => {
  const mark = FORMATS[engine].marks.folderInside;
  return mark === undefined ? [] : [{ kind: { engine }, mark }];
});

type FolderKind = Omit<JoinedFolder['folder'], 'marks'>;

const rankOf = ({ engine, unopened }: FolderKind): number =>
  unopened?.isLookAlike === true ? 3 : Number(engine !== null) + Number(unopened?.isLoosePiece === undefined);
const marksOf = ({ engine, unopened }: FolderKind): Marks =>
  engine === null ? (unopened?.marks ?? {}) : FORMATS[engine].marks;

/** @param at the requested address */
export function joinFolders(all: readonly ListedFile[], at: string, options: JoinOptions = {}): JoinedItem[] {
  const files = joinSplitFiles(all, options.beside);
  const folders = findMarkedFolders(files, at, options);
  if (options.isInsideBackup === true) dropWeakMatches(folders, files, at);
  const owners = [...folders.values()].filter(({ folder }) => marksOf(folder).ownsInnerFolders === true);
  for (const root of folders.keys()) if (owners.some((owner) => root.startsWith(`${owner.at}/`))) folders.delete(root);
  for (const [root, { folder }] of folders) {
    if (folder.unopened?.isLoosePiece === undefined) continue;
    const isInside = [...root.matchAll(/\//gu)].some(({ index }) => folders.has(root.slice(0, index)));
    if (isInside || !folder.unopened.isLoosePiece(folder.marks)) folders.delete(root);
  }
  if (folders.size === 0) return [...files];
  const loose = files.filter((file) => {
    const around = findAround(folders, file.at);
    if (around === undefined || !isMember(file, around)) return true;
    around.size += file.size;
    // A copy can renew the time of a folder, so it must not date a backup that can be verified.
    if (file.closed === undefined || around.folder.engine === null)
      around.mtimeMs = Math.max(around.mtimeMs, file.mtimeMs);
    return false;
  });
  return [...loose, ...folders.values()];
}

/**
 * Accepts at least those files of a backup that `joinFolders` may merge with others.
 * @param at the folder that their names are relative to
 */
export function filterJoinable(files: Iterable<{ name: string }>, at: string): (name: string) => boolean {
  const marks = [...FOLDER_KINDS, ...KINDS_INSIDE].map(({ mark }) => mark);
  // Most paths have no mark, and one combined pattern is faster than testing each.
  const anyMark = new RegExp(marks.map(({ source }) => source).join('|'), 'u');
  const top = at.slice(at.lastIndexOf('/'));
  const roots = new Set<string>();
  for (const { name } of files) {
    const path = `${top}/${name}`;
    const mark = anyMark.test(path) ? marks.find((one) => one.test(path)) : undefined;
    if (mark !== undefined) roots.add(`${at}/${name}`.replace(mark, '').slice(at.length + 1));
  }
  const isInRoot = (name: string): boolean => roots.has(name) || (name !== '' && isInRoot(parentOf(name)));
  return (name) => mayBeJoined(name) || (roots.size > 0 && isInRoot(name));
}

/** Returns the innermost folder. */
function findAround(folders: ReadonlyMap<string, JoinedFolder>, path: string): JoinedFolder | undefined {
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
    const folder = folders.get(path.slice(0, end));
    if (folder !== undefined) return folder;
  }
  return path.startsWith('/') ? folders.get('') : undefined;
}

/** Drops folders whose marker files match by coincidence, and marks uncertain matches as unopened. */
function dropWeakMatches(folders: Map<string, JoinedFolder>, files: readonly ListedFile[], at: string): void {
  for (const [root, item] of folders) {
    const { engine } = item.folder;
    const marks = marksOf(item.folder);
    const prefix = `${root}/`;
    const likeness = marks.likeness?.(
      files.filter((file) => file.at.startsWith(prefix)).map((file) => file.at.slice(prefix.length)),
      prefix.slice(at.length),
    );
    if (likeness === 'chance' || !prefix.startsWith(`${at}/`)) folders.delete(root);
    else if (likeness === 'doubtful' && engine !== null && marks.folder !== undefined)
      item.folder = { ...item.folder, engine: null, unopened: incompleteKindOf(backupTitle(engine), marks.folder) };
  }
}

function findMarkedFolders(
  files: readonly ListedFile[],
  at: string,
  { engine, isInsideBackup, isNamed = (path) => path === at }: JoinOptions,
): Map<string, JoinedFolder> {
  const kinds = FOLDER_KINDS.filter(({ kind }) => engine === undefined || kind.engine === engine).map((one) =>
    engine === undefined ? one : { ...one, mark: marksOf(one.kind).folderOfCheck ?? one.mark },
  );
  if (isInsideBackup === true) kinds.push(...KINDS_INSIDE);
  const folders = new Map<string, JoinedFolder>();
  for (const file of files) {
    // The temporary folder has no marks, and is often the longer part.
    const path = isInsideBackup === true ? file.at.slice(at.lastIndexOf('/')) : file.at;
    const { kind, mark } = kinds.find((one) => one.mark.test(path)) ?? {};
    if (kind === undefined || mark === undefined) continue;
    const found = file.at.replace(mark, '');
    const parent = posix.dirname(file.at);
    // The address may select a single database within a mongodump.
    const root = marksOf(kind).members !== undefined && isNamed(parent) && !isNamed(found) ? parent : found;
    // A mariabackup backup also looks like a data folder. Prefer the format that can be opened.
    const before = folders.get(root);
    if (before !== undefined && rankOf(kind) > rankOf(before.folder)) folders.delete(root);
    const item = folders.get(root) ?? { at: root, size: 0, mtimeMs: 0, folder: { ...kind, marks: [] } };
    item.folder.marks.push(file.at);
    folders.set(root, item);
  }
  return folders;
}

/** A dump stored next to a repository's files is a separate backup. */
function isMember({ at }: ListedFile, around: JoinedFolder): boolean {
  const { members } = marksOf(around.folder);
  if (members !== undefined) return members.test(at);
  return repositoryOf(around.folder.engine) === null || posix.dirname(at) !== around.at || !hasBackupName(at);
}
