/**
 * Schemas for testing a backup that has no runbook yet: what was found, what was restored and what is saved. They
 * contain counts and dates, never rows.
 */
import { z } from 'zod';
import { BackupFormatId, OtherSource } from './check.ts';
import { KnownAnswer } from './known-answer.ts';
import { Evidence } from './readiness.ts';
import { CoveredRange } from './point-in-time.ts';
import { Timestamp } from './scalars.ts';
import { VerificationLevel } from './vocabulary.ts';
import { RestoreTestNode } from './restore-test-tree.ts';
import { capitalize } from './wording.ts';
import { Comparison } from './comparison.ts';

const Count = z.int().nonnegative();

/** The format's own terms for `tables` (`group`) and for their `rows` (`item`). */
export const Units = z.object({ group: z.string(), item: z.string() });
export type Units = z.infer<typeof Units>;

/** The location of a backup and of its credentials. It contains no secrets, so it is safe to record. */
export const BackupSource = z.object({
  ...OtherSource.shape,
  /** An absolute path, a glob pattern, a URL, or the address of a restic or Borg repository. */
  at: z.string(),
  database: z.string().optional(),
  stanza: z.string().optional(),
  key_file: z.string().optional(),
  passphrase_file: z.string().optional(),
  passphrase_env: z.string().optional(),
});
export type BackupSource = z.infer<typeof BackupSource>;

export type StoreSettings = Pick<BackupSource, 'endpoint' | 'region' | 'credentials' | 'ca'>;

/** Returns the fields that are needed to connect to an object store. */
export const storeSettingsOf = ({ endpoint, region, credentials, ca }: StoreSettings): StoreSettings => ({
  endpoint,
  region,
  credentials,
  ca,
});

/** Returns the fields that locate a backup series, without its key and database. */
export const locationOf = (backup: BackupSource): StoreSettings & Pick<BackupSource, 'at' | 'wal' | 'stanza'> => ({
  at: backup.at,
  ...storeSettingsOf(backup),
  wal: backup.wal,
  stanza: backup.stanza,
});

/** A restore point: a file, a snapshot or a backup. */
export const DatedRestorePoint = z.object({
  name: z.string(),
  size: Count,
  made_at: Timestamp,
  /** Full path or URL. Absent for a snapshot or a backup. */
  at: z.string().optional(),
  /** Changes when it is overwritten. Absent for a snapshot, and for any folder but a local mirror. */
  revision: z.string().optional(),
});
export type DatedRestorePoint = z.infer<typeof DatedRestorePoint>;

/** Files at the given location that were skipped for the same reason. `names` lists the first few of `count`. */
export const SkippedFiles = z.object({
  reason: z.enum(['unfinished', 'unreadable', 'too-many', 'unknown-kind', 'too-deep', 'note', 'duplicate']),
  names: z.array(z.string()),
  count: Count,
});
export type SkippedFiles = z.infer<typeof SkippedFiles>;

export const RecognisedBackup = z.object({
  source: BackupSource,
  /** Display name, such as "shop". */
  name: z.string(),
  /** For example "PostgreSQL 16 dump, 1.2 GB, created 9 h ago; 41 older backups". */
  summary: z.string(),
  /** Null if the backup is encrypted and no key is available. */
  engine: BackupFormatId.nullable(),
  /** Version of the source server, such as "16.4". */
  version: z.string().nullable(),
  /** Encryption and compression layers, outermost first, such as `['age', 'gzip']`. */
  layers: z.array(z.string()),
  /** The encryption, in the format of a check's `cipher.answer`. */
  cipher: KnownAnswer.optional(),
  /**
   * These three fields come from the format, so that screens need not branch on the kind. Absent in results from older
   * versions.
   */
  units: Units.optional(),
  is_encrypted: z.boolean().optional(),
  may_hold_databases: z.boolean().optional(),
  /** Matches current and future backups of this series, but no other backup in the same folder. */
  pattern: z.string(),
  /** Latest first. */
  copies: z.array(DatedRestorePoint),
  /** The times that its WAL archive covers. Only set if the archive has been read. */
  coverage: z.array(CoveredRange).optional(),
  /** The WAL archive that was named for a backup that is not a base backup. It is not saved with the backup. */
  unused_wal: z.string().optional(),
  /** Patterns for the other backup series at the same location. */
  others: z.array(z.string()),
  /** The latest backups of those series, latest first, if the address is a pattern that matches them too. */
  other_copies: z.array(DatedRestorePoint).optional(),
  /** Folders of plain files at the same location. They do not make the path ambiguous. */
  other_folders: z.array(z.string()).optional(),
  /**
   * Signs that a newer backup is missing or that a backup at this location is not verified. With any of these, the best
   * result for the latest backup is a warning.
   */
  warnings: z.array(z.string()).optional(),
  /** Says that a backup of another host was ignored, or that the latest one is named after an earlier host. */
  host_note: z.string().optional(),
  /** Set if `pattern` also matches newer files, which a host wrote after the system had left it. */
  has_strays: z.boolean().optional(),
  /** The name of that earlier host. */
  earlier_host: z.string().optional(),
  passed_over: z.array(SkippedFiles).optional(),
  /** The other backup series in the same repository, as values for `source.stanza`. */
  other_stanzas: z.array(z.string()).optional(),
  /** Also set if the given credential is wrong, in which case `summary` says so. */
  needs: z.enum(['passphrase', 'key', 'store-keys']).nullable(),
});
export type RecognisedBackup = z.infer<typeof RecognisedBackup>;

