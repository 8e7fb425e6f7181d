/** Reads a zip strictly: whatever program the auditor extracts it with must produce the files that were verified. */
import {
  BlobReader,
  Uint8ArrayReader,
  WARNING_DUPLICATE_FILENAME,
  WARNING_UNKNOWN_VERSION,
  WARNING_UNSORTED_CENTRAL_DIRECTORY,
  WARNING_MALFORMED_EXTRA_FIELD,
  ZipReader,
  type Entry,
  type FileEntry,
} from '@zip.js/zip.js/lib/zip-core-custom.js';
import type { PackProblem } from '../contract/audit-pack.ts';
import { PACK_LIMITS } from './manifest.ts';
import { readExactly, type PackSource, type SourceFile } from './pack-source.ts';

/** macOS adds a second entry for each file, and folders have entries too. */
const MAX_ENTRIES = 3 * PACK_LIMITS.files;
/** A browser takes milliseconds for each read from a file, so a zip of normal size is read at once. */
const MAX_BUFFERED = 256 * 1024 * 1024;
/** A data descriptor takes up to 24 bytes after an entry's data. The smallest local header takes 31. */
const MAX_GAP_BYTES = 24;
/** Duplicates are reported by name instead. */
const HARMLESS_WARNINGS = [
  WARNING_DUPLICATE_FILENAME,
  WARNING_UNKNOWN_VERSION,
  WARNING_UNSORTED_CENTRAL_DIRECTORY,
  WARNING_MALFORMED_EXTRA_FIELD,
];
const HIDDEN_DATA: PackProblem = {
  kind: 'zip.ambiguous',
  path: null,
  message: 'The zip contains data that belongs to none of its files, so other programs may extract different files.',
};

/** PowerShell 5 separates folders with backslashes. */
const toPath = (name: string): string => name.replaceAll('\\', '/');
const isUnsafe = (path: string): boolean => /^\/|^[a-z]:|\0|\/\/|(?:^|\/)[. ]+(?:\/|$)/iu.test(path);
const belowTop = (path: string): string => path.replace(/^[^/]*\//u, '');

/** An extra field can give an entry a second name, which only some programs use. Only the top folder may differ. */
function isNamedOnce({ filename, rawFilename, localDirectory }: Entry): boolean {
  const others = [new TextDecoder().decode(rawFilename), localDirectory?.extraFieldUnicodePath?.filename ?? filename];
  return [filename, ...others]
    .map(toPath)
    .every(
      (path) =>
        !isUnsafe(path) &&
        (path === toPath(filename) || (/[^\0-\x7F]/u.test(filename) && belowTop(path) === belowTop(toPath(filename)))),
    );
}

function toSourceFile(entry: Entry): SourceFile {
  // The library can also read a folder's entry, but does not declare it.
  const readable: { directory: boolean; getData?: FileEntry['getData'] } = entry;
  return {
    path: toPath(entry.filename),
    size: entry.uncompressedSize,
    isRegular: !entry.symlink && !entry.directory && isNamedOnce(entry),
    read: async (take) => {
      const options = { strictness: 'strict', checkCrc32: true, checkOverlappingEntry: true } as const;
      await readable.getData?.(new WritableStream<Uint8Array>({ write: take }), options);
      if (!isNamedOnce(entry)) throw new RangeError('The local header gives the entry another name.');
    },
  };
}

/** Programs that extract a zip as a stream also find entries that the central directory omits. */
function hasGaps(entries: readonly Entry[], directoryOffset: number): boolean {
  let end = 0;
  for (const { offset, localDirectory, compressedSize } of entries.toSorted((a, b) => a.offset - b.offset)) {
    if (localDirectory === undefined || offset - end > MAX_GAP_BYTES) return true;
    end = localDirectory.dataOffset + compressedSize;
  }
  return directoryOffset - end > MAX_GAP_BYTES;
}

const isEmptyFolder = (entry: Entry): boolean =>
  toPath(entry.filename).endsWith('/') && entry.uncompressedSize === 0 && isNamedOnce(entry);

/** Returns null if the zip is truncated or corrupt, or has more entries than any pack. */
export async function readZip(zip: Blob): Promise<PackSource | null> {
  const bytes =
    zip.size <= MAX_BUFFERED ? new Uint8ArrayReader(new Uint8Array(await zip.arrayBuffer())) : new BlobReader(zip);
  const reader = new ZipReader(bytes, { useWebWorkers: false, filenameValidation: 'tolerant' });
  const entries: Entry[] = [];
  try {
    for await (const entry of reader.getEntriesGenerator()) if (entries.push(entry) > MAX_ENTRIES) return null;
  } catch {
    return null;
  }
  return {
    files: entries.filter((entry) => !isEmptyFolder(entry)).map(toSourceFile),
    findHiddenData: async () => {
      for (const folder of entries.filter(isEmptyFolder))
        if (!(await readExactly(toSourceFile(folder), () => undefined))) return [HIDDEN_DATA];
      const isAmbiguous = reader.warnings?.some(({ reason }) => !HARMLESS_WARNINGS.includes(reason)) === true;
      return isAmbiguous || hasGaps(entries, reader.directoryOffset ?? zip.size) ? [HIDDEN_DATA] : [];
    },
  };
}
