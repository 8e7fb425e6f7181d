/** Reads checksum files from any tool, finds the entry for a file, and verifies the file against it. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { SMALL_FILE_BYTES, digestFile, type HashOptions } from '../../base/files/hash-file.ts';
import type { BackupContext } from './context.ts';
import { readBytesWithLimit, TooLargeError } from '../../base/files/read-text-file.ts';
import { type ChecksumAlgorithm, type WrittenChecksum, parseChecksums } from './sums-text.ts';
import { InconclusiveError } from './outcome.ts';

export interface ChecksumEntry extends Omit<WrittenChecksum, 'name'> {
  name: string; // As written, or "its file" if the line has no file name.
  path: string | null; // Absolute path, or null if the line has no file name.
}

/** Algorithms with practical collision attacks. They still detect accidental corruption. */
const WEAK: ReadonlySet<ChecksumAlgorithm> = new Set<ChecksumAlgorithm>(['md5', 'sha1']);
const REPORT_EVERY = 200;
const ALGORITHM_NAMES: Record<ChecksumAlgorithm, string> = {
  md5: 'MD5',
  sha1: 'SHA-1',
  sha224: 'SHA-224',
  sha256: 'SHA-256',
  sha384: 'SHA-384',
  sha512: 'SHA-512',
  'sha512-256': 'SHA-512/256',
  'sha3-256': 'SHA3-256',
  'sha3-512': 'SHA3-512',
  blake2b512: 'BLAKE2b',
  blake2s256: 'BLAKE2s',
};

/**
 * @throws InconclusiveError `sums-unreadable` if the file is missing, is not text, has an invalid line, or contains no
 * checksums
 */
export function readChecksumFile(path: string): ChecksumEntry[] {
  let bytes: Buffer;
  try {
    bytes = readBytesWithLimit(path, { largest: SIZE_LIMITS.checksums });
  } catch (thrown) {
    const why = thrown instanceof TooLargeError ? thrown.message : `${path} cannot be read.`;
    throw new InconclusiveError('sums-unreadable', `The checksum file ${why}`);
  }
  const decoded = decodeText(bytes);
  if (!decoded.ok)
    throw new InconclusiveError(
      'sums-unreadable',
      `The checksum file ${path} cannot be read. ${decoded.fault.message} ${decoded.fault.fix}`,
    );
  const { sums, fault } = parseChecksums(decoded.text, basename(path));
  if (fault !== null)
    throw new InconclusiveError('sums-unreadable', `Line ${fault.line} of ${path} is invalid: ${fault.why}.`);
  if (sums.length === 0) throw new InconclusiveError('sums-unreadable', `The checksum file ${path} is empty.`);
  const folder = dirname(resolve(path));
  const names = sums.map(({ name }) => withoutStrayBlanks(name, folder));
  const paths = locate(names, folder);
  return latestOfEach(
    sums.map(({ algorithms, digest }, index) => ({
      algorithms,
      digest,
      name: names[index] ?? 'its file',
      path: paths[index] ?? null,
    })),
  );
}

/**
 * Returns the recorded checksum for a file, or null. An entry without a file name matches only if it is the sole entry.
 * @param sha256 the file's digest, if known, so that a renamed or moved file is also found
 * @throws InconclusiveError `sums-ambiguous` if several entries could match
 */
export function findChecksum(entries: readonly ChecksumEntry[], path: string, sha256?: string): ChecksumEntry | null {
  const exact = strongest(entries.filter((entry) => entry.path === resolve(path)));
  if (exact !== null) return exact;
  const equalIn = (some: readonly ChecksumEntry[]): ChecksumEntry | null =>
    some.find(({ algorithms, digest }) => algorithms.includes('sha256') && digest === sha256) ?? null;
  const wanted = partsOf(resolve(path));
  const scored = entries
    .filter((entry) => entry.path !== null)
    .map((entry) => ({ entry, alike: commonEnd(partsOf(entry.name), wanted) }));
  const most = scored.reduce((best, { alike }) => Math.max(best, alike), 0);
  const named = most === 0 ? [] : scored.filter(({ alike }) => alike === most).map(({ entry }) => entry);
  const isAmbiguous = new Set(named.map((entry) => entry.name)).size > 1;
  if (named.length > 0 && !isAmbiguous) return strongest(named);
  const nameless = entries.filter((entry) => entry.path === null);
  if (entries.length === 1 && nameless[0] !== undefined) return nameless[0];
  const equal = equalIn(isAmbiguous ? named : entries);
  if (equal !== null) return equal;
  if (isAmbiguous)
    throw new InconclusiveError(
      'sums-ambiguous',
      `The checksum is ambiguous: the checksum file lists several files named ${basename(path)} in other folders. Put this file's checksum in a separate file.`,
    );
  if (nameless.length > 1)
    throw new InconclusiveError(
      'sums-ambiguous',
      `The checksum for ${basename(path)} is ambiguous, because the checksum file has no file names. Add the file name after each checksum.`,
    );
  return null;
}