/** A table, a collection, or a folder in an archive (where files count as rows). */
export const CountedTable = z.object({
  name: z.string(),
  rows: Count,
  /** The count query, in the format of a check's `assert`. */
  query: z.string(),
  /** `is_burst` is set if all rows were written at once, such as when the application started. */
  newest: z
    .object({ at: Timestamp, column: z.string(), query: z.string(), is_burst: z.boolean().optional() })
    .nullable(),
  /**
   * For a table in a nested database or archive, the path of that part in the backup. `units` and `query` then refer to
   * that part.
   */
  part: z.string().optional(),
  units: Units.optional(),
});
export type CountedTable = z.infer<typeof CountedTable>;

/** What a test does to reach each level. */
export const LEVEL_TASKS: Readonly<Record<VerificationLevel, string>> = {
  seen: 'Open the backup',
  listed: 'List the contents',
  intact: 'Verify file integrity',
  restored: 'Restore the backup',
  asserted: 'Check the restored data',
  'key-proven': 'Decrypt data with the app key',
};

export const RestoreTestProgress = z.object({
  /** Names the stage of the larger task that begins here. */
  stage: z.string().optional(),
  doing: z.string(),
  level: VerificationLevel,
  done_bytes: Count.nullable(),
  total_bytes: Count.nullable(),
  left_ms: Count.nullable(),
  tables: z.array(z.object({ name: z.string(), rows: Count.nullable(), is_done: z.boolean() })),
});
export type RestoreTestProgress = z.infer<typeof RestoreTestProgress>;

/** Why this restore point was selected. It is recorded before the restore starts. */
export const RestorePointChoice = z.object({
  by: z.enum(['newest', 'person', 'chance', 'search', 'auditor']),
  /** The seed words that the auditor supplied. */
  words: z.string().optional(),
  among: Count,
  /** The point in time that the user asked for. */
  time: Timestamp.exactOptional(),
  /**
   * For an auditor's selection: the position in `list` (a blob of names, oldest first) and the attempt number for this
   * backup.
   */
  draw: z.object({ position: Count, attempt: Count, list: z.object({ sha256: z.string(), size: Count }) }).optional(),
});
export type RestorePointChoice = z.infer<typeof RestorePointChoice>;

export const RestoreTest = z.object({
  id: z.string(),
  backup: RecognisedBackup.omit({
    copies: true,
    coverage: true,
    unused_wal: true,
    others: true,
    other_folders: true,
    other_stanzas: true,
    warnings: true,
    needs: true,
  }),
  copy: DatedRestorePoint,
  choice: RestorePointChoice,
  by: z.string(),
  started_at: Timestamp,
  ended_at: Timestamp,
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  summary: z.string(),
  level: VerificationLevel.nullable(),
  /**
   * Same format as for a backup check: verification levels, timings, the full-size estimate and the reason for
   * `unknown`.
   */
  evidence: Evidence,
  /** The backup's own tables, largest first, followed by those of its nested parts. */
  tables: z.array(CountedTable),
  /** Absent in results from older versions. */
  tree: RestoreTestNode.optional(),
  /** Comparison with the previous backup. Absent if no earlier backup was verified on this laptop. */
  comparison: Comparison.optional(),
  /** `is_sample` marks a row that was read for an auditor and has no expected value. */
  checks: z.array(
    z.object({ title: z.string(), ok: z.boolean(), found: z.string(), is_sample: z.boolean().optional() }),
  ),
  /** The runbook whose checks were run. */
  runbook: z.string().nullable(),
});
export type RestoreTest = z.infer<typeof RestoreTest>;

