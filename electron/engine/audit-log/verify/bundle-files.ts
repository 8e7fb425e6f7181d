/** Reads an evidence bundle as untrusted input. It checks limits first, then file names, then content. */
import { createHash } from 'node:crypto';
import { closeSync, constants, createReadStream, fstatSync, openSync, readSync } from 'node:fs';
import { openPromise, type Entry, type ZipFile } from 'yauzl';
import type { Problems } from './problems.ts';

export interface BundleLimits {
  files: number;
  /** Maximum total uncompressed size. */
  bytes: number;
}

export const DEFAULT_LIMITS: BundleLimits = { files: 100_000, bytes: 64 * 1024 ** 3 };

const FILE_NAME =
  /^(?:MANIFEST|checkpoint|journal\.ndjson|verify\.py|report\.(?:html|pdf|json|csv|md)|[a-z0-9-]+\.vkey|outputs\/[0-9a-f]{64})$/u;
const FILE_KIND = 0o170000;
const REGULAR_FILE = 0o100000;

/** Only regular files are read, because reading a named pipe could block forever. */
function beginsAsZip(path: string): boolean {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    if (!fstatSync(file).isFile()) return false;
    const bytes = Buffer.alloc(2);
    return readSync(file, bytes) === 2 && bytes.toString('latin1') === 'PK';
  } finally {
    closeSync(file);
  }
}

export class BundleFiles {
  readonly #zip: ZipFile;
  readonly #entries: ReadonlyMap<string, Entry>;

  private constructor(zip: ZipFile, entries: ReadonlyMap<string, Entry>) {
    this.#zip = zip;
    this.#entries = entries;
  }

  /** Returns null if the file is rejected outright, and adds the reason to `problems`. */
  static async open(path: string, limits: BundleLimits, problems: Problems): Promise<BundleFiles | null> {
    if (!beginsAsZip(path)) {
      problems.add('bundle.other', null, 'The file is not an evidence bundle: it is not a ZIP file.');
      return null;
    }
    let zip: ZipFile | null = null;
    try {
      zip = await openPromise(path, {
        autoClose: false,
        lazyEntries: true,
        validateEntrySizes: true,
        strictFileNames: true,
      });
      await judgeSeal(path, zip, problems);
      const entries = await listEntries(zip, limits, problems);
      if (entries !== null) return new BundleFiles(zip, entries);
    } catch (thrown) {
      problems.add(
        'bundle.unreadable',
        null,
        `The bundle cannot be read as a ZIP file: ${thrown instanceof Error ? thrown.message.replace(/\.+$/u, '') : String(thrown)}.`,
      );
    }
    zip?.close();
    return null;
  }

  get names(): string[] {
    return [...this.#entries.keys()];
  }

  /** Returns the uncompressed size that the ZIP file declares. yauzl enforces it while streaming. */
  size(name: string): number | null {
    return this.#entries.get(name)?.uncompressedSize ?? null;
  }

  /** Returns null if the file is missing, exceeds `limit` or cannot be extracted. */
  async read(name: string, limit: number): Promise<Buffer | null> {
    const chunks: Buffer[] = [];
    const length = this.size(name);
    if (length === null || length > limit) return null;
    const isWhole = await this.stream(name, (chunk) => void chunks.push(chunk));
    return isWhole ? Buffer.concat(chunks) : null;
  }

  /** Returns false if the file is missing or does not extract to its declared size. */
  async stream(name: string, take: (chunk: Buffer) => void): Promise<boolean> {
    const entry = this.#entries.get(name);
    if (entry === undefined) return false;
    try {
      for await (const chunk of await this.#zip.openReadStreamPromise(entry)) if (Buffer.isBuffer(chunk)) take(chunk);
      return true;
    } catch {
      return false;
    }
  }

  close(): void {
    this.#zip.close();
  }
}

async function judgeSeal(path: string, zip: ZipFile, problems: Problems): Promise<void> {
  const { comment } = zip;
  // A repacked bundle has no checksum comment. Its content is still verified against the manifest.
  if (comment === '') return;
  const digest = createHash('sha256');
  for await (const chunk of createReadStream(path, {
    end: zip.fileSize - Buffer.byteLength(comment) - 1,
    highWaterMark: 1024 * 1024,
  }))
    if (Buffer.isBuffer(chunk)) digest.update(chunk);
  if (digest.digest('hex') !== comment) problems.add('bundle.seal', null, 'The ZIP file was modified after export.');
}

async function listEntries(zip: ZipFile, limits: BundleLimits, problems: Problems): Promise<Map<string, Entry> | null> {
  const entries = new Map<string, Entry>();
  const spans: { from: number; to: number }[] = [];
  let bytes = 0;
  if (zip.entryCount > limits.files)
    problems.add(
      'bundle.limit',
      null,
      `The bundle contains too many files: ${zip.entryCount} (limit ${limits.files}).`,
    );
  for await (const entry of zip.eachEntry()) {
    bytes += entry.uncompressedSize;
    if (bytes > limits.bytes)
      problems.add('bundle.limit', null, `The bundle's uncompressed size exceeds ${limits.bytes} bytes.`);
    if (problems.list.some(({ kind }) => kind === 'bundle.limit')) return null;
    if (entries.has(entry.fileName))
      problems.add('file.duplicate', null, `The bundle contains ${entry.fileName} twice.`);
    spans.push(await judgeEntry(zip, entry, problems));
    entries.set(entry.fileName, entry);
  }
  spans.sort((left, right) => left.from - right.from);
  const overlaps = spans.some(({ to }, index) => to > (spans[index + 1]?.from ?? Infinity));
  if (overlaps) problems.add('file.header', null, 'Files in the bundle overlap. It was not created by Blackstart.');
  return overlaps ? null : entries;
}

/**
 * Returns the entry's byte range. The local header must match the central directory, or different tools would extract
 * different content.
 */
async function judgeEntry(zip: ZipFile, entry: Entry, problems: Problems): Promise<{ from: number; to: number }> {
  const { fileName } = entry;
  const kind = (entry.externalFileAttributes >>> 16) & FILE_KIND;
  if (!FILE_NAME.test(fileName))
    problems.add(
      'file.name',
      null,
      `The bundle contains an unexpected file: ${JSON.stringify(fileName.slice(0, 120))}.`,
    );
  if ((kind !== 0 && kind !== REGULAR_FILE) || entry.isEncrypted())
    problems.add('file.kind', null, `${fileName} is not a regular, unencrypted file.`);
  const local = await zip.readLocalFileHeaderPromise(entry);
  if (!local.fileName.equals(entry.fileNameRaw) || local.compressionMethod !== entry.compressionMethod) {
    problems.add(
      'file.header',
      null,
      `The name or compression settings of ${fileName} differ between its local header and the ZIP central directory.`,
    );
  }
  return { from: entry.relativeOffsetOfLocalHeader, to: local.fileDataStart + entry.compressedSize };
}
