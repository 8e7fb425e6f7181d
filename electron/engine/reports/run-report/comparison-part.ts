/** Renders findings and comparisons with production as report blocks. */
import {
  COMPARISON_TITLE,
  describeComparisons,
  describeAcceptance,
  describeTimes,
  labelSubjects,
  listDifferences,
  listOtherRows,
  type RowStatus,
  statusOfRow,
  SUBJECT_LABELS,
} from '../../../contract/comparison-view.ts';
import {
  type ComparisonRow,
  type ProductionComparison,
  RESULT_LABELS,
} from '../../../contract/production-comparison.ts';
import type { Report } from '../../../contract/report.ts';
import {
  type ReportBlock,
  type ReportCell,
  type ReportPart,
  type StatusMark,
  statusMark,
} from '../../base/document/block.ts';
import { describeFinding, type Finding, findingsFor, labelOf } from '../../../contract/findings.ts';

const MARKS: Readonly<Record<RowStatus, readonly [StatusMark['tone'], string]>> = {
  'not-ready': ['bad', '×'],
  'at-risk': ['care', '!'],
  accepted: ['quiet', '/'],
  'not-compared': ['care', '?'],
  expected: ['quiet', '–'],
  fine: ['good', '✓'],
};

export const comparisonColumns = (subject: string): string[] => ['Item', 'Production', subject, 'Result'];

export function comparisonCells(row: ComparisonRow): ReportCell[] {
  const [tone, shape] = MARKS[statusOfRow(row)];
  const accepted = row.difference?.accepted;
  const label = accepted === undefined ? RESULT_LABELS[row.result] : 'Accepted';
  // A status mark does not wrap, so its explanation goes into the cell before it.
  const note = accepted === undefined ? row.reason : describeAcceptance(accepted);
  const found = note === undefined ? row.found : `${row.found} (${note})`;
  return [row.item, row.production, found, statusMark(tone, label, shape)];
}

function tableBlocks(title: string, subject: string, rows: readonly ComparisonRow[]): ReportBlock[] {
  if (rows.length === 0) return [];
  return [
    { kind: 'title', text: title },
    { kind: 'table', head: comparisonColumns(subject), rows: rows.map(comparisonCells), none: '' },
  ];
}

export function comparisonBlocks(comparisons: readonly ProductionComparison[]): ReportBlock[] {
  const differences = listDifferences(comparisons);
  const times = comparisons.map((comparison) => describeTimes(comparison));
  return [
    { kind: 'text', text: [describeComparisons(comparisons), ...times].join(' ') },
    ...tableBlocks('Differences', labelSubjects(differences).join(' / '), differences),
    ...listOtherRows(comparisons).flatMap(({ title, subject, rows }) =>
      tableBlocks(title, SUBJECT_LABELS[subject], rows),
    ),
  ];
}

export function findingBlocks(findings: readonly Finding[] = []): ReportBlock[] {
  const rows = findingsFor('report', findings).map((one) => [labelOf(one), describeFinding(one), one.id]);
  return rows.length === 0 ? [] : [{ kind: 'table', head: ['Level', 'Finding', 'ID'], rows, none: '' }];
}

export function comparisonParts({ rebuild, carried_findings }: Report): ReportPart[] {
  const compared = rebuild?.comparison === undefined ? [] : comparisonBlocks([rebuild.comparison]);
  return [
    { id: 'carried-findings', title: 'Findings', blocks: findingBlocks(carried_findings) },
    { id: 'comparison', title: COMPARISON_TITLE, blocks: compared },
  ].filter(({ blocks }) => blocks.length > 0);
}
