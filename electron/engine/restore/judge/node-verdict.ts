import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';

/** The verdict for a backup, with the counts for the backup and its parts. */
export interface NodeVerdict extends CheckVerdict, Pick<RestoreTest, 'tables' | 'checks'> {
  /** For example "3 tables with 1,204 rows". */
  amount: string;
  /** True if the backup is, or contains, a database with rows. */
  hasRows: boolean;
  parts: RestoreTestNode[];
  /** The database that was queried, if the backup names it. */
  database: string | undefined;
}

export function withoutContent(verdict: CheckVerdict): NodeVerdict {
  return { ...verdict, amount: '', hasRows: false, parts: [], tables: [], checks: [], database: undefined };
}
