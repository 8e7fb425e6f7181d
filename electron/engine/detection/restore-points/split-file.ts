/**
 * Handles backups that are split into numbered files by `split` (.aa, .part-00), 7-Zip or a file manager (.001), or zip
 * (.z01).
 */
import { createReadStream, createWriteStream, rmSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { HOUR_MS } from '../../../contract/wording.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { faultTruncated, type FoundFault } from '../../backups/core/fault.ts';
import { detectFormat } from '../formats/registry.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { detectEncryption, firstBytes } from '../../backups/layers/detect-encryption.ts';
import type { BackupLocation, ListedFile } from '../../backups/sources/location.ts';
import { hasBackupName } from '../../backups/names/extensions.ts';

export interface SplitFile {
  /** Name of the joined file, such as shop.sql.gz. */
  name: string;
  /** Pieces in order. The first one represents the whole file. */
  pieces: ListedFile[];
  size: number;
  mtimeMs: number;
  /** Fault detected from names and sizes. A missing last piece can only be detected from the content. */
  fault: FoundFault | null;
  /** Concatenating `zip -s` volumes does not produce a valid archive. */
  isSpannedZip?: boolean;
}

export type JoinedFile = ListedFile & { split?: SplitFile };

interface PieceName {
  file: string;
  whole: string;
  /** Name prefix shared by all pieces. */
  prefix: string;
  counter: string;
  saysPart: boolean;
}

const WITH_WORD = /^(?<prefix>(?<whole>.+)[._-]part[._-]?)(?<counter>\d{1,6}|[a-z]{2,6})$/u;
const WITHOUT_WORD = /^(?<prefix>(?<whole>.+)[._-])(?<counter>\d{2,4}|[a-z]{2,4})$/u;
const FIRST_COUNTER = /^(?:\d+|a+[a-z])$/u;
const ZIP_VOLUME = /\.z\d{2,3}$/u;
/** All pieces of one file are assumed to be uploaded within this window. */
const UPLOAD_MS = 6 * HOUR_MS;
/** Extensions whose files always start with a magic number. */
const WITH_MARK = /\.(?:gz|tgz|zst|xz|bz2|lz4|tar|zip|7z|gpg|age)$/iu;

function readPieceName(file: string): PieceName | null {
  const worded = WITH_WORD.exec(file);
  const { prefix = '', whole = '', counter = '' } = (worded ?? WITHOUT_WORD.exec(file))?.groups ?? {};
  return worded !== null || hasBackupName(whole) ? { file, whole, prefix, counter, saysPart: worded !== null } : null;
}

const mayBePiece = (path: string): boolean => readPieceName(basename(path)) !== null || ZIP_VOLUME.test(path);

/** The last volume of a spanned zip has an ordinary name. */
export const mayBeJoined = (path: string): boolean => mayBePiece(path) || /\.zip$/iu.test(path);

/** Returns the paths that have a first piece next to them. shop.sql.gz on its own is not a piece. */
export function possiblePieces(all: Iterable<string>): string[] {
  const paths = Iterator.from(all).filter(mayBeJoined).toArray();
  const named = paths.flatMap((path) => {
    const piece = readPieceName(basename(path));
    return piece === null ? [] : [{ ...piece, path }];
  });
  const pieces = [...Map.groupBy(named, ({ path, prefix }) => `${dirname(path)}/${prefix}`).values()]
    .filter((group) => group.some(({ counter }) => FIRST_COUNTER.test(counter)))
    .flatMap((group) => group.map(({ path }) => path));
  const zips = new Set(paths.filter((path) => ZIP_VOLUME.test(path)).map((path) => path.replace(ZIP_VOLUME, '.zip')));
  return zips.size === 0 ? pieces : [...pieces, ...paths.filter((path) => zips.has(path.replace(ZIP_VOLUME, '.zip')))];
}

/** For remote locations, lists every folder that may contain the first piece of a split file. */
export async function listBesidePieces(files: readonly ListedFile[], place: BackupLocation): Promise<ListedFile[]> {
  const mayBegin = ({ at }: ListedFile): boolean =>
    FIRST_COUNTER.test(readPieceName(basename(at))?.counter ?? '') || /\.z01$/iu.test(at);
  const beside: ListedFile[][] = [];
  for (const folder of new Set(files.filter(mayBegin).map(({ at }) => dirname(at))))
    beside.push((await place.list(`${folder}/`, { depth: 1 })).filter(({ at }) => dirname(at) === folder));
  return beside.flat();
}

/**
 * Merges the pieces of each split file into one entry, even if a pattern matched only some of them.
 * @param beside result of `listBesidePieces`; omit it for local files
 */
export function joinSplitFiles(files: readonly ListedFile[], beside?: readonly ListedFile[]): JoinedFile[] {
  const folders = new Map<string, Map<string, SplitFile>>();
  const listed = Map.groupBy(beside ?? [], ({ at }) => dirname(at));
  const taken = new Set<SplitFile>();
  return files.flatMap((file): JoinedFile[] => {
    if (!mayBeJoined(file.at)) return [file];
    const folder = dirname(file.at);
    const inFolder =
      folders.get(folder) ??
      splitFilesAmong(beside === undefined ? folderHere(folder) : folderElsewhere(listed.get(folder) ?? []));
    folders.set(folder, inFolder);
    const split = inFolder.get(basename(file.at));
    if (split === undefined) return [file];
    if (taken.has(split)) return [];
    taken.add(split);
    return split.pieces.slice(0, 1).map(({ at }) => ({ at, size: split.size, mtimeMs: split.mtimeMs, split }));
  });
}

/**
 * @param bytes minimum number of bytes to write, if that many are available
 * @param place location of the pieces, if they are not local
 */
export function writeJoined(
  { pieces }: Pick<SplitFile, 'pieces'>,
  to: string,
  signal: AbortSignal,
  bytes = Infinity,
  place?: BackupLocation,
): Promise<void> {
  const fetched = place?.isLocal === false ? `${to}.piece` : null;
  return pipeline(
    async function* () {
      let left = bytes;
      for (const { at, size } of pieces) {
        if (left <= 0) return;
        if (fetched !== null) await place?.copyBeginning(at, Math.min(left, size), fetched);
        yield* createReadStream(fetched ?? at, { end: left - 1, highWaterMark: 1024 * 1024 });
        if (fetched !== null) rmSync(fetched);
        left -= size;
      }
    },
    createWriteStream(to, { mode: 0o600 }),
    { signal },
  );
}

interface Folder {
  names: readonly string[];
  file(name: string): ListedFile | undefined;
  /** True if the first bytes of its files can be read. */
  isLocal: boolean;
}

function folderHere(folder: string): Folder {
  return {
    names: namesInFolder(folder),
    file(name) {
      const at = `${folder}/${name}`;
      const state = attempt(() => statSync(at));
      return state?.isFile() === true ? { at, size: state.size, mtimeMs: state.mtimeMs } : undefined;
    },
    isLocal: true,
  };
}

function folderElsewhere(files: readonly ListedFile[]): Folder {
  const byName = new Map(files.map((file) => [basename(file.at), file]));
  return { names: [...byName.keys()], file: (name) => byName.get(name), isLocal: false };
}

/** Returns the split files, keyed by the name of each piece. */
function splitFilesAmong(folder: Folder): Map<string, SplitFile> {
  const names = folder.names.flatMap((file) => readPieceName(file) ?? []);
  const groups = Map.groupBy(names, ({ prefix, counter }) => `${prefix}/${isDigits(counter)}`);
  const splits = [...groups.values()].flatMap((group) => describeSplit(folder, inOrder(group)) ?? []);
  return new Map(
    [...splits, ...findSpannedZips(folder)].flatMap((split) =>
      split.pieces.map(({ at }) => [basename(at), split] as const),
    ),
  );
}

/** `zip -s` writes shop.z01, shop.z02 and finally shop.zip. */
function findSpannedZips(folder: Folder): SplitFile[] {
  const volumes = folder.names.filter((name) => ZIP_VOLUME.test(name));
  return [...Map.groupBy(volumes, (name) => name.replace(ZIP_VOLUME, ''))].map(([stem, own]) => {
    const numbered = own.map((_, index) => `${stem}.z${String(index + 1).padStart(2, '0')}`);
    const names = [...own.toSorted(), `${stem}.zip`];
    const absent = [...numbered, `${stem}.zip`].find((name) => folder.file(name) === undefined);
    const fault = absent === undefined ? null : faultTruncated(`volume ${absent} of the split zip is missing`);
    return {
      ...sumUp(
        `${stem}.zip`,
        names.flatMap((name) => folder.file(name) ?? []),
      ),
      fault,
      isSpannedZip: true,
    };
  });
}

function sumUp(name: string, pieces: ListedFile[]): Omit<SplitFile, 'fault'> {
  return {
    name,
    pieces,
    size: pieces.reduce((sum, { size }) => sum + size, 0),
    mtimeMs: pieces.reduce((newest, { mtimeMs }) => Math.max(newest, mtimeMs), 0),
  };
}

/** shop.sql.gz next to shop.sql.aa is not a piece, unless shop.sql.gy also exists. */
function inOrder(group: readonly PieceName[]): PieceName[] {
  const sorted = group.toSorted((a, b) => a.counter.length - b.counter.length || (a.counter < b.counter ? -1 : 1));
  return sorted.filter(
    ({ file, counter }, index) =>
      !(hasBackupName(file) || isCompanionFile(file)) || follows(sorted[index - 1]?.counter ?? '', counter),
  );
}

function describeSplit(folder: Folder, names: readonly PieceName[]): SplitFile | null {
  const [first] = names;
  if (first === undefined || !FIRST_COUNTER.test(first.counter)) return null;
  const pieces = names.flatMap(({ file }) => folder.file(file) ?? []);
  if (pieces.length < names.length) return null;
  const areCopies = folder.isLocal ? areNumberedCopies : seemNumberedCopies;
  if (!first.saysPart && isDigits(first.counter) && areCopies(first, pieces)) return null;
  return { ...sumUp(first.whole, pieces), fault: findGap(names, pieces, folder.isLocal) };
}

/**
 * Heuristic for files that cannot be read: pieces are uploaded together and have the same size, except for a smaller
 * last one.
 */
function seemNumberedCopies({ counter }: PieceName, pieces: readonly ListedFile[]): boolean {
  const head = pieces[0];
  const last = pieces.at(-1);
  if (!counter.startsWith('0') || head === undefined || last === undefined) return true;
  const isCutEvenly = last.size < head.size && pieces.slice(0, -1).every(({ size }) => size === head.size);
  return !isCutEvenly || pieces.some(({ mtimeMs }) => Math.abs(mtimeMs - head.mtimeMs) > UPLOAD_MS);
}

/** shop.sql.01 to shop.sql.31 may be daily backups. Separate backups start with the same bytes, but pieces do not. */
function areNumberedCopies({ counter }: PieceName, pieces: readonly ListedFile[]): boolean {
  if (!counter.startsWith('0')) return true;
  if (pieces.length === 1) return counter.length < 3 || pieces.every(beginsAsBackup);
  const beginnings = pieces.map(({ at }) => attempt(() => firstBytes(at).toString('hex', 0, 4)) ?? '');
  const alike = [...Map.groupBy(beginnings, (hex) => hex)].filter(([hex]) => !/^0+$/u.test(hex));
  return alike.some(([, all]) => all.length > pieces.length / 2) && pieces.filter(beginsAsBackup).length > 1;
}

function beginsAsBackup({ at }: ListedFile): boolean {
  const head = attempt(() => firstBytes(at));
  return head !== null && (detectCompression(head) ?? detectFormat(head) ?? detectEncryption(at)) !== null;
}

function findGap(names: readonly PieceName[], pieces: readonly ListedFile[], isLocal: boolean): FoundFault | null {
  const missing = (where: string): FoundFault => faultTruncated(`a piece of the split file is missing ${where}`);
  const [head, second] = pieces;
  for (const [index, { file, whole, counter }] of names.entries()) {
    const before = names[index - 1];
    if (before !== undefined && !follows(before.counter, counter)) return missing(`after ${before.file}`);
    if (before !== undefined || valueOf(counter) === 0) continue;
    // Numbering starts at 0 or 1.
    const mayBeFirst = isDigits(counter) && valueOf(counter) === 1;
    if (!mayBeFirst || (isLocal && WITH_MARK.test(whole) && head !== undefined && !beginsAsBackup(head)))
      return missing(`before ${file}`);
  }
  // Only a round size indicates a split by bytes rather than by lines.
  const usual = Math.max(head?.size ?? 0, second?.size ?? 0);
  const isRound = usual % 1000 === 0 || usual % 1024 === 0;
  const short = pieces.slice(0, -1).find(({ size }) => size === 0 || (isRound && size < usual * 0.99));
  return short === undefined ? null : faultTruncated(`the piece ${basename(short.at)} is smaller than the others`);
}

const isDigits = (counter: string): boolean => /^\d/u.test(counter);

function valueOf(counter: string): number {
  return isDigits(counter)
    ? Number(counter)
    : Buffer.from(counter).reduce((value, letter) => value * 26 + letter - 'a'.charCodeAt(0), 0);
}

/** GNU split continues from yz to zaaa, and from 89 to 9000. */
function follows(before: string, counter: string): boolean {
  return valueOf(counter) === valueOf(before) + 1 || /^(?:z*yz+ z+a+|9*89+ 9+0+)$/u.test(`${before} ${counter}`);
}
