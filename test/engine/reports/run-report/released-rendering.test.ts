import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { Report } from '../../../../electron/contract/report.ts';
import { VERSION } from '../../../../electron/engine/base/platform/version.ts';
import { isKnownVersion } from '../../../../electron/engine/reports/run-report/released-rendering.ts';
import { renderReport } from '../../../../electron/engine/reports/run-report/render-report.ts';
import { verifyReport } from '../../../../electron/engine/reports/run-report/verify-report.ts';
import { fullReport } from '../../../support/full-report.ts';

/** By commit: what its command line wrote of a signed rehearsal of docs/examples/wiki. */
const packed = readFileSync(new URL('../../../fixtures/signed-reports.json.br', import.meta.url));
const SIGNED = z
  .record(z.string(), z.object({ html: z.string(), json: z.string(), md: z.string(), csv: z.string() }))
  .parse(JSON.parse(brotliDecompressSync(packed).toString()));

function problemsOf(text: string, ...reports: Report[]): string[] {
  const known = { people: new Map(), trusted: [], issued: () => null, reports: () => reports };
  return verifyReport(Buffer.from(text), known).problems.map(({ kind }) => kind);
}

it('the way in which reports were written is known for this version and each released one, and for no other', () => {
  const versions = [VERSION, '0.1.0', '0.0.9', '../0.1.0', '', '0.1.0.cjs'];
  expect(versions.filter(isKnownVersion)).toEqual([VERSION, '0.1.0']);
});

describe.each(Object.entries(SIGNED))('a report that was signed with %s', (_commit, files) => {
  const report = Report.parse(JSON.parse(files.json));

  it('verifies in every format', () => {
    for (const text of Object.values(files)) expect(problemsOf(text, report)).toEqual([]);
  });

  it('verifies when it is exported again today', () => {
    expect(problemsOf(renderReport(report, 'html'))).toEqual([]);
  });

  it('does not verify with a changed page', () => {
    expect(problemsOf(files.html.replace('Ruth Adeyemi', 'Rita Adeyemi'))).toEqual(['file.changed']);
  });
});

it('a report of today does not verify in an earlier drawing, which leaves out what is not proven', () => {
  const earlier = z
    .object({ renderReport: z.custom<typeof renderReport>() })
    .parse(createRequire(import.meta.url)('../../../../assets/report-drawings/0.2.0+06800523.cjs'));
  const report = { ...fullReport(), generated_with: '0.2.0' };
  expect(problemsOf(renderReport(report, 'html'))).not.toContain('file.changed');
  expect(problemsOf(earlier.renderReport(report, 'html'))).toContain('file.changed');
});
