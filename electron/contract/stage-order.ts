/** The one action of a `restore` step that is no stock command: it chooses a copy of a backup, fetches it and reads it to its end. */
import { z } from 'zod';
import { BackupToProve } from './check.ts';
import { Id, Name } from './scalars.ts';

/** Its texts are templates, and one that is empty counts as not given. */
export const StageOrder = z.strictObject({
  /** Of the backup, in the system file. */
  name: Id,
  backup: BackupToProve,
  /** While one of these is down, the copy comes from `or_at`. */
  needs_alive: z.array(Id),
  secrets: z.array(Name),
  before: z.string(),
  copy: z.string().optional(),
  /** False: the place must be new or empty. */
  replace: z.boolean().optional(),
  /** A query for the time of the newest row. */
  newest: z.string(),
  into: z.enum(['postgres', 'mysql', 'mongodb', 'sqlite', 'folder']),
  /** The dump creates its own databases. */
  all_databases: z.literal(true).optional(),
  /** The name or the path of the live place, also in a rehearsal. It chooses among the databases or folders of a copy. */
  known_as: z.string(),
  /** The same of the place that is written. */
  target: z.string(),
  owner: z.string(),
  /** The place is a folder that the run makes for its own work. */
  is_new: z.literal(true).optional(),
  /** Each fact is captured as PREFIX_FACT. */
  prefix: Name,
});
export type StageOrder = z.infer<typeof StageOrder>;

/** What the action finds out. */
export const STAGE_FACTS = [
  'copy',
  'source', // the address of the copy
  'made_at',
  'bytes',
  'sha256', // empty for a folder or a snapshot
  'amount', // "3 tables with 1,204 rows"
  'newest_at',
  'newest_of', // `row` or `copy`
  'staged', // the folder with `data`, and for a server `counts.sql` and `roles.sql`
  'form', // `archive`, `sql` or `folder`; of files `folder` or `files`
  'new', // the name under which it is loaded: the same for all attempts
  'kept', // the name for what is there: another for each attempt
  'owners', // whose they become: as the `backup` says, as the `place` says, or as what is `present`
  'main_owner', // who owns most in the backup
  'encoding',
  'databases', // the names of those that the dump creates
  'files',
  'mode', // of the folder, where the backup has it
  'staged_sha256', // of an SQLite file
] as const;
export type StageFact = (typeof STAGE_FACTS)[number];

/** Captured by the last action: the name under which what was there is kept, or `nothing`. */
export const PREVIOUS = 'previous';
