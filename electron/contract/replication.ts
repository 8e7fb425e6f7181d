/**
 * Replication of the audit log to an object store, where versions cannot be deleted until their retention period ends.
 */
import { z } from 'zod';
import { Period } from './scalars.ts';

/** One replication attempt, built from its two journal events. Times are RFC 3339 UTC, and sizes are in bytes. */
export const Replication = z.object({
  id: z.string(), // id of the start event
  /**
   * `open`: started but has no result, so it is running or was interrupted. `differs`: completed, but verification
   * found problems.
   */
  state: z.enum(['open', 'done', 'differs', 'failed']),
  to: z.string(), // s3://BUCKET/PREFIX, as requested
  folder: z.string(), // s3://BUCKET/PREFIX/LAPTOP-KEYID, where this laptop's log is stored
  endpoint: z.string().nullable(), // null for AWS
  by: z.string().nullable(),
  started_at: z.string(),
  ended_at: z.string().nullable(),
  entries: z.int(), // last entry included
  signed: z.int(), // last entry covered by a checkpoint; less than `entries` while the device key is locked
  objects: z.int().nullable(), // total objects in the copy
  created: z.int().nullable(),
  bytes: z.int().nullable(), // uploaded by this attempt
  locked_until: z.string().nullable(), // earliest lock expiry among the objects
  credentials: z.string().nullable(), // source of the access keys
  problems: z.array(z.string()), // found by the verification after the upload
  reason: z.string().nullable(), // why the attempt failed
});
export type Replication = z.infer<typeof Replication>;

/** `credentials` has the same format as in an S3 check. `retain` is how long versions are protected from deletion. */
export const ReplicationRequest = z.strictObject({
  to: z.string().max(1100),
  endpoint: z.string().max(500).optional(),
  credentials: z.string().max(500).optional(),
  retain: Period.optional(),
  by: z.string().max(200).optional(),
});
export type ReplicationRequest = z.infer<typeof ReplicationRequest>;

export const ReplicationProgress = z.object({ doing: z.string(), done: z.int(), total: z.int() }); // counted in objects
export type ReplicationProgress = z.infer<typeof ReplicationProgress>;
