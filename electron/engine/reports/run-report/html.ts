/**
 * Renders the report as a self-contained HTML file without scripts or external resources. It is built as an element
 * tree to prevent HTML injection from runbooks, tools or user input. The report data is embedded for verification.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { OutageSummary } from '../../../contract/outage-summary.ts';
import type { Report } from '../../../contract/report.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { firstPage } from './first-page.ts';
import { reportParts } from './parts.ts';
import { renderPart } from '../../base/document/render-part.ts';
import { REPORT_CSS } from '../../base/document/style.ts';
import { htmlPage, VIEWPORT } from '../../base/document/html-page.ts';
import { outageParts } from './outage-parts.ts';
import { outagePage } from './outage-page.ts';
import { afterActionTitle, isTabletopReport } from './after-action/tabletop-report.ts';
import { AFTER_ACTION_CSS, afterActionPages } from './after-action/pages.ts';

/** The name of the `meta` element that contains the report data. */
export const EMBEDDED_REPORT_ID = 'blackstart-report';

export function reportHtml(report: Report): string {
  const { identity, outage } = report;
  const data = h('meta', {
    name: EMBEDDED_REPORT_ID,
    content: Buffer.from(toCanonicalJson(report)).toString('base64'),
  });
  if (isTabletopReport(report))
    return htmlPage(
      {
        title: `${afterActionTitle(report)}, run ${identity.run}`,
        css: REPORT_CSS + AFTER_ACTION_CSS,
        meta: [VIEWPORT, data],
      },
      [h('main', afterActionPages(report))],
    );
  const main = h('main', [
    ...(outage === undefined ? [] : incidentPages(outage, report)),
    ...firstPage(report),
    ...reportParts(report).flatMap(renderPart),
  ]);
  return htmlPage({ title: `${identity.title}, run ${identity.run}`, css: REPORT_CSS, meta: [VIEWPORT, data] }, [main]);
}

/** An incident without a run has only the pages about the incident, and nothing to sign. */
export function unstartedIncidentHtml(outage: OutageSummary): string {
  const title = `Incident report: ${outage.incident?.title ?? ''}`;
  return htmlPage({ title, css: REPORT_CSS, meta: [VIEWPORT] }, [h('main', incidentPages(outage, null))]);
}

function incidentPages(outage: OutageSummary, report: Report | null): Element[] {
  const annex = outageParts(outage, report?.identity.run ?? null).flatMap(renderPart);
  return [outagePage(outage, report?.approval.signatures ?? []), h('div', { class: 'annex' }, annex)];
}
