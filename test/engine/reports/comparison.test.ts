/** Tests how a comparison with production is worded at the end of a run and in its reports. */
import { expect, it } from 'vitest';
import { toPrintable, withColour } from '../../../electron/cli/printable.ts';
import { listDifferences, summarizeComparisons } from '../../../electron/contract/comparison-view.ts';
import { type ComparisonRow, describeDifference } from '../../../electron/contract/production-comparison.ts';
import type { RunView } from '../../../electron/contract/run.ts';
import { judgeRun } from '../../../electron/contract/run/outcome.ts';
import { matching } from '../../../electron/engine/comparison/rows.ts';
import { buildReport } from '../../../electron/engine/reports/run-report/build-report.ts';
import { headlineOf } from '../../../electron/engine/reports/run-report/headline.ts';
import { renderReport } from '../../../electron/engine/reports/run-report/render-report.ts';
import { AT, sourcesOf } from '../../support/full-report.ts';
import { FULL_REHEARSAL, runView, stepView } from '../../support/run-view.ts';
import { ROWS, sampleComparison, summaryOf } from '../../support/sample-comparison.ts';

function comparedRun(mode: 'live' | 'rehearsal', rows: ComparisonRow[]): RunView {
  const comparison = sampleComparison({ subject: mode, rows });
  return runView({
    mode,
    steps: [stepView({ id: 'restore', number: 1 })],
    restored_at: AT(31),
    rebuild: { site: 'server', server: null, snapshot: null, handover: null, comparison },
    coverage: { ...FULL_REHEARSAL, scope: mode === 'live' ? 'live' : 'full', comparison: summaryOf(comparison) },
  });
}

it('lists a difference of both comparisons once', () => {
  const both = [
    sampleComparison({ rows: [ROWS.odd] }),
    sampleComparison({ subject: 'backup', rows: [ROWS.folder, ROWS.odd] }),
  ];
  expect(listDifferences(both).map(({ subject }) => subject)).toEqual(['backup', 'rehearsal']);
  expect(summarizeComparisons(both)).toBe('the rebuild and the backup differ from production in 2 ways');
});

it('only says that a rebuild matches if everything was compared', () => {
  expect(summarizeComparisons([sampleComparison({ rows: [ROWS.site, ROWS.newer] })])).toBe(
    'the rebuild matches production',
  );
  for (const more of [{ rows: [] }, { rows: [ROWS.site, ROWS.gap] }, { rows: [ROWS.site], measured_at: null }])
    expect(summarizeComparisons([sampleComparison(more)])).toContain('not compared');
});

it.each([
  ['rehearsal', 'site', 'success', true],
  ['rehearsal', 'odd', 'warning', null],
  ['rehearsal', 'folder', 'failure', false],
  ['live', 'folder', 'warning', null],
] as const)('a %s run with the row "%s" ends as a %s', (mode, row, result, met) => {
  const view = comparedRun(mode, [ROWS[row]]);
  expect(judgeRun(view)?.result).toBe(result);
  expect(headlineOf(buildReport(sourcesOf({ view }))).met).toBe(met);
});

it.each(['rehearsal', 'live'] as const)('the report of a %s run has the differences on page one, as text', (mode) => {
  const report = buildReport(sourcesOf({ view: comparedRun(mode, Object.values(ROWS)) }));
  const html = renderReport(report, 'html');
  const [pageOne] = html.split(mode === 'live' ? 'Recovery attempts' : 'Key dates');
  expect(pageOne).toContain(ROWS.folder.item);
  expect(html.includes('not assessed: rehearsal failed')).toBe(mode === 'rehearsal');
  expect(html).not.toMatch(/<img src=x|\u202e/u);
  expect(renderReport(report, 'md')).not.toMatch(/ <img| \[a\]\(b\)|\u202e/u);
  expect(renderReport(report, 'csv')).toContain("'=1+1");
  for (const format of ['html', 'md', 'csv', 'json'] as const)
    expect(renderReport(report, format)).toContain('7 are newer');
});

it.each([
  { is_content_verified: false, result: 'warning', met: null },
  { is_content_verified: true, result: 'success', met: true },
])('an incomplete comparison needs a health check to end as a success: %o', ({ is_content_verified, result, met }) => {
  const rows = [ROWS.site, ROWS.gap];
  const comparison = { ...summaryOf(sampleComparison({ rows })), uncompared: [ROWS.gap.part] };
  const view = { ...comparedRun('rehearsal', rows), coverage: { ...FULL_REHEARSAL, is_content_verified, comparison } };
  expect(judgeRun(view)?.result).toBe(result);
  expect(headlineOf(buildReport(sourcesOf({ view }))).met).toBe(met);
});

it('a page title cannot pass as one of our colours in the terminal', () => {
  const row = matching({ ...ROWS.site, found: withColour('8', 'Hidden') });
  expect(toPrintable(describeDifference(row))).not.toContain('\u001b');
});
