/** Where everything on a server comes back from, as its page and `status` show it. */
import { z } from 'zod';

/** In the order of the table. `unverified` replaces `backed-up` while a backup is untested or has an open finding. */
export const StorageGroup = z.enum([
  'no-backup',
  'excluded',
  'unverified',
  'backed-up',
  'other-systems',
  'software',
  'settings',
  'not-needed',
]);
export type StorageGroup = z.infer<typeof StorageGroup>;

export const StorageEntry = z.object({
  /** A path, a database or a package. */
  name: z.string(),
  /** Null if another entry includes its space. */
  bytes: z.number().nullable(),
  files: z.number().nullable(),
  note: z.string(),
  /** Its key in `snapshot.exclude`. */
  id: z.string().optional(),
  /** Set for a data item, for which a backup can be selected. */
  kind: z.enum(['volume', 'folder', 'database']).optional(),
});
export type StorageEntry = z.infer<typeof StorageEntry>;

export const StorageRow = z.object({
  group: StorageGroup,
  label: z.string(),
  detail: z.string(),
  bytes: z.number(),
  /** Largest first. */
  entries: z.array(StorageEntry),
});
export type StorageRow = z.infer<typeof StorageRow>;

export const RecoveryNeed = z.object({
  label: z.string(),
  value: z.string(),
  /** The entry of `snapshot.exclude` which states that it survives. */
  exclusion: z.object({ id: z.string(), reason: z.string() }).optional(),
});
export type RecoveryNeed = z.infer<typeof RecoveryNeed>;

export const StorageView = z.object({
  headline: z.string(),
  rows: z.array(StorageRow),
  needs: z.array(RecoveryNeed),
  /** The ids of the findings that say no more than these rows. */
  findings: z.array(z.string()),
});
export type StorageView = z.infer<typeof StorageView>;
