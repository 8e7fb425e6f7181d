/** Collects the scan results for a backup's files. Streamed backups were already scanned during their pass. */
import { join } from 'node:path';
import { attempt } from '../../base/platform/attempt.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import type { FileScan } from '../../backups/core/file-scan.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { isAvailable, type RestoredFile, type RestoredFiles } from '../../backups/core/restored-files.ts';
import { type ClaimedType, claimedType } from '../../backups/file-types/file-types.ts';
import { scanCompressed, scanOnDisk } from '../../backups/file-types/run-scan.ts';
import { ScanSample } from '../../backups/file-types/scan-sample.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { withoutWrapping } from '../../backups/names/extensions.ts';

export interface ScannedFile extends RestoredFile, FileScan {
  type: ClaimedType | undefined;
  /** For a compressed file that was read in full: its fault, or null if it is intact. */
  compression?: FoundFault | null;
}

export async function scanFiles(files: RestoredFiles, signal: AbortSignal): Promise<ScannedFile[]> {
  const { scanned } = files;
  const folder = scanned === undefined ? await files.onDisk([]) : '';
  const sample = new ScanSample();
  const scanOf = ({ name, size }: RestoredFile): FileScan | null => {
    if (scanned !== undefined) return scanned.get(name) ?? null;
    signal.throwIfAborted();
    return sample.takes(name, size) ? attempt(() => scanOnDisk(join(folder, name), name, size)) : null;
  };
  const all: ScannedFile[] = [];
  for (const file of files.list) {
    const scan = scanOf(file);
    if (scan !== null) all.push({ ...file, ...scan, type: claimedType(file.name) });
  }
  return all;
}

/**
 * Updates each file with the scan of its decompressed content. Files that this laptop cannot decompress are left
 * unchanged.
 */
export async function scanBelowCompression(
  chosen: readonly ScannedFile[],
  files: RestoredFiles,
  context: BackupContext,
): Promise<void> {
  const skip = (thrown: unknown): null => {
    if (thrown instanceof InconclusiveError && !context.signal.aborted) return null;
    throw thrown;
  };
  const compressed = chosen.filter(({ head }) => detectCompression(head) !== null);
  const known = files.streamed?.decompressed;
  const unread = compressed
    .map(({ name }) => name)
    .filter((name) => known?.has(name) !== true && isAvailable(files, name));
  const folder = await files.onDisk(unread).catch(skip);
  const scanKept = async (name: string) =>
    folder !== null && unread.includes(name) ? scanCompressed(join(folder, name), name, context).catch(skip) : null;
  for (const file of compressed) {
    const scan = known?.get(file.name) ?? (await scanKept(file.name));
    if (scan === null) continue;
    const type = claimedType(withoutWrapping(file.name));
    Object.assign(file, 'fault' in scan ? { compression: scan } : { ...scan, type, compression: null });
  }
}
