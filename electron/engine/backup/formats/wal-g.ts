/** Backups of WAL-G are not opened. The names of their files still show when the newest one cannot be recovered. */
import { posix } from 'node:path';
import { findWalGap, segmentOf } from '../contents/postgres-files/wal-names.ts';
import type { FoundFault } from '../core/fault.ts';
import type { Place } from '../sources/place.ts';

/** A finished backup has such a file, named after the segment at which it begins. */
const FINISHED = /\/base_([0-9A-F]{24})\w*_backup_stop_sentinel\.json$/u;

export async function findWalGFault(at: string, marks: readonly string[], place: Place): Promise<FoundFault | null> {
  const first = marks
    .flatMap((mark) => FINISHED.exec(mark)?.[1] ?? [])
    .toSorted()
    .at(-1);
  if (first === undefined) return null;
  const segments = (await place.list(`${at}/wal_005`)).flatMap((file) => segmentOf(posix.basename(file.at)) ?? []);
  return findWalGap(segments, { first, last: first }, true);
}
