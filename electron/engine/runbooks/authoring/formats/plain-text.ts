/** Reads text without markup, such as a page that was copied from a browser. Only its layout shows what a line is. */
import { escapeMarkdown } from '../runbook-text.ts';
import type { Piece, Source } from '../source.ts';
import { isInstruction, PROMPT, startsWithProgram } from './recognise-words.ts';

interface Line {
  text: string;
  number: number;
}

const MARKER = /^\s*(?:(?<number>\d{1,2}[.)])|[•◦▪·*–-])\s+(?<box>\[[ xX]\] )?/u;
const UNDERLINE = /^\s*(?:={3,}|-{3,})\s*$/u;
const CALLOUT = /^(?:warning|note|important|caution|tip)$/iu;
const LONGEST_HEADING = 70;

const isComment = ({ text }: Line): boolean => /^\s*#/u.test(text);
const isCommand = ({ text }: Line): boolean =>
  PROMPT.test(text) || (startsWithProgram(text) && !/[a-z][.:]$/u.test(text));

function splitBlocks(text: string): Line[][] {
  const blocks: Line[][] = [[]];
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '') blocks.push([]);
    else if (UNDERLINE.test(line)) blocks.push([]);
    else blocks.at(-1)?.push({ text: line.trimEnd(), number: index + 1 });
  }
  return blocks.filter((block) => block.length > 0);
}

/** A command may directly follow the sentence that introduces it. */
function splitAtCommands(block: Line[]): Line[][] {
  const first = block.findIndex((line) => isCommand(line) || isComment(line));
  if (first <= 0 || !block.slice(first).some(isCommand)) return [block];
  const end = block.findIndex((line, index) => index > first && /^\s*\d{1,2}[.)] /u.test(line.text));
  const rest = end < 0 ? [] : splitAtCommands(block.slice(end));
  return [block.slice(0, first), block.slice(first, end < 0 ? undefined : end), ...rest];
}

function isCode(block: readonly Line[]): boolean {
  const first = block.find((line) => !isComment(line));
  return first === undefined || isCommand(first);
}

function readHeading([line, second]: readonly Line[]): Piece | undefined {
  if (line === undefined || second !== undefined || line.text.length > LONGEST_HEADING) return undefined;
  const { text } = line;
  const isNumbered = /^\d{1,2}[.)] /u.test(text);
  const isSentence = /[.:;,!?]$|\w ?: \S*[a-z_]|^\s|^[•◦▪·*–-]/u.test(
    text.replace(/^(?:runbook|scenario|step)[^:]*: */iu, ''),
  );
  if (isSentence || CALLOUT.test(text) || !/^[\p{Lu}\d]/u.test(text)) return undefined;
  return { kind: 'heading', text, line: line.number, depth: isNumbered ? 3 : 2 };
}

/** Returns one piece for each item of a list, or one for the whole paragraph. */
function readText(block: readonly Line[]): Piece[] {
  const groups: Line[][] = [];
  for (const line of block) {
    if (groups.length === 0 || MARKER.test(line.text)) groups.push([]);
    groups.at(-1)?.push(line);
  }
  return groups.map((lines): Piece => {
    const marker = MARKER.exec(lines[0]?.text ?? '');
    const texts = lines.map(({ text }, index) => (index === 0 ? text.slice(marker?.[0].length) : text).trim());
    const isListed = (marker?.groups?.['number'] ?? marker?.groups?.['box']) !== undefined;
    const isTable = lines.length > 2 && !/[.!:]$/u.test(texts.at(-1) ?? '');
    return {
      kind: isListed || (!isTable && isInstruction(texts.join(' '))) ? 'instruction' : 'prose',
      text: texts.map(escapeMarkdown).join('\\\n'),
      line: lines[0]?.number ?? null,
      isItem: marker !== null,
    };
  });
}

export function readPlainText(text: string): Source {
  const pieces: Piece[] = [];
  for (const block of splitBlocks(text).flatMap(splitAtCommands)) {
    const line = block[0]?.number ?? 1;
    const code = block.map((one) => one.text).join('\n');
    const last = pieces.at(-1);
    if (!isCode(block)) pieces.push(...[readHeading(block) ?? readText(block)].flat());
    else if (last?.kind !== 'commands')
      pieces.push({ kind: 'commands', text: code, line, language: 'sh', runsIn: 'terminal' });
    else last.text += `${'\n'.repeat(line - (last.line ?? 0) - last.text.split('\n').length + 1)}${code}`;
  }
  const headings = pieces.filter(({ kind }) => kind === 'heading').slice(0, 3);
  const title = headings.find((one) => /recovery|restor|plan|book\b/iu.test(one.text)) ?? headings[0];
  return { format: 'text', title: title?.text ?? null, pieces, notes: [] };
}
