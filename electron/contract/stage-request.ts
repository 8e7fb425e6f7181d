/**
 * The only action of a `restore` step that is not a standard command. It selects a restore point, fetches it and reads
 * it in full.
 */
import { z } from 'zod';
import { BackupToTest, PartRestore } from './check.ts';
import { Id, Name } from './scalars.ts';

/** The strings are templates. An empty string counts as unset. */
export const StageRequest = z.strictObject({
  /** Name of the backup in the system file. */
  name: Id,
  backup: BackupToTest,
  /** If any of these services is down, the backup is fetched from `or_at`. */
  needs_alive: z.array(Id),
  /** For JSON output only. A run derives them from `backup`. */
  secrets: z.array(Name),
  time: z.string().optional(),
  before: z.string(),
  copy: z.string().optional(),
  /** If false, the target must be empty or must not exist. */
  replace: z.boolean().optional(),
  /** Query that returns the timestamp of the latest row. */
  newest: z.string(),
  into: PartRestore.shape.into,
  /** The dump creates its own databases. */
  all_databases: z.literal(true).optional(),
  /** Name or path of the live target, even in a rehearsal. It selects among the databases or folders in the backup. */
  known_as: z.string(),
  /** Name or path of the target that is actually written. */
  target: z.string(),
  /** For a volume, whose `target` is only a dot. */
  volume: z.strictObject({ engine: z.string(), name: z.string() }).optional(),
  owner: z.string(),
  /** The target is a working folder that the run creates. */
  is_new: z.literal(true).optional(),
  /** In a rebuild, `true` if the host already held the system. */
  was_occupied: z.string().optional(),
  /** In a rebuild, the ids that the accounts and groups of the old host have on the new one. */
  new_ids: z.strictObject({ users: z.string(), groups: z.string() }).optional(),
  /** Runs the script `{{row.script}}` on the target's host. A server whose client runs on this laptop has none. */
  shell: z.array(z.string()).optional(),
  /** Where the dump is kept between its two loads. */
  saves_dump: z.enum(['laptop', 'target']).optional(),
  /** Each fact is captured as PREFIX_FACT. */
  prefix: Name,
});
export type StageRequest = z.infer<typeof StageRequest>;

/** The facts that the action captures. */
export const STAGE_FACTS = [
  'copy',
  'source', // path or URL of the backup
  'made_at',
  'bytes',
  'sha256', // empty for a folder or a snapshot
  'amount', // for example "3 tables with 1,204 rows"
  'newest_at',
  'newest_of', // `row`, `wal` or `copy`
  'archive_lag_s', // in a rehearsal, how far behind a WAL archive was when it was read, if it reached beyond the start
  'staged', // folder that contains `data`, plus `counts.sql` and `roles.sql` for a server
  'form', // `archive`, `sql`, `folder` or `physical`; for files, `folder` or `files`
  'new', // name that the data is loaded under; the same for all attempts
  'kept', // name that the existing data is preserved under; unique per attempt
  'owners', // source of ownership: the `backup`, `production`, the target (`place`) or the existing data (`present`)
  'main_owner', // the most common owner in the backup
  'writer', // in a rebuild, the UID:GID that writes in the folder in production, if the snapshot shows it
  'encoding',
  'late_roles', // roles that the load itself has created, in the form of the capture `created`
  'timescale', // `true` if the dump creates the extension timescaledb
  'cron', // the same for pg_cron
  'databases', // names of the databases that the dump creates
  'files',
  'mode', // permissions of the folder, if the backup stores them
  'attributes', // `true` if files have extended attributes or ACLs, otherwise `false`
  'acl_option', // the tar option that reads the staged ACLs: `acls` or `xattrs`
  'transfer', // the folder in the target's staging folder that receives the files; the same for one restore point
  'restored', // the folder on the target that its own restic or Borg has restored; empty if the files are sent
  'staged_sha256', // for an SQLite file
  'file_access', // its MODE or MODE/UID:GID in production; empty without a baseline
] as const;
export type StageFact = (typeof STAGE_FACTS)[number];

/** The `form` of a backup that the target has restored as its data directory. The step then needs no other action. */
export const PHYSICAL_FORM = 'physical';
/** The same for data that a standby has put in place. */
export const STANDBY_FORM = 'standby';

/** Captured by the last action: the name under which the previous data is preserved, or `nothing`. */
export const PREVIOUS = 'previous';

/** Captured with the facts: what the backup is known to lack. */
export const LACKS = 'lacks';

/** More would only share the same link, and each needs memory on the laptop. */
export const MAX_PARALLEL_RESTORES = 3;
