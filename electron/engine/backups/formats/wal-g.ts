/** WAL-G backups are not opened, but their file names can show that the latest backup is unrecoverable. */
import { posix } from 'node:path';
import { findWalGap, segmentOf } from '../contents/postgres-files/wal-names.ts';
import type { FoundFault } from '../core/fault.ts';
import type { BackupLocation } from '../sources/location.ts';

/** A completed backup has a sentinel file, named after its first WAL segment. */
const FINISHED = /\/base_([0-9A-F]{24})\w*_backup_stop_sentinel\.json$/u;

export async function findWalGFault(
  at: string,
  marks: readonly string[],
  place: BackupLocation,
): Promise<FoundFault | null> {
  const first = marks
    .flatMap((mark) => FINISHED.exec(mark)?.[1] ?? [])
    .toSorted()
    .at(-1);
  if (first === undefined) return null;
  const segments = (await place.list(`${at}/wal_005`)).flatMap((file) => segmentOf(posix.basename(file.at)) ?? []);
  return findWalGap(segments, { first, last: first }, true);
}
