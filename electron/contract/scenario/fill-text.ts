/**
 * Substitutes facts into scenario text. A sentence with an unknown fact is dropped entirely, unless the placeholder has
 * fallback text.
 */
import { FactName, type Facts } from './facts.ts';

export interface TextPiece {
  text: string;
  isFact: boolean;
}

export interface Placeholder {
  written: string;
  name: string;
  /** The fallback text after the `|`. */
  otherwise: string | undefined;
}

export const PLACEHOLDER = /\{\{[^{}]*\}\}/gu;

function readPlaceholder(written: string): Placeholder {
  const [name = '', ...rest] = written.slice(2, -2).split('|');
  const otherwise = rest.join('|').trim();
  return { written, name: name.trim(), otherwise: otherwise === '' ? undefined : otherwise };
}

export function listPlaceholders(text: string): Placeholder[] {
  return [...text.matchAll(PLACEHOLDER)].map(([written]) => readPlaceholder(written));
}

const QUOTATION = /“[^“”]*”|"[^"]*"/gu;
const SENTENCE_END = /[.!?][)”’"]* +(?=[\p{Lu}\d])/gu;
const ABBREVIATION = /(?:^|[\s(.])(?:\p{L}|\d{1,2}|Art|Dr|Mr|Mrs|Ms|No|Prof|St|ca|vs)\. +$/u;

/**
 * Errs on the side of not splitting, so that half a sentence is never left over. Placeholders and quotations are never
 * split.
 */
function splitSentences(line: string): string[] {
  const masked = line
    .replace(PLACEHOLDER, (written) => 'X'.repeat(written.length))
    .replace(QUOTATION, (quoted) => quoted.slice(-2).padStart(quoted.length, 'X'));
  const sentences: string[] = [];
  let from = 0;
  for (const { 0: ending, index } of masked.matchAll(SENTENCE_END)) {
    const to = index + ending.length;
    if (ABBREVIATION.test(masked.slice(from, to))) continue;
    sentences.push(line.slice(from, to));
    from = to;
  }
  return [...sentences, line.slice(from)];
}

/** Substitutes in a single pass, so braces in a fact stay literal. */
function fillSentence(sentence: string, facts: Facts): TextPiece[] {
  const pieces: TextPiece[] = [];
  for (const [index, part] of sentence.split(/(\{\{[^{}]*\}\})/u).entries()) {
    if (index % 2 === 0) {
      pieces.push({ text: part, isFact: false });
      continue;
    }
    const { name, otherwise } = readPlaceholder(part);
    const known = FactName.safeParse(name).data;
    const fact = known === undefined ? undefined : facts[known];
    const text = fact ?? otherwise;
    if (text === undefined) return [];
    pieces.push({ text, isFact: fact !== undefined });
  }
  return pieces.filter(({ text }) => text !== '');
}

function joinFilled(parts: readonly TextPiece[][], between: string): TextPiece[] {
  return parts
    .filter((part) => part.length > 0)
    .flatMap((part, index) => (index === 0 ? part : [{ text: between, isFact: false }, ...part]));
}

export function fillPieces(text: string, facts: Facts): TextPiece[] {
  const fillLine = (line: string): TextPiece[] =>
    joinFilled(
      splitSentences(line).map((sentence) => fillSentence(sentence.trimEnd(), facts)),
      ' ',
    );
  return joinFilled(
    text.split('\n\n').map((paragraph) => joinFilled(paragraph.split('\n').map(fillLine), '\n')),
    '\n\n',
  );
}

export function fillText(text: string, facts: Facts): string {
  return fillPieces(text, facts)
    .map((piece) => piece.text)
    .join('');
}
