/** A backup after it was opened: plain data, with no server or file left open. `judge` and `plan` are functions of this tree. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupEngine } from '../../../contract/check.ts';
import type { BackupProof, CountedTable } from '../../../contract/prove.ts';
import type { BackupFault } from '../../../contract/readiness.ts';
import type { ProofLevel } from '../../../contract/vocabulary.ts';
import type { FoundFault } from '../core/fault.ts';
import type { LevelResult, Levels } from '../core/ladder.ts';
import type { Verdict } from '../core/outcome.ts';
import type { BackupTiming } from '../core/reading.ts';
import type { RestoredContent } from '../core/restored.ts';
import type { FoundPart } from '../parts/find-parts.ts';
import type { MainFiles } from '../parts/main-files.ts';

export type BackupNode = OpenedNode | ClosedNode;

/** No reader got as far as its content: it is missing or no backup (`broken`), or this laptop cannot open it (`not-opened`). */
export type ClosedNode = { message: string; facts: BackupFacts } & (
  { state: 'broken'; fault: BackupFault } | { state: 'not-opened'; reason: string }
);

export interface OpenedNode {
  state: 'opened';
  engine: BackupEngine;
  /** The subject of the summary: "shop.sql.gz", "The snapshot 2bcca5d7". */
  label: string;
  wanted: ProofLevel;
  /** Up to `restored`. The higher levels follow from `content`. */
  levels: Levels;
  facts: BackupFacts;
  timing: BackupTiming | null;
  /** Sentences that follow the summary, whatever the outcome. */
  remarks: string[];
  /** Sentences on signs that a newer backup is missing. */
  seriesWarnings: string[];
  /** Why this laptop could not finish reading it. */
  interruption: Verdict | null;
  /** Null if it was not restored. */
  content: NodeContent | null;
}

export interface NodeContent {
  /** The name of the file, or its path in the backup around it. */
  name: string;
  counts: ContentCounts | { error: string };
  answers: QueryAnswer[];
  /** The titles of queries that are newer than this backup and ask for something that it lacks. */
  leftOut: string[];
  /** The application's layout shows that the dump is truncated. */
  cut: FoundFault | null;
  key: KeyTrial | null;
  /** Sentences on what the restored files lack. */
  gaps: string[];
  /** Absent if it has no files. */
  mainFiles?: MainFiles | undefined;
  parts: PartNode[];
  unproven: RestoredContent['unproven'];
  ms: number;
}

export interface ContentCounts {
  /** The largest first, then those of further databases, each with its database as `part`. */
  tables: CountedTable[];
  /** "3 tables with 1,204 rows" */
  amount: string;
  isEmpty: boolean;
  /** Of a server, the database that takes the queries first. */
  databases: { name: string; amount: string }[];
  /** Of files, the paths that can each have their own target. */
  roots: string[];
}

export type QueryResult = BackupProof['checks'][number];

export interface QueryAnswer extends QueryResult {
  /** Of a query that did not pass. `detail` also says what was expected. */
  failure?: FoundFault;
  capture?: { name: string; value: string };
}

export type KeyTrial = { result: LevelResult; facts: BackupFacts; ms: number };

/** A dump, database or archive among the files of a backup. */
export interface PartNode {
  /** Its role among the files. */
  found: FoundPart;
  /** As it is shown. */
  name: string;
  /** "PostgreSQL 16 dump" */
  title: string;
  /** For a part that was not opened: whether its name or first bytes suggest a database. */
  looksLikeDatabase: boolean;
  node: BackupNode;
}

/** @param verdict `fail` or `unknown`, from the code that looked for the backup or its format */
export function closedNode({ outcome, summary: message, evidence }: Verdict): ClosedNode {
  const { fault = 'damaged', reason = 'unsupported', ...facts } = evidence;
  return outcome === 'fail'
    ? { state: 'broken', fault, message, facts }
    : { state: 'not-opened', reason, message, facts };
}