/** Hex digests by algorithm. */
export type FileDigests = ReadonlyMap<string, string>;

export const matchesDigests = ({ algorithms, digest }: ChecksumEntry, digests: FileDigests): boolean =>
  algorithms.some((algorithm) => digests.get(algorithm) === digest);

/** @param known the file's SHA-256, if already computed */
export async function matchesChecksum(
  entry: ChecksumEntry,
  path: string,
  options: HashOptions & { known?: string },
): Promise<boolean> {
  for (const algorithm of entry.algorithms) {
    const digest =
      algorithm === 'sha256' && options.known !== undefined
        ? options.known
        : (await digestFile(path, algorithm, options)).digest;
    if (digest === entry.digest) return true;
  }
  return false;
}

/**
 * Reports every large file but only every nth small one, because a progress report costs more than checking a small
 * file.
 */
export function reportChecking(
  context: Pick<BackupContext, 'progress'>,
  { name, size }: { name: string; size: number },
  index: number,
  total: number,
): void {
  if (size >= SMALL_FILE_BYTES || index % REPORT_EVERY === 0)
    context.progress(`checking ${name}`, index, total, 'items');
}

/** Returns a display name such as "SHA-256". */
export function formatAlgorithm({ algorithms }: ChecksumEntry): string {
  return algorithms.map((one) => ALGORITHM_NAMES[one]).join(' or ');
}

/** Returns a warning if the checksum uses a weak algorithm, or null otherwise. */
export function describeWeakness(entry: ChecksumEntry): string | null {
  return entry.algorithms.some((one) => WEAK.has(one))
    ? `${formatAlgorithm(entry)} detects corruption but not tampering: record a SHA-256 checksum as well`
    : null;
}

/** Lowercases a hex digest and strips any `sha256:` prefix. */
export function normalizeDigest(text: string): string {
  return text.toLowerCase().replace(/^sha256:/u, '');
}

/** Trims whitespace introduced by copying or editing, unless a file with that exact name exists. */
function withoutStrayBlanks(name: string | null, folder: string): string | null {
  return name === null || name === name.trim() || existsSync(resolve(folder, name)) ? name : name.trim();
}

/**
 * Resolves the listed names to current paths. Checksum files are often written in another folder or on another machine,
 * so the same number of leading segments is stripped from every name until one of the files is found.
 */
function locate(names: readonly (string | null)[], folder: string): (string | null)[] {
  const asWritten = names.map((name) => (name === null || isOfWindows(name) ? null : resolve(folder, name)));
  const moved = hasExistingPath(asWritten) ? null : locateMoved(names, folder);
  return names.map((name, index) =>
    name === null ? null : (moved?.[index] ?? asWritten[index] ?? join(folder, ...partsOf(name))),
  );
}

function locateMoved(names: readonly (string | null)[], folder: string): (string | null)[] | null {
  const parts = names.map((name) => (name === null ? [] : partsOf(name)));
  const deepest = parts.reduce((most, { length }) => Math.max(most, length), 0);
  for (let skipped = 0; skipped < deepest; skipped += 1) {
    const paths = parts.map((one) => (one.length > skipped ? join(folder, ...one.slice(skipped)) : null));
    if (hasExistingPath(paths)) return paths;
  }
  return null;
}

function hasExistingPath(paths: readonly (string | null)[]): boolean {
  return paths.some((path) => path !== null && existsSync(path));
}

/** If a file is listed more than once, the last line wins, because rewriting it appends a new line. */
function latestOfEach(entries: readonly ChecksumEntry[]): ChecksumEntry[] {
  const key = (entry: ChecksumEntry, index: number): string =>
    entry.path === null ? `${index}` : `${entry.algorithms.join()} ${entry.path}`;
  return [...new Map(entries.map((entry, index) => [key(entry, index), entry])).values()];
}

function strongest(entries: readonly ChecksumEntry[]): ChecksumEntry | null {
  return (
    entries.toSorted(
      (a, b) =>
        Number(describeWeakness(a) !== null) - Number(describeWeakness(b) !== null) ||
        b.digest.length - a.digest.length,
    )[0] ?? null
  );
}

const isOfWindows = (name: string): boolean =>
  /^(?:[a-z]:|\.{0,2}\\)/iu.test(name) || (name.includes('\\') && !name.includes('/'));

/**
 * Splits a path into segments. Windows paths also split at backslashes, and names are NFC-normalised because macOS
 * decomposes accents.
 */
function partsOf(name: string): string[] {
  const parts = name.normalize('NFC').split(isOfWindows(name) ? /[\\/]/u : /\//u);
  return parts.filter((part) => part !== '' && part !== '.' && part !== '..' && !/^[a-z]:$/iu.test(part));
}

/** Returns the number of matching trailing segments. */
function commonEnd(one: readonly string[], other: readonly string[]): number {
  let count = 0;
  while (count < Math.min(one.length, other.length) && one.at(-1 - count) === other.at(-1 - count)) count += 1;
  return count;
}
