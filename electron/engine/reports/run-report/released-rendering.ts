/**
 * How each released version of Blackstart wrote reports. A signed report is verified by writing it again from its own data, so a
 * better text or layout today must not make a genuine report look changed. `scripts/keep-report-drawing.mjs` makes the files.
 */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { Report } from '../../../contract/report.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { VERSION } from '../../base/platform/version.ts';
import { renderReport, type ReportFormat } from './render-report.ts';

const KEPT = fileURLToPath(new URL('../../../../assets/report-drawings/', import.meta.url));

type Render = (report: unknown, format: ReportFormat) => string;
const Kept = z.object({ renderReport: z.custom<Render>((value) => typeof value === 'function') });

/** `VERSION.cjs`, and `VERSION+BUILD.cjs` where builds of one version wrote differently. */
function keptFilesOf(version: string): string[] {
  return namesInFolder(KEPT).filter((name) => /^(\d+\.\d+\.\d+)(?:\+\w+)?\.cjs$/u.exec(name)?.[1] === version);
}

export function isKnownVersion(version: string): boolean {
  return version === VERSION || keptFilesOf(version).length > 0;
}

/** Every text that is this report. Today's is among them, since a revision that was signed long ago can be exported today. */
export function* genuineTextsOf(report: unknown, format: ReportFormat): Generator<string> {
  const parsed = Report.parse(report);
  yield renderReport(parsed, format);
  for (const name of keptFilesOf(parsed.generated_with)) {
    const render = Kept.parse(createRequire(import.meta.url)(`${KEPT}${name}`)).renderReport;
    // A build that does not know all of the data never wrote it, and its page would leave something out.
    const known = attempt(() => toCanonicalJson(JSON.parse(render(report, 'json'))));
    if (known === toCanonicalJson(report)) yield render(report, format);
  }
}
