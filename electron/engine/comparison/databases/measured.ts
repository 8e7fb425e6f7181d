/** The databases of a running system or of a backup. */
import { z } from 'zod';
import { DatabaseId } from '../../../contract/databases.ts';
import { SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { DatabaseContent, ServerContent } from '../../backups/core/measured-content.ts';

const MAX_TEXT = 4096;
const Text = z.string().max(MAX_TEXT);
const named = { item: Text, name: Text };

export const MeasuredDatabase = DatabaseContent.extend({
  kind: z.literal('database'),
  ...named,
  engine: DatabaseId,
  /** Unix milliseconds. */
  at: z.number(),
  /** When the backup was made that this is, or that this was restored from. */
  period: z.object({ startedMs: z.number().nullable(), endedMs: z.number() }).optional(),
  /** The tables of this rebuilt database are compared with those of its backup instead of production's. */
  has_measured_backup: z.boolean().optional(),
  /** The database is no data item. `item` is the volume or folder with its files, and no dump is expected. */
  is_in_files: z.boolean().optional(),
});
export type MeasuredDatabase = z.infer<typeof MeasuredDatabase>;

export const MeasuredServer = ServerContent.extend({
  kind: z.literal('server'),
  ...named,
  engine: DatabaseId,
  /** Only on request. It counts tables and indexes. */
  integrity: z.object({ intact: z.number(), corrupt: z.array(z.string()), is_complete: z.boolean() }).optional(),
});
export type MeasuredServer = z.infer<typeof MeasuredServer>;

const Unmeasured = z.object({ kind: z.literal('unmeasured'), ...named, reason: Text });

export const DatabaseEntry = z.discriminatedUnion('kind', [MeasuredDatabase, MeasuredServer, Unmeasured]);
export type DatabaseEntry = z.infer<typeof DatabaseEntry>;

export const MeasuredDatabases = z.array(DatabaseEntry).max(3 * SNAPSHOT_LIMITS.items);
export type MeasuredDatabases = z.infer<typeof MeasuredDatabases>;

export function unmeasuredDatabase({ id, name }: { id: string; name: string }, reason: string): DatabaseEntry {
  return { kind: 'unmeasured', item: id, name, reason: reason.slice(0, MAX_TEXT) };
}

/** One oversized database must not make the whole baseline invalid. */
export function withinLimits(entry: DatabaseEntry): DatabaseEntry {
  const reason = 'It has more tables, accounts or settings than a baseline can hold, or a name that is too long.';
  return DatabaseEntry.safeParse(entry).data ?? unmeasuredDatabase({ id: entry.item, name: entry.name }, reason);
}
