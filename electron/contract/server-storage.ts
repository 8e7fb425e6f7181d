/** Where everything on a server's disks comes back from. */
import { z } from 'zod';

export const SERVER_LIMITS = {
  packages: 10_000,
  accounts: 5_000,
  /** A folder that no backup has is kept in the snapshot up to this size. */
  state: { bytes: 32_000_000, files: 5_000 },
  /** The same for all such folders together. */
  allStateBytes: 256_000_000,
  /** The same for a folder of settings or programs, and for a path in `snapshot.include`. */
  programs: { bytes: 1_000_000_000, files: 100_000 },
} as const;

/** `own` stays as it is on the new server. `unstored` files exceed the limits, and are in no folder of their own. */
export const StorageClass = z.enum([
  'software',
  'settings',
  'data',
  'databases',
  'unstored',
  'other-system',
  'not-needed',
  'own',
]);
export type StorageClass = z.infer<typeof StorageClass>;

const Count = z.int().min(0);

/** `bytes` is the space on the disk. `files` is null if they were not counted. */
export const StoragePart = z.object({
  class: StorageClass,
  path: z.string().max(4096),
  bytes: Count,
  files: Count.nullable(),
  /** It is small enough for the snapshot, so it only counts as data if a backup has it. */
  is_small: z.literal(true).optional(),
  /** A swap file of fstab, which a rebuild creates again. */
  is_swap: z.literal(true).optional(),
});
export type StoragePart = z.infer<typeof StoragePart>;

export const ServerStorage = z.object({
  /** Each file is counted in exactly one part. */
  parts: z.array(StoragePart).max(10_000),
  /** What the disks report. Null if a file system shares or compresses its space, so the sum cannot be checked. */
  used_bytes: Count.nullable(),
});
export type ServerStorage = z.infer<typeof ServerStorage>;
