/** The report of a live recovery has what the recovered system carries. */
import { expect, it } from 'vitest';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';
import { buildReport } from '../../../../electron/engine/reports/run-report/build-report.ts';
import { headlineOf } from '../../../../electron/engine/reports/run-report/headline.ts';
import { renderReport } from '../../../../electron/engine/reports/run-report/render-report.ts';
import { AT, sourcesOf } from '../../../support/full-report.ts';
import { runView, stepView } from '../../../support/run-view.ts';

it.each(['html', 'md', 'csv'] as const)('lists every finding in %s, and is no plain success', (format) => {
  const findings = oneOfEachCode('shop');
  const view = runView({
    mode: 'live',
    steps: [stepView({ id: 'restore', number: 1 })],
    restored_at: AT(31),
    findings,
  });
  const report = buildReport(sourcesOf({ view }));
  expectView('report', findings, renderReport(report, format));
  expect(headlineOf(report)).toMatchObject({ met: false, answer: 'Recovery incomplete' });
  const withAllFiles = { ...view, findings: findings.filter(({ code }) => code !== 'corrupt-files') };
  const headline = headlineOf(buildReport(sourcesOf({ view: withAllFiles })));
  expect(headline).toMatchObject({ met: null, answer: 'Recovery complete with warnings' });
});
