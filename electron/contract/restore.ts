/** Result of a restore to a permanent target. It contains names and counts, never rows or passwords. */
import { z } from 'zod';
import { DatedRestorePoint } from './restore-test.ts';

const Count = z.int().nonnegative();

export const BackupRestore = z.object({
  id: z.string(),
  /** Backup name, such as "shop". */
  name: z.string(),
  copy: DatedRestorePoint,
  /** Set after a point-in-time recovery. */
  recovered_to: z.string().exactOptional(),
  /** A folder, an SQLite file or a database URL. */
  to: z.string(),
  only: z.string().nullable(),
  /**
   * `fail`: the backup is corrupt. `unknown`: the problem is on this laptop or the target, or the restore was
   * cancelled.
   */
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  /** How much of the requested data is now in the target. It can be `all` even if a dump among the files is corrupt. */
  written: z.enum(['all', 'some', 'nothing']),
  summary: z.string(),
  /** The nested archives and dumps that the data came from. */
  parts: z.array(z.string()),
  /** Set for a restore to a folder. */
  files: z.object({ count: Count, bytes: Count }).nullable(),
  tables: z.array(z.object({ name: z.string(), rows: Count })),
  /** Notes for the user, as full sentences. */
  notes: z.array(z.string()),
  /** Equivalent shell commands that use only standard tools. Lines that start with # are comments. */
  commands: z.array(z.string()),
});
export type BackupRestore = z.infer<typeof BackupRestore>;
