/** Applies the changes since the previous backup to the verdict. */
import {
  type Comparison,
  describeAlarm,
  describeLeftOut,
  describeNotCompared,
  hasRansomware,
  RANSOMWARE,
} from '../../../contract/comparison.ts';
import type { LevelRecord } from '../../../contract/backup-facts.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { isSignificantLoss } from '../../comparison/previous/change.ts';
import { describeChanges, markChangedParts } from '../../comparison/previous/compare-with-reference.ts';
import type { NodeVerdict } from './node-verdict.ts';

const FAILED_CONTENT = { level: 'asserted', ok: false, by: 'comparison', detail: RANSOMWARE.toLowerCase() };

/** The content level must not show as passed while there is a ransomware alarm. */
const withFailedContent = (rungs: readonly LevelRecord[]): LevelRecord[] => [
  ...rungs.filter(({ level }) => level !== FAILED_CONTENT.level),
  FAILED_CONTENT,
];

/** @param name name of the tested backup */
export function judgeComparison(verdict: NodeVerdict, comparison: Comparison, name: string): NodeVerdict {
  const { id, before, changes, left_out: leftOut = [] } = comparison;
  const emptied = describeLeftOut(leftOut.filter((table) => isSignificantLoss(table.before, table.now)));
  const notes = [emptied, describeNotCompared(comparison.rows_not_compared)];
  const note = notes.map((text) => (text === null ? '' : ` ${text}`)).join('');
  if (changes.length === 0 || comparison.is_accepted) return { ...verdict, summary: `${verdict.summary}${note}` };
  const { outcome, summary } = verdict;
  const { fault, rungs = [] } = verdict.evidence;
  const evidence = {
    ...verdict.evidence,
    changes: changes.length,
    ...(id === null
      ? {}
      : { comparison: id, if_accepted: { outcome, rungs, ...(fault === undefined ? {} : { fault }) } }),
  };
  const parts = markChangedParts(verdict.parts, changes);
  if (!hasRansomware(comparison)) {
    const lead = before === null ? '' : `The backup differs from ${before.name}. `;
    return {
      ...verdict,
      outcome: 'warn',
      summary: `${summary} ${lead}${describeChanges(changes)}${note}`,
      evidence: { ...evidence, changes_text: `${lead}${describeChanges(changes)}` },
      parts,
    };
  }
  const alarm = { last_clean_at: before?.made_at ?? null };
  return {
    ...verdict,
    outcome: 'fail',
    summary: [describeAlarm(name, alarm), describeChanges(changes), ...(isVerified(outcome) ? [] : [summary])].join(
      ' ',
    ),
    evidence: {
      ...evidence,
      ...alarm,
      changes_text: describeChanges(changes),
      fault: 'ransomware',
      rungs: withFailedContent(rungs),
    },
    parts,
  };
}
