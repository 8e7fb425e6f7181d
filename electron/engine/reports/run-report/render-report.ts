/** A report in each of its formats. */
import { Report } from '../../../contract/report.ts';
import { reportCsv } from './csv.ts';
import { reportHtml } from './html.ts';
import { reportMarkdown } from './report-markdown.ts';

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
