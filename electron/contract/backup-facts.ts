/**
 * The facts that a restore test or a `backup` check records as its `evidence`. Times are in milliseconds and sizes in bytes,
 * unless the name says otherwise. A field is absent if the test did not get that far.
 */
import { z } from 'zod';
import { BackupFault, type Evidence } from './readiness.ts';
import { VerificationLevel } from './vocabulary.ts';
import { RestoreSize } from './restore-size.ts';
import { toSentence } from './wording.ts';
import { HostKey } from './host-key.ts';

const Text = z.string();
const Count = z.number();

/** `ok` is null if the level could not be verified on this laptop. `ms` is the time since the previous level. */
export const LevelRecord = z.object({
  level: Text,
  ok: z.boolean().nullable(),
  by: Text.exactOptional(),
  detail: Text,
  ms: Count.exactOptional(),
});
export type LevelRecord = z.infer<typeof LevelRecord>;

/** An `Observation` of a restore test. */
const BackupWarning = z.object({
  outcome: z.literal('warn'),
  text: Text,
  code: z.literal('backup-test').exactOptional(),
  subject: Text.exactOptional(),
});
export type BackupWarning = z.infer<typeof BackupWarning>;

export const warnOfTest = (text: string): BackupWarning => ({ outcome: 'warn', text: toSentence(text) });
export const warnOfData = (text: string): BackupWarning => ({ ...warnOfTest(text), code: 'backup-test' });

/** Returns the warnings that a recovery must repeat. */
export const caveatsOf = (warnings: readonly BackupWarning[]): string[] =>
  warnings.flatMap(({ code, text }) => (code === undefined ? [] : text));

/** The `reason` of a test that has found no fault in the listing and the samples. */
export const AWAITS_REHEARSAL = 'awaits-rehearsal';

/** The `reason` of a test that only fails because a comparison with production has found data missing. */
export const LACKS_COMPARED_DATA = 'lacks-compared-data';

/** A rehearsal in a sandbox settles the warning with this subject. */
export const NOT_LOADED_SUBJECT = 'Not loaded';

const VERDICT = {
  /** The highest level that was verified. */
  level: VerificationLevel.nullable(),
  wanted: VerificationLevel,
  rungs: z.array(LevelRecord),
  /** The size and modification time that the restore point was listed with. */
  revision: Text,
  /** Why the backup failed. */
  fault: BackupFault,
  /** The nested dumps and archives that failed, if the backup around them is intact. */
  failed_parts: z.array(Text),
  /** In a restore step, the digest of the corrupt files that a retry leaves out. */
  corrupt_files: Text,
  /** Set if only the parts that this system restores were judged. */
  judged_for: Text,
  /** Set if the file is named after a host that the system had left when it was written. */
  earlier_host: Text,
  /** Why the outcome is `unknown`. */
  reason: Text,
  reason_of_part: Text,
  /** The outcome that applies once a sandbox has loaded the dumps for which this laptop had no space. */
  if_loaded: z.enum(['pass', 'warn']),
  /** The claims that a sandbox must restore to verify a Velero backup. */
  velero_claims: z.array(z.string()),
  databases_not_restored: Count,
  /** The number of unaccepted changes since the previous backup. */
  changes: Count,
  /** Describes them with names and counts only. */
  changes_text: Text,
  /** The id used to accept these changes. `if_accepted` is the result that applies once they are accepted. */
  comparison: Text,
  if_accepted: z.object({ outcome: Text, rungs: z.array(LevelRecord), fault: BackupFault.exactOptional() }),
  /** Time of the last clean backup, if there are signs of ransomware. */
  last_clean_at: Text.nullable(),
  /** Each warning. Those with a code also apply to the restored data, unlike those about the series or this laptop. */
  observations: z.array(BackupWarning),
  /** Notes on the limits of the test. They do not count as a warning. */
  note: Text,
  /** What was checked, if the backup was read but not restored. */
  judged: Text,
};

const LOCATION = {
  path: Text,
  /** Stored size, after compression and encryption. */
  size: Count,
  sha256: Text.nullable(),
  /** Newer backups that are still being written. */
  unfinished: z.array(Text),
  endpoint: Text.nullable(),
  credentials: Text,
  etag: Text.nullable(),
  version_id: Text.nullable(),
  storage_class: Text.nullable(),
  archive: Text,
  /** Objects in a bucket, or Kubernetes objects in a Velero backup. */
  objects: Count,
  store_checksums: Text,
};

const TIME = {
  made_at: Text,
  /** Where `made_at` was read from. */
  dated_by: Text,
  /** The time that an older restore point is listed under. Only set if `made_at` is later than the latest one's time. */
  listed_at: Text,
  age_s: Count,
  /** The nested dumps and archives that a recovery restores. Data loss is measured from the oldest. */
  restored_parts: z.array(z.object({ path: Text, made_at: Text, age_s: Count })),
  /** Age of the latest recoverable point, if there is a WAL archive. */
  newest_s: Count,
  /** The target of a point-in-time recovery. */
  target_time: Text,
  /** The timeline that recovery follows. Without a target, it is only set if the archive has several. */
  timeline: Count,
  /** Where recovery stopped instead, if the archive has no commit after `target_time`, or a database is dropped next. */
  target_lsn: Text,
  stopped_before_drop: z.boolean(),
  /** The restored data has every transaction that committed up to this time. Only set with a WAL archive. */
  recovered_to: Text,
  last_commit_at: Text,
  schedule: Text,
  schedule_s: Count,
  keeps: Text,
  copies: Count,
};

