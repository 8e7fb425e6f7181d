/** What the changes since the previous backup mean for the verdict. */
import type { Comparison } from '../../../contract/comparison.ts';
import { describeChanges, markChangedParts } from '../comparison/hold-against-before.ts';
import type { NodeVerdict } from './node-verdict.ts';

export function judgeComparison(verdict: NodeVerdict, comparison: Comparison): NodeVerdict {
  const warning = describeChanges(comparison);
  if (warning === null) return verdict;
  return {
    ...verdict,
    outcome: 'warn',
    summary: `${verdict.summary} ${warning}`,
    evidence: { ...verdict.evidence, changes: comparison.changes.length },
    parts: markChangedParts(verdict.parts, comparison.changes),
  };
}
