import type { ProofNode } from '../../../contract/proof-tree.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { Verdict } from '../core/outcome.ts';

/** The verdict on a backup, with what was counted in it and in its parts. */
export interface NodeVerdict extends Verdict, Pick<BackupProof, 'tables' | 'checks'> {
  /** "3 tables with 1,204 rows" */
  amount: string;
  /** Whether it is a database with rows, or contains one. */
  hasRows: boolean;
  parts: ProofNode[];
  /** The database that took the queries, if the backup names it. */
  database: string | undefined;
}

export function withoutContent(verdict: Verdict): NodeVerdict {
  return { ...verdict, amount: '', hasRows: false, parts: [], tables: [], checks: [], database: undefined };
}
