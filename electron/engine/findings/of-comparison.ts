/** Derives the findings from a comparison with production. */
import { adviseRefresh } from '../../contract/backup-comparison.ts';
import type { Finding } from '../../contract/findings.ts';
import {
  type ComparisonRow,
  describeDifference,
  type ProductionComparison,
} from '../../contract/production-comparison.ts';
import { capitalize, toSentence } from '../../contract/wording.ts';
import { actionFor, createFinding, type FindingDraft } from './create-finding.ts';
import { findNeverMeasured } from './never-measured.ts';

export function findingsOfComparison(system: string, comparison: ProductionComparison): Finding[] {
  const ofRows = comparison.rows.flatMap((row) => {
    const draft = draftOf(system, row, comparison);
    if (draft === null) return [];
    // The cells of these rows can quote a log or a page.
    const mayQuote = row.part === 'sites' || row.part === 'services';
    const item = row.difference?.data_item;
    return createFinding(system, {
      subject: row.item,
      since: comparison.at,
      ...(item !== undefined && { items: [item] }),
      ...(comparison.subject === 'backup' && { prerequisite: 'backups' }),
      ...(mayQuote && { brief: `${row.item} did not work as it does in production.` }),
      ...(draft.level !== 'note' && { can_accept: true, action: actionFor(system, 'compare') }),
      ...draft,
    });
  });
  return comparison.subject === 'live' ? [...ofRows, ...findNeverMeasured(system, comparison.lost_server)] : ofRows;
}

function draftOf(system: string, row: ComparisonRow, comparison: ProductionComparison): FindingDraft | null {
  const { difference, raises, reason } = row;
  const text = `${describeDifference(row)} ${reason === undefined ? '' : toSentence(capitalize(reason))}`.trim();
  if (difference === undefined) return raises === undefined ? null : { ...raises, text };
  const { id, effect: level, accepted, is_shared } = difference;
  const decided = { id, level, ...(accepted && { accepted }), ...(is_shared && { is_shared }) };
  if (comparison.subject !== 'backup')
    return { ...decided, code: 'rebuild-differs', text: `The rebuild differs from production. ${text}` };
  const evidence = adviseRefresh(comparison).trim();
  return {
    ...decided,
    code: 'backup-differs',
    text: `The backup differs from production. ${text}`,
    ...(evidence !== '' && { evidence }),
    action: actionFor(system, 'compare', 'Correct the backup job of'),
  };
}
