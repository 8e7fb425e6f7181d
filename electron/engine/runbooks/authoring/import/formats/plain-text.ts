/** Reads text without markup, such as a page that was copied from a browser. Only its layout shows what a line is. */
import { escapeMarkdown } from '../../runbook-text.ts';
import type { ListItem, Piece, Source } from '../source.ts';
import { PROMPT, startsWithProgram } from './recognise-code.ts';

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

const isIndented = ([line]: readonly Line[]): boolean => /^\s/u.test(line?.text ?? '');

/** A numbered line is only a heading if it has a section: a paragraph, or a list that does not continue its numbers. */
function hasSection(number: string, next: readonly Line[] | undefined): boolean {
  if (next === undefined || isCode(next)) return false;
  const following = MARKER.exec(next[0]?.text ?? '')?.groups?.['number'];
  if (following === undefined) return !isIndented(next);
  return Number.parseInt(following) !== Number.parseInt(number) + 1;
}

function readHeading([line, second]: readonly Line[], next: readonly Line[] | undefined): Piece | undefined {
  if (line === undefined || second !== undefined || line.text.length > LONGEST_HEADING) return undefined;
  const { text } = line;
  const number = MARKER.exec(text)?.groups?.['number'];
  const isSentence = /[.:;,!?]$|\w ?: \S*[a-z_]|^\s|^[•◦▪·*–-]/u.test(
    text.replace(/^(?:runbook|scenario|step)[^:]*: */iu, ''),
  );
  if (isSentence || CALLOUT.test(text) || !/^[\p{Lu}\d]/u.test(text)) return undefined;
  if (number !== undefined && !hasSection(number, next)) return undefined;
  return { kind: 'heading', text, line: line.number, depth: /^(?:\d|step \d)/iu.test(text) ? 3 : 2 };
}

/** Adds one item for each marked line, and one paragraph for the lines before them. */
function addText(pieces: Piece[], block: readonly Line[]): void {
  const groups: Line[][] = [];
  for (const line of block) {
    if (groups.length === 0 || MARKER.test(line.text) || /^step \d/iu.test(line.text)) groups.push([]);
    groups.at(-1)?.push(line);
  }
  for (const lines of groups) {
    const found = MARKER.exec(lines[0]?.text ?? '');
    const texts = lines.map(({ text }, index) => (index === 0 ? text.slice(found?.[0].length) : text).trim());
    const piece: Piece = { kind: 'text', text: texts.map(escapeMarkdown).join('\\\n'), line: lines[0]?.number ?? null };
    const { number, box } = found?.groups ?? {};
    const isStep = box !== undefined || /^step \d/iu.test(piece.text);
    const marker = number ?? (isStep ? '- [ ]' : '-');
    const item = lastItemOf(pieces);
    // What is indented below a numbered item belongs to it.
    const isBelow = item !== undefined && item.marker !== '-' && marker === '-' && isIndented(lines);
    const into = isBelow ? item.pieces : pieces;
    if (found === null && !isStep) into.push(piece);
    else addItem(into, { marker, pieces: [piece] });
  }
}

function lastItemOf(pieces: readonly Piece[]): ListItem | undefined {
  const last = pieces.at(-1);
  return last?.kind === 'list' ? last.items.at(-1) : undefined;
}

function addItem(pieces: Piece[], item: ListItem): void {
  const last = pieces.at(-1);
  const isAlike = (lastItemOf(pieces)?.marker === '-') === (item.marker === '-');
  if (last?.kind === 'list' && isAlike) last.items.push(item);
  else pieces.push({ kind: 'list', items: [item] });
}

function addCode(pieces: Piece[], block: readonly Line[]): void {
  const line = block[0]?.number ?? 1;
  const indent = new RegExp(`^\\s{0,${block[0]?.text.search(/\S/u) ?? 0}}`, 'u');
  const code = block.map(({ text }) => text.replace(indent, '')).join('\n');
  const last = pieces.at(-1);
  if (last?.kind !== 'code') pieces.push({ kind: 'code', text: code, line, language: 'sh', runsIn: 'terminal' });
  else last.text += `${'\n'.repeat(line - (last.line ?? 0) - last.text.split('\n').length + 1)}${code}`;
}

export function readPlainText(text: string): Source {
  const pieces: Piece[] = [];
  const blocks = splitBlocks(text).flatMap(splitAtCommands);
  for (const [index, block] of blocks.entries()) {
    const heading = readHeading(block, blocks[index + 1]);
    if (isCode(block)) addCode(pieces, block);
    else if (heading === undefined) addText(pieces, block);
    else pieces.push(heading);
  }
  return { format: 'text', title: null, pieces, notes: [] };
}
