/** Renders a report in any supported format, without a file signature. */
import { Report } from '../../../contract/report.ts';
import { reportCsv } from './csv.ts';
import { reportPaper } from './html.ts';
import { renderPaper } from '../../base/document/paper.ts';
import { escapeMarkdown, partMarkdown } from '../../base/document/markdown.ts';
import { reportParts, REPORT_TYPE_TITLES } from './parts.ts';
import { verdictText } from '../../base/document/sheet.ts';
import { headlineOf } from './headline.ts';
import { incidentAnnex } from './incident-annex.ts';
import { incidentMarkdown } from './incident-page.ts';
import { afterActionMarkdown } from './after-action/parts.ts';
import { isTabletopReport } from './after-action/tabletop-report.ts';
import { walkSummaryParts } from './walk-parts.ts';

export type ReportFormat = 'html' | 'json' | 'csv' | 'md';

export function renderReport(report: Report, format: ReportFormat): string {
  switch (format) {
    case 'html':
      return renderPaper(reportPaper(report), { unsigned: 'the signed original is not available' });
    case 'json':
      return `${JSON.stringify(Report.parse(report), null, 2)}\n`;
    case 'csv':
      return reportCsv(report);
    case 'md':
      return isTabletopReport(report) ? afterActionMarkdown(report) : reportMarkdown(report);
  }
}

/** Renders the report as Markdown, for use in a ticket or wiki. */
function reportMarkdown(report: Report): string {
  const { identity, outage, results } = report;
  const headline = headlineOf(report);
  const lines = [
    ...(outage === undefined ? [] : incidentMarkdown(outage, report.approval.signatures)),
    ...(outage === undefined ? [] : incidentAnnex(outage, identity.run).flatMap(partMarkdown)),
    `# ${outage === undefined ? '' : 'Annex: '}${escapeMarkdown(identity.title)}`,
    '',
    `**${verdictText(headline)}. ${escapeMarkdown(headline.sentence)}**`,
    '',
    ...(outage === undefined ? (results.judgement?.warnings ?? []) : []).flatMap((text) => [escapeMarkdown(text), '']),
    `${REPORT_TYPE_TITLES[identity.type]}, run ${escapeMarkdown(identity.run)}`,
    '',
    ...walkSummaryParts(report).flatMap(partMarkdown),
    ...reportParts(report).flatMap(partMarkdown),
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}