const RESTORE = {
  fetch_ms: Count,
  /** Bytes per second. */
  fetch_rate: Count,
  fetched_bytes: Count,
  resumed_at: Count,
  /** The restic repository was opened without a password. */
  no_password: z.boolean(),
  /** The files were read and counted, but not written. The restore is not timed in that case. */
  streamed: z.boolean(),
  /** Set if only changed files and a part of the rest were read. All the data was read at or after this time. */
  all_read_since: Text,
  /** Comes with `all_read_since`: the size of the files that this test has read. */
  read_bytes: Count,
  /** Whether all temporary database servers were isolated from the network. Absent if none was started. */
  server_isolated: z.boolean(),
  /** The name of production's image, if the backup was tested in it. */
  server_image: z.string(),
  restored_bytes: Count,
  /** Disk usage of the restored files, counted in 4 KiB blocks. */
  files_bytes: Count,
  /** The search of an addition has left part of the test to the rehearsal. */
  is_deferred: z.boolean(),
  /** A dump was read and counted, but not loaded on this laptop. */
  not_loaded: z.boolean(),
  /** Comes with `not_loaded`: no server was started on a copied data directory. Any full rehearsal does that. */
  not_started: z.boolean(),
  /** PostgreSQL's files were copied without a shutdown or backup mode. */
  is_live_copy: z.boolean(),
  /** Disk usage of a restored PostgreSQL or SQLite database. */
  database_bytes: Count,
  /** What a restore of this dump sends: its size without encryption and outer compression. */
  sent_bytes: Count,
  restore_sizes: z.array(RestoreSize),
  restore_ms: Count,
  /** Bytes per second. */
  restore_rate: Count,
  /** Size of the production backup: the check's `full_size` if set, otherwise `size`. */
  full_size: Count,
  /** The time to fetch and restore `full_size` at the measured rates. */
  projected_ms: Count,
};

const CONTENT = {
  /** Server name and version, such as "PostgreSQL 16". */
  dumped_from: Text,
  databases: z.array(Text),
  /** Top-level paths that can each be restored to a separate target. */
  roots: z.array(Text),
  /** The number of queries that passed. */
  asserted: Count,
  captures: z.record(Text, Text),
  checks_left_out: z.array(Text),
  key: z.object({ secret: Text, strength: Text, samples: Count, opened: Count }),
};

/** Prerequisites that are missing on this laptop. */
const MISSING = {
  key_missing: Text,
  missing_secret: Text,
  /** The sentence about the locked credential store that stopped the check. */
  store_lock: Text,
  /** The SSH host key that must be accepted first. */
  host_key: HostKey,
  secret: Text,
  needs: Text,
  /** Free disk space. */
  free: Count,
  extension: Text,
  locale: Text,
  written_by: Text,
  tool: Text,
  code: Text,
};

const OF_FORMATS = {
  files: Count,
  is_increment: z.boolean(),
  /** Paths or URLs of the earlier backups that an incremental backup depends on, oldest first. */
  depends_on: z.array(Text),
  newest_file: Text,
  left_out: Count,
  snapshot: Text,
  snapshots: Count,
  host: Text,
  paths: z.array(Text),
  tags: z.array(Text),
  stanza: Text,
  label: Text,
  type: Text,
  backups: Count,
  wal_max: Text.nullable(),
  /** The first segment that the base backup needs, and the last one on the timeline that a recovery follows. */
  wal_start: Text,
  wal_end: Text,
  /** A timeline whose transactions the recovery leaves out, and production's if the base backup cannot reach it. */
  rival_timeline: Count,
  moved_to_timeline: Count,
  barman_cloud: z.boolean(),
  postgres: z.union([Text, Count]),
  data_files: z.boolean(),
  drops_first: z.boolean(),
  mongodb: Text.nullable(),
  collections: Count,
  documents: Count,
  backup: Text,
  phase: Text.nullable(),
  warnings: Count,
  errors: Count,
  expires: Text.nullable(),
  namespaces: Count,
  volumes: Count,
};

const OF_CHECKS = {
  /** The id of the restore test whose result this check reuses. */
  proof: Text,
};

const FIELDS = { ...VERDICT, ...LOCATION, ...TIME, ...RESTORE, ...CONTENT, ...MISSING, ...OF_FORMATS, ...OF_CHECKS };

export type BackupFacts = { [Name in keyof typeof FIELDS]?: z.infer<(typeof FIELDS)[Name]> };

const SCHEMAS = new Map<string, z.ZodType>(Object.entries(FIELDS));

/** Parses recorded evidence. Fields with an unexpected type, for example because they were masked, are omitted. */
export function factsOf(evidence: Evidence): BackupFacts {
  return Object.fromEntries(
    Object.entries(evidence).filter(([name, value]) => SCHEMAS.get(name)?.safeParse(value).success === true),
  );
}

/** Says how much was read of files that were not extracted. It completes "The backup was …". */
export const describeRead = ({ all_read_since: since }: BackupFacts): string =>
  since === undefined ? 'read in full' : 'read in rotation';

/** Returns the nested dump or archive that the data loss is measured from, if there is one. */
export function findOldestPart({ restored_parts: recorded }: Evidence) {
  if (recorded === undefined) return undefined;
  const parts = TIME.restored_parts.safeParse(recorded).data ?? [];
  return parts.toSorted((a, b) => Date.parse(a.made_at) - Date.parse(b.made_at))[0];
}

export const addWarnings = (facts: BackupFacts, more: readonly BackupWarning[]): BackupFacts => ({
  ...facts,
  observations: [...(facts.observations ?? []), ...more],
});
