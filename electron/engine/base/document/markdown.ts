/**
 * Renders reports and printouts as Markdown for a ticket or wiki. User input and tool output are escaped, so a cell
 * cannot break its table or inject markup.
 */
import { shellPipeline } from '../../../contract/quoting.ts';
import { NOT_RECORDED, type ReportBlock, type ReportCell, type ReportPart } from './block.ts';
import { verdictText, type ReportSheet } from './sheet.ts';
import { escapeInvisible } from '../../../contract/escape-invisible.ts';

function plain(value: ReportCell): string {
  if (value === null) return NOT_RECORDED;
  return typeof value === 'object' ? value.text : String(value);
}

export function escapeMarkdown(value: ReportCell): string {
  return escapeInvisible(plain(value))
    .replace(/[\\`*_[\]<>|#&~!$]/gu, String.raw`\$&`)
    .replace(/\s*\n\s*/gu, ' ')
    .trim();
}

function table(head: readonly string[], rows: readonly (readonly ReportCell[])[]): string[] {
  const line = (cells: readonly ReportCell[]): string => `| ${cells.map(escapeMarkdown).join(' | ')} |`;
  return [line(head), `|${' --- |'.repeat(head.length)}`, ...rows.map(line), ''];
}

function blockLines(block: ReportBlock): string[] {
  switch (block.kind) {
    case 'title':
      return [`### ${escapeMarkdown(block.text)}`, ''];
    case 'text':
      return [escapeMarkdown(block.text), ''];
    case 'pairs':
      return table(['', ''], block.rows);
    case 'table':
      return block.rows.length === 0 ? [escapeMarkdown(block.none), ''] : table(block.head, block.rows);
    case 'command':
      return fenced(shellPipeline(block.stages, '\n  '));
    case 'code':
      return fenced(block.text.replace(/[\t\r]/gu, ' '));
    case 'image':
      return [`${escapeMarkdown(block.label)}: see the HTML version.`, ''];
    case 'qr':
      return [escapeMarkdown(block.words), ''];
  }
}

/** The fence must be longer than any run of backticks in the text. */
function fenced(text: string): string[] {
  const longest = Math.max(2, ...(text.match(/`+/gu) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  return [fence, escapeInvisible(text), fence, ''];
}

export function sheetMarkdown({ title, sub, verdict, parts }: ReportSheet): string {
  const lines = [
    `# ${escapeMarkdown(title)}`,
    '',
    `**${escapeMarkdown(verdictText(verdict))}. ${escapeMarkdown(verdict.sentence)}**`,
    '',
    escapeMarkdown(sub),
    '',
    ...parts.flatMap(partMarkdown),
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}

export function partMarkdown({ title, blocks }: ReportPart): string[] {
  return [`## ${title}`, '', ...blocks.flatMap(blockLines)];
}
