/** A report in each of its formats. */
import { Report } from '../../../contract/report.ts';
import { reportCsv } from './csv.ts';
import { reportHtml } from './html.ts';
import { escapeMarkdown, partMarkdown } from '../../base/document/markdown.ts';
import { reportParts, REPORT_TYPE_TITLES } from './parts.ts';

export type ReportFormat = 'html' | 'json' | 'csv' | 'md';

export function renderReport(report: Report, format: ReportFormat): string {
  switch (format) {
    case 'html':
      return reportHtml(report);
    case 'json':
      return `${JSON.stringify(Report.parse(report), null, 2)}\n`;
    case 'csv':
      return reportCsv(report);
    case 'md':
      return reportMarkdown(report);
  }
}

/** The report as Markdown, for a ticket or a wiki. */
function reportMarkdown(report: Report): string {
  const { identity, results } = report;
  const answer = results.met === null ? 'Not judged' : results.met ? 'Met' : 'Not met';
  const lines = [
    `# ${escapeMarkdown(identity.title)}`,
    '',
    `**${answer}. ${escapeMarkdown(results.verdict)}**`,
    '',
    `${REPORT_TYPE_TITLES[identity.type]}, run ${escapeMarkdown(identity.run)}`,
    '',
    ...reportParts(report).flatMap(partMarkdown),
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}
