/** One backup that was cut into numbered files: by `split` (.aa, .part-00), by 7-Zip or by a file manager (.001). */
import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { isCompanionFile } from '../../../base/files/is-companion-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { faultCutOff, type FoundFault } from '../fault.ts';
import { detectEngine } from '../formats.ts';
import { detectCompression } from '../layers/compression.ts';
import { detectEncryption, firstBytes } from '../layers/detect-encryption.ts';
import type { PlacedFile } from '../sources/place.ts';
import { hasBackupName } from './series.ts';

export interface SplitFile {
  /** Of the whole: shop.sql.gz */
  name: string;
  /** In their order; the first stands for the whole. */
  pieces: PlacedFile[];
  size: number;
  mtimeMs: number;
  /** What names and sizes show. That the last piece is missing, only the content can tell. */
  fault: FoundFault | null;
}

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
/** A file with such a name begins with a mark. */
const WITH_MARK = /\.(?:gz|tgz|zst|xz|bz2|lz4|tar|zip|7z|gpg|age)$/iu;

function readPieceName(file: string): PieceName | null {
  const worded = WITH_WORD.exec(file);
  const { prefix = '', whole = '', counter = '' } = (worded ?? WITHOUT_WORD.exec(file))?.groups ?? {};
  return worded !== null || hasBackupName(whole) ? { file, whole, prefix, counter, saysPart: worded !== null } : null;
}

const mayBePiece = (path: string): boolean => readPieceName(basename(path)) !== null;

/** Those of these paths that lie beside a first piece. shop.sql.gz alone is none. */
export function possiblePieces(paths: readonly string[]): string[] {
  const named = paths.flatMap((path) => {
    const piece = readPieceName(basename(path));
    return piece === null ? [] : [{ ...piece, path }];
  });
  return [...Map.groupBy(named, ({ path, prefix }) => `${dirname(path)}/${prefix}`).values()]
    .filter((group) => group.some(({ counter }) => FIRST_COUNTER.test(counter)))
    .flatMap((group) => group.map(({ path }) => path));
}

/** Null for an ordinary file, and for one that is not on this laptop. */
export function findSplitFile(path: string): SplitFile | null {
  const file = basename(path);
  const prefix = readPieceName(file)?.prefix;
  if (prefix === undefined) return null;
  const names = namesInFolder(dirname(path)).filter((name) => name.startsWith(prefix));
  return splitFilesAmong(dirname(path), names).get(file) ?? null;
}

/** The pieces of each split file become one entry, also where a pattern has found only some of them. */
export function joinSplitFiles(files: readonly PlacedFile[]): PlacedFile[] {
  const folders = new Map<string, Map<string, SplitFile>>();
  const taken = new Set<SplitFile>();
  return files.flatMap((file) => {
    if (!mayBePiece(file.at)) return [file];
    const folder = dirname(file.at);
    const inFolder = folders.get(folder) ?? splitFilesAmong(folder, namesInFolder(folder));
    folders.set(folder, inFolder);
    const split = inFolder.get(basename(file.at));
    if (split === undefined) return [file];
    if (taken.has(split)) return [];
    taken.add(split);
    return split.pieces.slice(0, 1).map(({ at }) => ({ at, size: split.size, mtimeMs: split.mtimeMs }));
  });
}

/** @param bytes at least so many are written, if there are so many */
export function writeJoined({ pieces }: SplitFile, to: string, signal: AbortSignal, bytes = Infinity): Promise<void> {
  return pipeline(
    async function* () {
      let left = bytes;
      for (const { at, size } of pieces) {
        if (left > 0) yield* createReadStream(at, { end: left - 1, highWaterMark: 1024 * 1024 });
        left -= size;
      }
    },
    createWriteStream(to, { mode: 0o600 }),
    { signal },
  );
}

/** @returns by the name of each piece */
function splitFilesAmong(folder: string, files: readonly string[]): Map<string, SplitFile> {
  const names = files.flatMap((file) => readPieceName(file) ?? []);
  const found = new Map<string, SplitFile>();
  for (const group of Map.groupBy(names, ({ prefix, counter }) => `${prefix}/${isDigits(counter)}`).values()) {
    const ordered = inOrder(group);
    const split = describeSplit(folder, ordered);
    if (split !== null) for (const { file } of ordered) found.set(file, split);
  }
  return found;
}

/** shop.sql.gz beside shop.sql.aa is no piece, unless shop.sql.gy is there too. */
function inOrder(group: readonly PieceName[]): PieceName[] {
  const sorted = group.toSorted((a, b) => a.counter.length - b.counter.length || (a.counter < b.counter ? -1 : 1));
  return sorted.filter(
    ({ file, counter }, index) =>
      !(hasBackupName(file) || isCompanionFile(file)) || follows(sorted[index - 1]?.counter ?? '', counter),
  );
}

function describeSplit(folder: string, names: readonly PieceName[]): SplitFile | null {
  const [first] = names;
  if (first === undefined || !FIRST_COUNTER.test(first.counter)) return null;
  const pieces = names.flatMap(({ file }) => {
    const at = `${folder}/${file}`;
    const state = statSync(join(folder, file), { throwIfNoEntry: false });
    return state?.isFile() === true ? [{ at, size: state.size, mtimeMs: state.mtimeMs }] : [];
  });
  if (pieces.length < names.length) return null;
  if (!first.saysPart && isDigits(first.counter) && areNumberedCopies(first, pieces)) return null;
  return {
    name: first.whole,
    pieces,
    size: pieces.reduce((sum, { size }) => sum + size, 0),
    mtimeMs: pieces.reduce((newest, { mtimeMs }) => Math.max(newest, mtimeMs), 0),
    fault: findGap(names, pieces),
  };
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

function findGap(names: readonly PieceName[], pieces: readonly PlacedFile[]): FoundFault | null {
  const missing = (where: string): FoundFault => faultCutOff(`a piece of the split file is missing ${where}`);
  const [head, second] = pieces;
  for (const [index, { file, whole, counter }] of names.entries()) {
    const before = names[index - 1];
    if (before !== undefined && !follows(before.counter, counter)) return missing(`after ${before.file}`);
    if (before !== undefined || valueOf(counter) === 0) continue;
    // Numbers begin with 0 or with 1.
    const mayBeFirst = isDigits(counter) && valueOf(counter) === 1;
    if (!mayBeFirst || (WITH_MARK.test(whole) && head !== undefined && !beginsAsBackup(head)))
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
