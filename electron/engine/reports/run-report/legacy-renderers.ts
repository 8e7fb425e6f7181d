/**
 * Releases f91b718 and 85f2703 signed only the report data, so their files are verified by rendering that data again
 * with their original renderers, frozen in `assets/report-drawings`. Do not add more: later files carry a signature
 * over their bytes.
 */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { ReportFormat } from './render-report.ts';

const FOLDER = fileURLToPath(new URL('../../../../assets/report-drawings/', import.meta.url));
const LATEST_FIRST = ['85f2703', 'f91b718'];

type Render = (report: unknown, format: ReportFormat) => string;
const LegacyRenderer = z.object({ renderReport: z.custom<Render>((value) => typeof value === 'function') });

/** Yields nothing for later reports, because the legacy renderers do not know the `integrity.files_signed` field. */
export function* renderWithLegacyRenderers(report: unknown, format: ReportFormat): Generator<string, undefined> {
  for (const release of LATEST_FIRST) {
    const render = LegacyRenderer.parse(createRequire(import.meta.url)(`${FOLDER}${release}.cjs`)).renderReport;
    // If a release drops any field, it cannot have written this report, and its output would be incomplete.
    const known = attempt(() => toCanonicalJson(JSON.parse(render(report, 'json'))));
    if (known === toCanonicalJson(report)) yield render(report, format);
  }
}
