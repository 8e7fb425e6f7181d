/** What the evidence says about a table or an object that is missing or smaller. */
import type { ComparisonRow, Difference } from '../../../contract/production-comparison.ts';
import { type Cells, different, expected, notCompared } from '../rows.ts';

export type LossVerdict = { is: 'lost'; note?: string } | { is: 'explained' | 'undecided'; reason: string };

export const LOST: LossVerdict = { is: 'lost' };
export const LOST_UNLESS_DELETED: LossVerdict = {
  is: 'lost',
  note: 'if production has changed too, refresh the system',
};
export const MAY_BE_NEWER = {
  is: 'undecided',
  reason: 'Production may have changed since the backup. The next backup will show whether data is missing.',
} satisfies LossVerdict;
export const MAY_BE_DELETED = {
  is: 'undecided',
  reason: 'Production was last measured before the backup, and may have changed. Refresh the system.',
} satisfies LossVerdict;

export const explained = (reason: string): LossVerdict => ({ is: 'explained', reason });

export function rowOf(
  cells: Cells,
  verdict: LossVerdict,
  difference: Pick<Difference, 'effect' | 'data_item'> & { identity: string[] },
): ComparisonRow {
  if (verdict.is !== 'lost') return (verdict.is === 'explained' ? expected : notCompared)(cells, verdict.reason);
  const found = verdict.note === undefined ? cells.found : `${cells.found}; ${verdict.note}`;
  return different({ ...cells, found }, difference);
}
