/**
 * An index entry for a run is only valid while its source blobs exist, so that results are the same with or without the
 * index.
 */
import { z } from 'zod';
import type { JournalReader } from '../../../audit-log/journal/journal.ts';
import { attempt } from '../../../base/platform/attempt.ts';

type Blobs = JournalReader['blobs'];

/** The digest and size of each blob. The size is null if the blob was missing. */
export const UsedBlobs = z.array(z.tuple([z.string(), z.int().nullable()]));
export type UsedBlobs = z.infer<typeof UsedBlobs>;

/** Wraps the blob store and adds every blob that is read to `used`. */
export function noteUsedBlobs(blobs: Blobs, used: UsedBlobs): Blobs {
  return {
    size: (sha256) => blobs.size(sha256),
    path: (sha256) => blobs.path(sha256),
    read: (sha256, offset, length) => {
      if (!used.some(([known]) => known === sha256)) used.push([sha256, sizeOf(blobs, sha256)]);
      return blobs.read(sha256, offset, length);
    },
  };
}

export function areBlobsUnchanged(blobs: Blobs, used: UsedBlobs): boolean {
  return used.every(([sha256, size]) => sizeOf(blobs, sha256) === size);
}

function sizeOf(blobs: Blobs, sha256: string): number | null {
  return attempt(() => blobs.size(sha256));
}
