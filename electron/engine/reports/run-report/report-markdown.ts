/** The report as Markdown, for a ticket or a wiki. */
import type { Report } from '../../../contract/report.ts';
import { escapeMarkdown, partMarkdown } from '../../base/document/markdown.ts';
import { reportParts, REPORT_TYPE_TITLES } from './parts.ts';

export function reportMarkdown(report: Report): string {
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
