/**
 * An opened backup as plain data, with no servers or files left open. `judge` and `plan` are functions of this tree.
 */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { RestoreTest, CountedTable } from '../../../contract/restore-test.ts';
import type { BackupFault } from '../../../contract/readiness.ts';
import type { VerificationLevel } from '../../../contract/vocabulary.ts';
import type { Caveats } from '../../backups/core/caveats.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import type { LevelResult, Levels } from '../../backups/core/levels.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import type { BackupTiming } from '../../backups/core/reading.ts';
import type { RestoredContent } from '../../backups/core/restored.ts';
import type { FoundPart } from '../../detection/parts/find-parts.ts';
import type { MainFiles } from '../../detection/parts/main-files.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';

export type BackupNode = OpenedNode | ClosedNode;

/**
 * The content could not be reached: the backup is missing or invalid (`broken`), or this laptop cannot open it
 * (`not-opened`).
 */
export type ClosedNode = { message: string; facts: BackupFacts } & (
  | { state: 'broken'; fault: BackupFault }
  | { state: 'not-opened'; reason: string }
);

export interface OpenedNode {
  state: 'opened';
  engine: BackupFormatId;
  /** Subject of the summary, such as "shop.sql.gz" or "The snapshot 2bcca5d7". */
  label: string;
  wanted: VerificationLevel;
  /** Levels up to `restored`. Higher levels are derived from `content`. */
  levels: Levels;
  facts: BackupFacts;
  timing: BackupTiming | null;
  /** Sentences appended to the summary, regardless of the outcome. */
  remarks: string[];
  /** Warnings that a newer backup may be missing. */
  seriesWarnings: string[];
  /** Why this laptop could not finish reading the backup. */
  interruption: CheckVerdict | null;
  /** Null if the backup was not restored. */
  content: NodeContent | null;
}

export interface NodeContent {
  /** File name, or path within the enclosing backup. */
  name: string;
  counts: ContentCounts | { error: string };
  answers: QueryAnswer[];
  /** Titles of queries that were skipped because they are newer than this backup and their data is missing. */
  leftOut: string[];
  /** Set if the application's layout shows that the dump is truncated. */
  cut: FoundFault | null;
  key: KeyTrial | null;
  /** What is or may be missing from the restored data. */
  gaps: Caveats[];
  /** Absent if the backup has no files. */
  mainFiles?: MainFiles | undefined;
  parts: PartNode[];
  /** The system's rules found no encrypted value. */
  needsNoKey?: boolean;
  unproven: RestoredContent['unproven'];
  ms: number;
}

export interface ContentCounts {
  /** Largest first, followed by the tables of other databases, which have their database name in `part`. */
  tables: CountedTable[];
  /** For example "3 tables with 1,204 rows". */
  amount: string;
  isEmpty: boolean;
  /** The server's databases, starting with the one that was queried. */
  databases: { name: string; amount: string }[];
  /** For file backups, the paths that can each have their own target. */
  roots: string[];
}

export type QueryResult = RestoreTest['checks'][number];

export interface QueryAnswer extends QueryResult {
  /** Set if the query did not pass. `detail` includes the expected value. */
  failure?: FoundFault;
  capture?: { name: string; value: string };
}

export type KeyTrial = { result: LevelResult; facts: BackupFacts; ms: number };

/** A dump, database or archive nested in a backup. */
export interface PartNode {
  /** The part as it was detected, including its role. */
  found: FoundPart;
  /** Display name. */
  name: string;
  /** For example "PostgreSQL 16 dump". */
  title: string;
  /** For an unopened part, true if its name or first bytes suggest a database. */
  looksLikeDatabase: boolean;
  cipher?: KnownAnswer | undefined;
  node: BackupNode;
}

/** @param verdict a `fail` or `unknown` verdict from backup discovery or format detection */
export function closedNode({ outcome, summary: message, evidence }: CheckVerdict): ClosedNode {
  const { fault = 'damaged', reason = 'unsupported', ...facts } = evidence;
  return outcome === 'fail'
    ? { state: 'broken', fault, message, facts }
    : { state: 'not-opened', reason, message, facts };
}
