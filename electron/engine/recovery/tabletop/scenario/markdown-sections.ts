/**
 * Parses the Markdown subset that scenarios use: headings, paragraphs, lists and comments. Line numbers are preserved.
 */
import { EngineError } from '../../../../contract/errors.ts';

export interface Line {
  number: number;
  text: string;
}

export interface Section {
  level: number;
  heading: Line;
  lines: Line[];
}

export const LIST_MARK = /^(?:[-*+•]|\d{1,3}[.)])\s+/u;

export function refuseLine({ number }: Line, message: string, hint: string): EngineError {
  return new EngineError('refused', message, { hint, at: { line: number } });
}

function withoutComments(text: string): string {
  return text.replace(/^[ \t]*<!--[\s\S]*?-->/gmu, (comment) => comment.replace(/[^\n]/gu, ''));
}

/** @throws EngineError `refused` if there is text before the first heading. */
export function splitSections(text: string): Section[] {
  const sections: Section[] = [];
  for (const [index, written] of withoutComments(text).split('\n').entries()) {
    const line = { number: index + 1, text: written.trim() };
    const [, marks, heading = ''] = /^(#{1,6})(?:\s+|$)(.*)$/u.exec(line.text) ?? [];
    const open = sections.at(-1);
    if (line.text.startsWith('<!--')) throw refuseLine(line, 'This comment is not closed.', 'Close it with "-->".');
    if (/^#{2,3}[^#\s]/u.test(line.text))
      throw refuseLine(line, 'This heading has no space after the "#" characters.', 'Add a space.');
    if (marks !== undefined) sections.push({ level: marks.length, heading: { ...line, text: heading }, lines: [] });
    else if (open !== undefined) open.lines.push(/^(?:-{3,}|\*{3,})$/u.test(line.text) ? { ...line, text: '' } : line);
    else if (line.text !== '')
      throw refuseLine(
        line,
        'A scenario must start with its title.',
        'Add a first line such as "# The office is flooded".',
      );
  }
  return sections;
}

/** A leading backslash makes the rest of the line literal text. */
const unescapeLine = (text: string): string => text.replace(/^\\/u, '');

/** Joins wrapped lines but keeps paragraphs and list items separate. */
export function readParagraphs(lines: readonly Line[]): string {
  return lines
    .map(({ text }, index) => {
      if (text === '') return '';
      const between = lines[index - 1]?.text === '' ? '\n\n' : LIST_MARK.test(text) ? '\n' : ' ';
      return `${between}${unescapeLine(text)}`;
    })
    .join('')
    .trim();
}

/** @throws EngineError `refused` for text outside a list item, or for more than `most` items. */
export function readList({ heading, lines }: Section, most: number): Line[] {
  const items: Line[] = [];
  for (const [index, line] of lines.entries()) {
    const last = items.at(-1);
    if (line.text === '') continue;
    if (LIST_MARK.test(line.text)) items.push({ ...line, text: line.text.replace(LIST_MARK, '') });
    else if (last !== undefined && lines[index - 1]?.text !== '') last.text += ` ${line.text}`;
    else throw refuseLine(line, `Expected a list item under "${heading.text}".`, 'Start the line with "- ".');
  }
  const excess = items[most];
  if (excess !== undefined)
    throw refuseLine(excess, `"${heading.text}" has more than ${most} items.`, 'Remove some items.');
  return items;
}

/** Matches a line such as `For: IT`. The field name may be bold. */
export function matchField(text: string, name: string): string | undefined {
  return new RegExp(`^\\**${name}\\**:\\**\\s*(.*)$`, 'iu').exec(text)?.[1];
}

/** Removes the first field with this name from the section and returns its value. */
export function takeField(section: Section, name: string): Line | undefined {
  for (const [index, line] of section.lines.entries()) {
    const text = matchField(line.text, name);
    if (text === undefined) continue;
    section.lines[index] = { ...line, text: '' };
    return { ...line, text };
  }
  return undefined;
}