const SKIP_REASON_LABELS: Readonly<Record<SkippedFiles['reason'], string>> = {
  unfinished: 'incomplete',
  unreadable: 'unreadable',
  'too-many': 'too many files to inspect',
  'unknown-kind': 'unrecognised backup format',
  'too-deep': 'more than five levels deep',
  note: 'checksums, logs or notes',
  duplicate: 'links or copies of a listed backup',
};

/** Returns a one-line summary of the skipped files, or null if there are none. */
export function describeSkippedFiles({ passed_over: all = [] }: Pick<RecognisedBackup, 'passed_over'>): string | null {
  const groups = all.map(({ reason, names, count }) => {
    const more = count > names.length ? ` and ${count - names.length} more` : '';
    return `${names.join(', ')}${more} (${SKIP_REASON_LABELS[reason]})`;
  });
  return groups.length === 0 ? null : `Skipped: ${groups.join('; ')}.`;
}

/** Counts the files at the location that the test does not cover. Checksums, logs, notes and duplicates are not counted. */
export function countUncovered({ passed_over: all = [] }: Pick<RecognisedBackup, 'passed_over'>): number {
  return all.reduce((sum, { reason, count }) => sum + (reason === 'note' || reason === 'duplicate' ? 0 : count), 0);
}

export function unitsOf({ units, engine }: Pick<RecognisedBackup, 'units' | 'engine'>): Units {
  if (units !== undefined) return units;
  // Older versions recorded only the kind.
  if (engine === 'tar' || engine === 'restic' || engine === 'velero') return { group: 'folder', item: 'file' };
  return engine === 'mongodump' ? { group: 'collection', item: 'document' } : { group: 'table', item: 'row' };
}

/** Returns the heading of the name column, such as "Table" or "Tables in db/shop.sql". */
export function titleOfGroup({ part, units: { group } }: TableGroup): string {
  return part === null ? capitalize(group) : `${capitalize(group)}s in ${part}`;
}

/** Prefers the latest database entry over a file timestamp, which may only be the time of the dump. */
export function findLatestEntry(proof: Pick<RestoreTest, 'tables' | 'backup' | 'ended_at'>) {
  const dated = groupTables(proof).flatMap(({ units, tables }) =>
    tables.flatMap(({ name, newest }) => (newest === null ? [] : [{ name, isFile: units.item === 'file', ...newest }])),
  );
  // Ignore future dates, such as expiry dates, because they do not show how fresh the data is.
  const past = dated.filter(({ at }) => Date.parse(at) <= Date.parse(proof.ended_at));
  return past.toSorted((a, b) => Number(a.isFile) - Number(b.isFile) || Date.parse(b.at) - Date.parse(a.at)).at(0);
}

/** Returns the tables that a runbook's queries can access, which excludes those in nested parts. */
export const ownTables = ({ tables }: Pick<RestoreTest, 'tables'>): CountedTable[] =>
  tables.filter(({ part }) => part === undefined);

export interface TableGroup {
  /** Null for the top-level backup. */
  part: string | null;
  units: Units;
  tables: CountedTable[];
}

/** Groups tables by the part that they came from. Databases come before files, because users look for them first. */
export function groupTables({ tables, backup }: Pick<RestoreTest, 'tables' | 'backup'>): TableGroup[] {
  const groups = new Map<string | null, TableGroup>();
  for (const table of tables) {
    const { part = null, units = unitsOf(backup) } = table;
    const group = groups.get(part) ?? { part, units, tables: [] };
    group.tables.push(table);
    groups.set(part, group);
  }
  return [...groups.values()].toSorted((a, b) => Number(a.units.item === 'file') - Number(b.units.item === 'file'));
}
