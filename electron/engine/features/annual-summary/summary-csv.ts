/** Writes one row per requirement and matching test or gap, followed by the other tests and overdue action items. */
import { stringify } from 'csv-stringify/sync';
import type { AnnualSummary } from '../../../contract/annual-summary.ts';
import { isCounted } from './build-summary.ts';

const COLUMNS = ['framework', 'clause', 'asks', 'kind', 'system', 'test', 'at', 'by', 'result', 'detail', 'reference'];

export function summaryCsv({ requirements, tests, gaps, overdue }: AnnualSummary): string {
  const entries = [
    ...tests.filter(isCounted).map((test) => ({ ...test, test: test.title })),
    ...gaps.map((gap) => ({ ...gap, result: 'gap', detail: gap.text })),
  ];
  const rows = [
    ...requirements.flatMap((requirement) =>
      entries.filter(({ kind }) => kind === requirement.kind).map((entry) => ({ ...requirement, ...entry })),
    ),
    ...entries.filter((entry) => !requirements.some(({ kind }) => kind === entry.kind)),
    ...tests.flatMap((test) =>
      test.not_counted === null ? [] : { ...test, test: test.title, result: `not counted: ${test.not_counted}` },
    ),
    ...overdue.map(({ system, title, severity, owner, due, reference }) => ({
      kind: 'action item',
      system,
      test: title,
      by: owner,
      result: 'overdue',
      reference,
      detail: `Due ${due}${severity === null ? '' : `, severity ${severity}`}`,
    })),
  ];
  return stringify(rows, { header: true, columns: COLUMNS, escape_formulas: true, record_delimiter: 'windows' });
}
