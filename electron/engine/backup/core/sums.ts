/** Files of checksums, whichever program wrote them; which of their lines is about a file, and whether the file holds to it. */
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
  name: string; // as written; "its file" where the line names none
  path: string | null; // absolute; null where the line names no file
}

/** Algorithms with which a forger can make another file of the same checksum. They still show damage. */
const WEAK: ReadonlySet<ChecksumAlgorithm> = new Set<ChecksumAlgorithm>(['md5', 'sha1']);
const REPORT_EVERY = 200;
const SPOKEN: Record<ChecksumAlgorithm, string> = {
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

/** @throws InconclusiveError `sums-unreadable` when the file is missing, is no text, has a line of another form, or no checksum at all */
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
    throw new InconclusiveError('sums-unreadable', `Line ${fault.line} of ${path} cannot be used: ${fault.why}.`);
  if (sums.length === 0) throw new InconclusiveError('sums-unreadable', `The checksum file ${path} is empty.`);
  const folder = dirname(resolve(path));
  const names = sums.map(({ name }) => withoutStrayBlanks(name, folder));
  const paths = locate(names, folder);
  return newestOfEach(
    sums.map(({ algorithms, digest }, index) => ({
      algorithms,
      digest,
      name: names[index] ?? 'its file',
      path: paths[index] ?? null,
    })),
  );
}

/**
 * The checksum that is recorded for a file, or null. A line that names no file counts when it is the only one.
 * @param sha256 of the file, where it is known: it is then also found under the name or in the folder that it had before
 * @throws InconclusiveError `sums-ambiguous` when it cannot be told which line is meant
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
      `The checksum file lists several files named ${basename(path)} in other folders, so nobody can tell which one is meant. Write the checksum of this one into a separate file.`,
    );
  if (nameless.length > 1)
    throw new InconclusiveError(
      'sums-ambiguous',
      `The checksum file has no file names, so nobody can tell which checksum belongs to ${basename(path)}. Write the name after each checksum.`,
    );
  return null;
}

/** @param known the file's SHA-256, where it was computed already */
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

/** Names each large file, and one small file in many: a report costs more than checking a small file does. */
export function reportChecking(
  context: Pick<BackupContext, 'progress'>,
  { name, size }: { name: string; size: number },
  index: number,
  total: number,
): void {
  if (size >= SMALL_FILE_BYTES || index % REPORT_EVERY === 0)
    context.progress(`checking ${name}`, index, total, 'items');
}

/** "SHA-256" */
export function formatAlgorithm({ algorithms }: ChecksumEntry): string {
  return algorithms.map((one) => SPOKEN[one]).join(' or ');
}

/** What a checksum that holds leaves open, as a sentence; null for those that nobody can forge. */
export function describeWeakness(entry: ChecksumEntry): string | null {
  return entry.algorithms.some((one) => WEAK.has(one))
    ? `${formatAlgorithm(entry)} shows damage, but not whether somebody changed the file on purpose: record its SHA-256 as well`
    : null;
}

/** Hex digits, in lower case, of a digest that may carry the `sha256:` prefix. */
export function normalizeDigest(text: string): string {
  return text.toLowerCase().replace(/^sha256:/u, '');
}

/** Blanks around a name come from copying and editing, unless a file really has them. */
function withoutStrayBlanks(name: string | null, folder: string): string | null {
  return name === null || name === name.trim() || existsSync(resolve(folder, name)) ? name : name.trim();
}

/**
 * Where the named files lie now. Sums are often written in another folder, or on another machine, than where they are read: as many
 * leading folders of the names are left out, of all alike, as it takes to find one of the files.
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

/** A file that is written again gets a new line below the old one. */
function newestOfEach(entries: readonly ChecksumEntry[]): ChecksumEntry[] {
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

/** Folders and name; those of Windows are split at backslashes as well, and macOS writes an é as two characters. */
function partsOf(name: string): string[] {
  const parts = name.normalize('NFC').split(isOfWindows(name) ? /[\\/]/u : /\//u);
  return parts.filter((part) => part !== '' && part !== '.' && part !== '..' && !/^[a-z]:$/iu.test(part));
}

/** How many of the last parts are the same. */
function commonEnd(one: readonly string[], other: readonly string[]): number {
  let count = 0;
  while (count < Math.min(one.length, other.length) && one.at(-1 - count) === other.at(-1 - count)) count += 1;
  return count;
}
