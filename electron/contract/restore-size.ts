/** What a restore test measures for one `restore` step. Sizes are in bytes. */
import { z } from 'zod';

export const RestoreSize = z.object({
  /** Together they identify the step. `only` is empty for the whole backup. */
  into: z.string(),
  only: z.string(),
  /** What the target receives: an uncompressed tar stream, or the dump without its outer compression. */
  sent: z.int(),
  /** Disk usage on the target. Null if the test has not measured it. */
  restored: z.int().nullable(),
  /** What the laptop stores meanwhile, because a format cannot be streamed. */
  staged: z.int(),
});
export type RestoreSize = z.infer<typeof RestoreSize>;
