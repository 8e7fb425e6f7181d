/** Proving a backup that has no runbook yet: what is there, what came back, and what is kept of it. Counts and dates, never rows. */
import { z } from 'zod';
import { BackupEngine } from './check.ts';
import { KnownAnswer } from './known-answer.ts';
import { Evidence } from './readiness.ts';
import { Timestamp } from './scalars.ts';
import { ProofLevel } from './vocabulary.ts';
import { ProofNode } from './proof-tree.ts';
import { capitalize } from './wording.ts';
import { Comparison } from './comparison.ts';

const Count = z.int().nonnegative();

/** What a content calls its things: `tables` are its groups, and their `rows` its items. */
export const Units = z.object({ group: z.string(), item: z.string() });
export type Units = z.infer<typeof Units>;

/** Where a backup is, and where what opens it is found. It holds no secret, so it can be recorded. */
export const BackupSource = z.object({
  /** An absolute path, a pattern or an `s3://` address. */
  at: z.string(),
  endpoint: z.string().optional(),
  region: z.string().optional(),
  credentials: z.string().optional(),
  database: z.string().optional(),
  stanza: z.string().optional(),
  key_file: z.string().optional(),
  passphrase_file: z.string().optional(),
  passphrase_env: z.string().optional(),
});
export type BackupSource = z.infer<typeof BackupSource>;

/** A file, a snapshot or a backup set. */
export const DatedCopy = z.object({
  name: z.string(),
  size: Count,
  made_at: Timestamp,
  /** Its whole path or address; a snapshot or a backup set has none. */
  at: z.string().optional(),
});
export type DatedCopy = z.infer<typeof DatedCopy>;

/** What lies in the named place and is not proven, for one reason. `names` are the first few of `count`. */
export const PassedOver = z.object({
  reason: z.enum(['unfinished', 'unreadable', 'too-many', 'unknown-kind', 'too-deep', 'note']),
  names: z.array(z.string()),
  count: Count,
});
export type PassedOver = z.infer<typeof PassedOver>;

export const RecognisedBackup = z.object({
  source: BackupSource,
  /** What people would call it: "shop". */
  name: z.string(),
  /** "PostgreSQL 16 dump, 1.2 GB, made 9 h ago; 41 older copies" */
  summary: z.string(),
  /** Null while it is encrypted and nothing opens it. */
  engine: BackupEngine.nullable(),
  /** Of the server that it was made from: "16.4". */
  version: z.string().nullable(),
  /** Encryption and compression, from the outside in: `['age', 'gzip']`. */
  layers: z.array(z.string()),
  /** How it is encrypted, as `cipher.answer` of a check takes it. */
  cipher: KnownAnswer.optional(),
  /** What its format says, so that no screen asks for the kind. Proofs of older versions have none of these three. */
  units: Units.optional(),
  is_encrypted: z.boolean().optional(),
  may_hold_databases: z.boolean().optional(),
  /** Finds these copies and tomorrow's, and no other backup of the same folder. */
  pattern: z.string(),
  /** Newest first. */
  copies: z.array(DatedCopy),
  /** Patterns of the other backups in the same place. */
  others: z.array(z.string()),
  /** Folders of plain files in the same place. They do not make the address ambiguous. */
  other_folders: z.array(z.string()).optional(),
  /** Signs in the place that a newer copy is missing, or that a backup is not proven. The proof of the newest copy is at best a warning then. */
  warnings: z.array(z.string()).optional(),
  passed_over: z.array(PassedOver).optional(),
  /** The other backups in the same repository, each as `source.stanza` takes it. */
  other_stanzas: z.array(z.string()).optional(),
  /** Also when the one that was given does not open it; `summary` says so then. */
  needs: z.enum(['passphrase', 'key', 'store-keys']).nullable(),
});
export type RecognisedBackup = z.infer<typeof RecognisedBackup>;

/** A table, a collection, or a folder of an archive, whose rows are its files. */
export const CountedTable = z.object({
  name: z.string(),
  rows: Count,
  /** The query that counted, as the `assert` of a check takes it. */
  query: z.string(),
  newest: z.object({ at: Timestamp, column: z.string(), query: z.string() }).nullable(),
  /** Of a table of an inner database or archive: its path in the copy, and what it counts. `query` is one of that part. */
  part: z.string().optional(),
  units: Units.optional(),
});
export type CountedTable = z.infer<typeof CountedTable>;

export const ProofProgress = z.object({
  doing: z.string(),
  level: ProofLevel,
  done_bytes: Count.nullable(),
  total_bytes: Count.nullable(),
  elapsed_ms: Count,
  left_ms: Count.nullable(),
  tables: z.array(z.object({ name: z.string(), rows: Count.nullable(), is_done: z.boolean() })),
});
export type ProofProgress = z.infer<typeof ProofProgress>;

