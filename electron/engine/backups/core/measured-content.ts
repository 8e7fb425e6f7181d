/** What an engine measures of a database and its server. Times are Unix milliseconds on the server's clock. */
import { z } from 'zod';

export const DATABASE_LIMITS = {
  tables: 5_000,
  objects: 5_000,
  settings: 1_000,
  name: 512,
  marks: 16,
  spans: 80,
  logins: 20,
} as const;

const MeasuredName = z.string().max(DATABASE_LIMITS.name);
const Count = z.number().min(0);
const Time = z.number();
const Marks = z.array(z.string().max(16)).max(DATABASE_LIMITS.marks);

const Created = z.object({
  name: MeasuredName,
  /** It is known to have existed by then, and may be much older. */
  created_by: Time.optional(),
  /** Whatever was created later in the same database has a higher number. */
  order: Count.optional(),
});
export type Created = z.infer<typeof Created>;

/** `max` is null if counting stopped at a limit. All three are equal for an exact count. */
const RowCount = z.object({ estimate: Count, min: Count, max: Count.nullable() });
export type RowCount = z.infer<typeof RowCount>;

/** A table, a partition, a collection or a keyspace. The optional fields are evidence of how old its rows are. */
export const MeasuredTable = Created.extend({
  /** Null if it was locked, was not readable or took too long. */
  rows: RowCount.nullable(),
  /** The server itself removes the rows: after a restart, or when they expire. */
  lifetime: z.enum(['unlogged', 'expiring']).optional(),
  /** At least this share of the rows existed at each time. */
  existed: z
    .array(z.object({ at: Time, share: z.number().min(0).max(1) }))
    .max(12)
    .optional(),
  /** The last value that the generator of its primary key has issued. */
  position: z.number().optional(),
  /** The range of that key. */
  keys: z.object({ low: z.number(), high: z.number() }).optional(),
  /** How many rows the server has deleted. Two values can be subtracted only if they have the same `epoch`. */
  deleted: z.object({ rows: Count, epoch: MeasuredName.optional() }).optional(),
  /** Keyed digests of the sampled rows that have the lowest hashes, so that each measurement selects the same ones. */
  marks: Marks.optional(),
  /** The same for the text columns of a small table, also in a backup. Only samples with equal `columns` are comparable. */
  texts: z.object({ columns: z.string().max(16), marks: Marks }).optional(),
  /** Privileges on it were granted to others than its owner. In a backup, it is only set if there is no grant at all. */
  has_grants: z.boolean().optional(),
  /** The mean of the sampled rows' creation dates, to the hour. */
  mean_date: Time.optional(),
  /** The dates in one column of the sampled rows, oldest first. A time without a zone is read as UTC. */
  dates: z
    .object({
      column: MeasuredName,
      spans: z.array(z.object({ first: Time, last: Time, rows: Count })).max(DATABASE_LIMITS.spans),
    })
    .optional(),
  /** In a backup, the latest date of a row, and its column. */
  latest_date: Time.optional(),
  latest_column: MeasuredName.optional(),
  /** In a database file, the number under which the last row is stored. */
  last_rowid: z.number().optional(),
  /** What the database file has by itself, if further rows are only in its write-ahead log. */
  without_log: z.object({ rows: RowCount, last_rowid: z.number().optional() }).optional(),
});
export type MeasuredTable = z.infer<typeof MeasuredTable>;

export const MeasuredObject = Created.extend({
  kind: z.enum(['extension', 'view', 'routine', 'trigger', 'index', 'event', 'row history']),
  /** The table to which a trigger, an index or a row history belongs. */
  table: MeasuredName.optional(),
});
export type MeasuredObject = z.infer<typeof MeasuredObject>;

const Action = z.enum(['select', 'insert', 'update', 'delete']);

/** What an account may do with each table, by a grant, a role or ownership. */
export const Privileges = z.object({
  account: MeasuredName,
  tables: z.array(z.object({ name: MeasuredName, allowed: z.array(Action).max(4) })).max(DATABASE_LIMITS.tables),
});

/** From the header of a database file: how often it and its schema have changed, and which version last wrote it. */
export const FileVersion = z.object({ changes: Count, schema: Count, library: Count });
export type FileVersion = z.infer<typeof FileVersion>;

export const DatabaseContent = z.object({
  tables: z.array(MeasuredTable).max(DATABASE_LIMITS.tables),
  /** Missing in a backup, and if there are too many. */
  objects: z.array(MeasuredObject).max(DATABASE_LIMITS.objects).optional(),
  /** Only if the engine's dumps carry privileges. Missing in a backup. */
  privileges: z.array(Privileges).max(DATABASE_LIMITS.logins).optional(),
  locale: MeasuredName.optional(),
  /** With implicit tables, the deletions on the whole server. They stand in for those of a table that has vanished. */
  deleted: Count.optional(),
  /** In production, the write-ahead log. The file has had all commits since `complete_at`, which is unset if it lacks some. */
  open_log: z.object({ file: FileVersion, created_at: Time.optional(), complete_at: Time.optional() }).optional(),
  /** In a backup, the version of a database file that has no write-ahead log beside it. */
  file_without_log: FileVersion.optional(),
});
export type DatabaseContent = z.infer<typeof DatabaseContent>;

export const MeasuredSetting = z.object({
  name: MeasuredName,
  value: MeasuredName,
  /** The value is free text, which may be secret, so `value` is its keyed digest. */
  is_digest: z.boolean(),
  /** It was set with SQL instead of in a configuration file. */
  is_persisted: z.boolean(),
});
export type MeasuredSetting = z.infer<typeof MeasuredSetting>;

/** A list is null if the account may not read it. */
export const ServerContent = z.object({
  accounts: z.array(MeasuredName).max(DATABASE_LIMITS.objects).nullable(),
  settings: z.array(MeasuredSetting).max(DATABASE_LIMITS.settings).nullable(),
});
export type ServerContent = z.infer<typeof ServerContent>;

export const exactly = (rows: number): RowCount => ({ estimate: rows, min: rows, max: rows });
