/** What one restore step puts into the data items of its target. */
import { z } from 'zod';
import { MeasuredDatabases } from '../databases/measured.ts';
import { MeasuredFiles } from '../files/measured.ts';
import { type Measurement, NOTHING_MEASURED } from '../measurement.ts';

export const MeasuredRestore = z.object({
  /** The ids of the data items that the step should restore. One without an entry is missing from the backup. */
  items: z.array(z.string()),
  files: MeasuredFiles,
  databases: MeasuredDatabases,
  /** Null if the selected part of the backup was not opened. */
  period: z.object({ startedMs: z.number().nullable(), endedMs: z.number() }).nullable(),
  made_ms: z.number().nullable(),
  /** Only Velero can read the backup, so the restored claim stands for it. */
  is_by_velero: z.literal(true).optional(),
});
export type MeasuredRestore = z.infer<typeof MeasuredRestore>;

/** If several steps restore an item, the last one counts. */
export function mergeRestores(restores: readonly MeasuredRestore[]): Measurement {
  const lastOf = (item: string) => restores.findLast(({ items }) => items.includes(item));
  return {
    ...NOTHING_MEASURED,
    files: restores.flatMap((restore) => restore.files.filter(({ item }) => lastOf(item) === restore)),
    databases: restores.flatMap((restore) => restore.databases.filter(({ item }) => lastOf(item) === restore)),
  };
}
