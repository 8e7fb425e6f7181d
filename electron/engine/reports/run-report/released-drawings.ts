/**
 * The releases f91b718 and 85f2703 signed only the data of a report, so their files are verified by drawing that data again as they
 * did. Their programs are frozen in `assets/report-drawings`. None is ever added: later files carry a signature over their bytes.
 */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { ReportFormat } from './render-report.ts';

const FOLDER = fileURLToPath(new URL('../../../../assets/report-drawings/', import.meta.url));
const NEWEST_FIRST = ['85f2703', 'f91b718'];

type Render = (report: unknown, format: ReportFormat) => string;
const Drawing = z.object({ renderReport: z.custom<Render>((value) => typeof value === 'function') });

/** Nothing for a later report: no release knows its field `integrity.files_signed`. */
export function* drawAsReleased(report: unknown, format: ReportFormat): Generator<string, undefined> {
  for (const release of NEWEST_FIRST) {
    const render = Drawing.parse(createRequire(import.meta.url)(`${FOLDER}${release}.cjs`)).renderReport;
    // A release that does not know all of the data never wrote it, and its page would leave something out.
    const known = attempt(() => toCanonicalJson(JSON.parse(render(report, 'json'))));
    if (known === toCanonicalJson(report)) yield render(report, format);
  }
}