/** Why this copy was taken. It is recorded before the restore begins. */
export const CopyChoice = z.object({
  by: z.enum(['newest', 'person', 'chance', 'search', 'auditor']),
  /** What the auditor brought. */
  words: z.string().optional(),
  among: Count,
  /** Of the auditor's pick: the copy's place in `list` (a blob of names, oldest first), and which try this is for the backup. */
  draw: z.object({ position: Count, attempt: Count, list: z.object({ sha256: z.string(), size: Count }) }).optional(),
});
export type CopyChoice = z.infer<typeof CopyChoice>;

export const BackupProof = z.object({
  id: z.string(),
  backup: RecognisedBackup.omit({
    copies: true,
    others: true,
    other_folders: true,
    other_stanzas: true,
    warnings: true,
    needs: true,
  }),
  copy: DatedCopy,
  choice: CopyChoice,
  by: z.string(),
  started_at: Timestamp,
  ended_at: Timestamp,
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  summary: z.string(),
  level: ProofLevel.nullable(),
  /** As of a backup check: proof levels, times, the projection to full size, the reason of `unknown`. */
  evidence: Evidence,
  /** Those of the copy itself, the largest first, then those of its parts. */
  tables: z.array(CountedTable),
  /** Proofs of older versions have none. */
  tree: ProofNode.optional(),
  /** With the copy before; none when no earlier copy was proven on this laptop. */
  comparison: Comparison.optional(),
  /** `is_sample`: a row that was read for an auditor; nothing was expected of it. */
  checks: z.array(
    z.object({ title: z.string(), ok: z.boolean(), found: z.string(), is_sample: z.boolean().optional() }),
  ),
  /** The runbook whose checks were asked. */
  runbook: z.string().nullable(),
});
export type BackupProof = z.infer<typeof BackupProof>;

const WHY_PASSED_OVER: Readonly<Record<PassedOver['reason'], string>> = {
  unfinished: 'not finished',
  unreadable: 'cannot be read',
  'too-many': 'too many files to look into',
  'unknown-kind': 'no kind of backup that Blackstart knows',
  'too-deep': 'more than five levels down',
  note: 'checksums, logs or notes',
};

/** One line, or null when nothing was passed over. */
export function describePassedOver({ passed_over: all = [] }: Pick<RecognisedBackup, 'passed_over'>): string | null {
  const groups = all.map(({ reason, names, count }) => {
    const more = count > names.length ? ` and ${count - names.length} more` : '';
    return `${names.join(', ')}${more} (${WHY_PASSED_OVER[reason]})`;
  });
  return groups.length === 0 ? null : `Passed over: ${groups.join('; ')}.`;
}

/** Files in the place that the proof says nothing about; checksums, logs and notes are no data. */
export function countUncovered({ passed_over: all = [] }: Pick<RecognisedBackup, 'passed_over'>): number {
  return all.reduce((sum, { reason, count }) => sum + (reason === 'note' ? 0 : count), 0);
}

export function unitsOf({ units, engine }: Pick<RecognisedBackup, 'units' | 'engine'>): Units {
  if (units !== undefined) return units;
  // Older versions recorded only the kind.
  if (engine === 'tar' || engine === 'restic' || engine === 'velero') return { group: 'folder', item: 'file' };
  return engine === 'mongodump' ? { group: 'collection', item: 'document' } : { group: 'table', item: 'row' };
}

/** "Table", or "Tables of db/shop.sql": the heading of the column of names. */
export function titleOfGroup({ part, units: { group } }: TableGroup): string {
  return part === null ? capitalize(group) : `${capitalize(group)}s of ${part}`;
}

/** The newest entry of a database says more than the time of a file, which may be that of the dump. */
export function findNewestEntry(proof: Pick<BackupProof, 'tables' | 'backup' | 'ended_at'>) {
  const dated = groupTables(proof).flatMap(({ units, tables }) =>
    tables.flatMap(({ name, newest }) => (newest === null ? [] : [{ name, isFile: units.item === 'file', ...newest }])),
  );
  // A date in the future, such as an expiry, says nothing about how fresh the data is.
  const past = dated.filter(({ at }) => Date.parse(at) <= Date.parse(proof.ended_at));
  return past.toSorted((a, b) => Number(a.isFile) - Number(b.isFile) || Date.parse(b.at) - Date.parse(a.at)).at(0);
}

/** The tables that a runbook's queries can reach. */
export const ownTables = ({ tables }: Pick<BackupProof, 'tables'>): CountedTable[] =>
  tables.filter(({ part }) => part === undefined);

export interface TableGroup {
  /** Null for the copy itself. */
  part: string | null;
  units: Units;
  tables: CountedTable[];
}

/** By the part that they came from. Databases stand before files, since they are what people look for. */
export function groupTables({ tables, backup }: Pick<BackupProof, 'tables' | 'backup'>): TableGroup[] {
  const groups = new Map<string | null, TableGroup>();
  for (const table of tables) {
    const { part = null, units = unitsOf(backup) } = table;
    const group = groups.get(part) ?? { part, units, tables: [] };
    group.tables.push(table);
    groups.set(part, group);
  }
  return [...groups.values()].toSorted((a, b) => Number(a.units.item === 'file') - Number(b.units.item === 'file'));
}
