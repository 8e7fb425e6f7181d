/** One backup that was cut into numbered files: by `split` (.aa, .part-00), by 7-Zip or by a file manager (.001), or by zip (.z01). */
import { createReadStream, createWriteStream, rmSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { HOUR_MS } from '../../../contract/wording.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { faultCutOff, type FoundFault } from '../core/fault.ts';
import { detectEngine } from '../formats/formats.ts';
import { detectCompression } from '../layers/compression.ts';
import { detectEncryption, firstBytes } from '../layers/detect-encryption.ts';
import type { Place, PlacedFile } from '../sources/place.ts';
import { hasBackupName } from '../names/endings.ts';

export interface SplitFile {
  /** Of the whole: shop.sql.gz */
  name: string;
  /** In their order; the first stands for the whole. */
  pieces: PlacedFile[];
  size: number;
  mtimeMs: number;
  /** What names and sizes show. That the last piece is missing, only the content can tell. */
  fault: FoundFault | null;
  /** The volumes of `zip -s` do not give an archive when they are joined. */
  isSpannedZip?: boolean;
}

export type JoinedFile = PlacedFile & { split?: SplitFile };

interface PieceName {
  file: string;
  whole: string;
  /** What all pieces begin with. */
  prefix: string;
  counter: string;
  saysPart: boolean;
}

const WITH_WORD = /^(?<prefix>(?<whole>.+)[._-]part[._-]?)(?<counter>\d{1,6}|[a-z]{2,6})$/u;
const WITHOUT_WORD = /^(?<prefix>(?<whole>.+)[._-])(?<counter>\d{2,4}|[a-z]{2,4})$/u;
const FIRST_COUNTER = /^(?:\d+|a+[a-z])$/u;
const ZIP_VOLUME = /\.z\d{2,3}$/u;
/** The pieces of one file are stored within this time. */
const UPLOAD_MS = 6 * HOUR_MS;
/** A file with such a name begins with a mark. */
const WITH_MARK = /\.(?:gz|tgz|zst|xz|bz2|lz4|tar|zip|7z|gpg|age)$/iu;

function readPieceName(file: string): PieceName | null {
  const worded = WITH_WORD.exec(file);
  const { prefix = '', whole = '', counter = '' } = (worded ?? WITHOUT_WORD.exec(file))?.groups ?? {};
  return worded !== null || hasBackupName(whole) ? { file, whole, prefix, counter, saysPart: worded !== null } : null;
}

const mayBePiece = (path: string): boolean => readPieceName(basename(path)) !== null || ZIP_VOLUME.test(path);

/** Those of these paths that lie beside a first piece. shop.sql.gz alone is none. */
export function possiblePieces(paths: readonly string[]): string[] {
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

/** For a place that is not this laptop: all that lies in the folders in which a split file may begin. */
export async function listBesidePieces(files: readonly PlacedFile[], place: Place): Promise<PlacedFile[]> {
  const mayBegin = ({ at }: PlacedFile): boolean =>
    FIRST_COUNTER.test(readPieceName(basename(at))?.counter ?? '') || /\.z01$/iu.test(at);
  const beside: PlacedFile[][] = [];
  for (const folder of new Set(files.filter(mayBegin).map(({ at }) => dirname(at))))
    beside.push((await place.list(`${folder}/`, { depth: 1 })).filter(({ at }) => dirname(at) === folder));
  return beside.flat();
}

/**
 * The pieces of each split file become one entry, also where a pattern has found only some of them.
 * @param beside of `listBesidePieces`; without it the files are on this laptop
 */
export function joinSplitFiles(files: readonly PlacedFile[], beside?: readonly PlacedFile[]): JoinedFile[] {
  const folders = new Map<string, Map<string, SplitFile>>();
  const listed = Map.groupBy(beside ?? [], ({ at }) => dirname(at));
  const taken = new Set<SplitFile>();
  return files.flatMap((file): JoinedFile[] => {
    if (!mayBePiece(file.at) && !/\.zip$/iu.test(file.at)) return [file];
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

/** @param bytes at least so many are written, if there are so many @param place where the pieces lie, if not on this laptop */
export function writeJoined(
  { pieces }: Pick<SplitFile, 'pieces'>,
  to: string,
  signal: AbortSignal,
  bytes = Infinity,
  place?: Place,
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
  file(name: string): PlacedFile | undefined;
  /** Whether the first bytes of its files can be looked at. */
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

function folderElsewhere(files: readonly PlacedFile[]): Folder {
  const byName = new Map(files.map((file) => [basename(file.at), file]));
  return { names: [...byName.keys()], file: (name) => byName.get(name), isLocal: false };
}

/** @returns by the name of each piece */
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

/** `zip -s` writes shop.z01, shop.z02 and at last shop.zip. */
function findSpannedZips(folder: Folder): SplitFile[] {
  const volumes = folder.names.filter((name) => ZIP_VOLUME.test(name));
  return [...Map.groupBy(volumes, (name) => name.replace(ZIP_VOLUME, ''))].map(([stem, own]) => {
    const numbered = own.map((_, index) => `${stem}.z${String(index + 1).padStart(2, '0')}`);
    const names = [...own.toSorted(), `${stem}.zip`];
    const absent = [...numbered, `${stem}.zip`].find((name) => folder.file(name) === undefined);
    const fault = absent === undefined ? null : faultCutOff(`the volume ${absent} of the split zip is missing`);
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

function sumUp(name: string, pieces: PlacedFile[]): Omit<SplitFile, 'fault'> {
  return {
    name,
    pieces,
    size: pieces.reduce((sum, { size }) => sum + size, 0),
    mtimeMs: pieces.reduce((newest, { mtimeMs }) => Math.max(newest, mtimeMs), 0),
  };
}

/** shop.sql.gz beside shop.sql.aa is no piece, unless shop.sql.gy is there too. */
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

/** Without their bytes: pieces are stored together, and all have one size but the last, which is smaller. */
function seemNumberedCopies({ counter }: PieceName, pieces: readonly PlacedFile[]): boolean {
  const [head, last] = [pieces[0], pieces.at(-1)];
  if (!counter.startsWith('0') || head === undefined || last === undefined) return true;
  const isCutEvenly = last.size < head.size && pieces.slice(0, -1).every(({ size }) => size === head.size);
  return !isCutEvenly || pieces.some(({ mtimeMs }) => Math.abs(mtimeMs - head.mtimeMs) > UPLOAD_MS);
}

/** shop.sql.01 to shop.sql.31 may be the days of a month. Copies begin alike, and pieces do not. */
function areNumberedCopies({ counter }: PieceName, pieces: readonly PlacedFile[]): boolean {
  if (!counter.startsWith('0')) return true;
  if (pieces.length === 1) return counter.length < 3 || pieces.every(beginsAsBackup);
  const beginnings = pieces.map(({ at }) => attempt(() => firstBytes(at).toString('hex', 0, 4)) ?? '');
  const alike = [...Map.groupBy(beginnings, (hex) => hex)].filter(([hex]) => !/^0+$/u.test(hex));
  return alike.some(([, all]) => all.length > pieces.length / 2) && pieces.filter(beginsAsBackup).length > 1;
}

function beginsAsBackup({ at }: PlacedFile): boolean {
  const head = attempt(() => firstBytes(at));
  return head !== null && (detectCompression(head) ?? detectEngine(head) ?? detectEncryption(at)) !== null;
}

function findGap(names: readonly PieceName[], pieces: readonly PlacedFile[], isLocal: boolean): FoundFault | null {
  const missing = (where: string): FoundFault => faultCutOff(`a piece of the split file is missing ${where}`);
  const [head, second] = pieces;
  for (const [index, { file, whole, counter }] of names.entries()) {
    const before = names[index - 1];
    if (before !== undefined && !follows(before.counter, counter)) return missing(`after ${before.file}`);
    if (before !== undefined || valueOf(counter) === 0) continue;
    // Numbers begin with 0 or with 1.
    const mayBeFirst = isDigits(counter) && valueOf(counter) === 1;
    if (!mayBeFirst || (isLocal && WITH_MARK.test(whole) && head !== undefined && !beginsAsBackup(head)))
      return missing(`before ${file}`);
  }
  // Only a round size shows that it was cut by bytes and not by lines.
  const usual = Math.max(head?.size ?? 0, second?.size ?? 0);
  const isRound = usual % 1000 === 0 || usual % 1024 === 0;
  const short = pieces.slice(0, -1).find(({ size }) => size === 0 || (isRound && size < usual * 0.99));
  return short === undefined ? null : faultCutOff(`the piece ${basename(short.at)} is shorter than the others`);
}

const isDigits = (counter: string): boolean => /^\d/u.test(counter);

function valueOf(counter: string): number {
  return isDigits(counter)
    ? Number(counter)
    : Buffer.from(counter).reduce((value, letter) => value * 26 + letter - 'a'.charCodeAt(0), 0);
}

/** GNU split goes on from yz to zaaa, and from 89 to 9000. */
function follows(before: string, counter: string): boolean {
  return valueOf(counter) === valueOf(before) + 1 || /^(?:z*yz+ z+a+|9*89+ 9+0+)$/u.test(`${before} ${counter}`);
}
