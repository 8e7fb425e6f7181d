/** What a restore to a place that stays has done. Names and counts, never rows or passwords. */
import { z } from 'zod';
import { DatedCopy } from './prove.ts';

const Count = z.int().nonnegative();

export const BackupRestore = z.object({
  id: z.string(),
  /** Of the backup: "shop". */
  name: z.string(),
  copy: DatedCopy,
  /** A folder, an SQLite file, or the address of a database. */
  to: z.string(),
  only: z.string().nullable(),
  /** `fail`: the backup is damaged. `unknown`: this laptop or the target is to blame, or the restore was stopped. */
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  /** How much of what was asked for is in the target now. It can be all, although a dump among the files is damaged. */
  written: z.enum(['all', 'some', 'nothing']),
  summary: z.string(),
  /** The archives and dumps inside the backup that the data came from. */
  parts: z.array(z.string()),
  /** In a folder. */
  files: z.object({ count: Count, bytes: Count }).nullable(),
  tables: z.array(z.object({ name: z.string(), rows: Count })),
  /** What a person should know, each as whole sentences. */
  notes: z.array(z.string()),
  /** Lines for a shell that do the same with stock programs. A line that begins with # is a comment. */
  commands: z.array(z.string()),
});
export type BackupRestore = z.infer<typeof BackupRestore>;
