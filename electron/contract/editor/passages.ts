/** Cuts Markdown into the passages of a draft, and puts them together again. */
import type { Nodes, RootContent } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { gfmFromMarkdown } from 'mdast-util-gfm';
import { toString } from 'mdast-util-to-string';
import { gfm } from 'micromark-extension-gfm';
import { findDeepMarkdown } from '../nesting.ts';
import type { Passage } from './draft.ts';

const LIST_MARKER = /^(?:[-*+]|\d{1,9}[.)])[ \t]+(?:\[[ xX]\][ \t]+)?/u;
const FENCE = /^(?:`{3,}|~{3,})/u;

/** Text that is nested too deeply to parse has no blocks. */
function parseBlocks(markdown: string): RootContent[] {
  if (findDeepMarkdown(markdown) !== null) return [];
  return fromMarkdown(markdown, { extensions: [gfm()], mdastExtensions: [gfmFromMarkdown()] }).children;
}

export const toPassage = (text: string, line: number | null = null): Passage => ({ text, line });

export const isCode = ({ text }: Passage): boolean => FENCE.test(text);
export const isListItem = ({ text, head }: Passage): boolean => head === undefined && LIST_MARKER.test(text);

/** Returns one passage for each paragraph, outermost list item, table row and other block. */
export function cutIntoPassages(markdown: string): Passage[] {
  const blocks = parseBlocks(markdown);
  if (blocks.length === 0) return markdown.trim() === '' ? [] : [toPassage(markdown.trim())];
  const lines = markdown.split('\n');
  const sourceOf = ({ position }: Nodes): string =>
    lines
      .slice((position?.start.line ?? 1) - 1, position?.end.line)
      .join('\n')
      .trimEnd();
  return blocks.flatMap((block): Passage[] => {
    if (block.type === 'list') return block.children.map((item) => toPassage(sourceOf(item)));
    if (block.type !== 'table' || block.children.length < 2) return [toPassage(sourceOf(block))];
    const head = sourceOf(block).split('\n').slice(0, 2).join('\n');
    return block.children.slice(1).map((row) => ({ ...toPassage(sourceOf(row)), head }));
  });
}

/** Neighbouring rows of one table share its head, and neighbouring items form one list. */
export function joinPassages(passages: readonly Passage[]): string {
  const parts = passages.map((passage, index) => {
    const { text, head } = passage;
    const earlier = passages[index - 1];
    if (head !== undefined) return earlier?.head === head ? `\n${text}` : `\n\n${head}\n${text}`;
    return earlier !== undefined && isListItem(earlier) && isListItem(passage) ? `\n${text}` : `\n\n${text}`;
  });
  return parts.join('').replace(/^\n+/u, '');
}

/** Returns the cells of a row as plain text, each with the name of its column. */
export function cellsOf({ text, head }: Passage): { column: string; text: string }[] {
  const [table] = head === undefined ? [] : parseBlocks(`${head}\n${text}`);
  if (table?.type !== 'table') return [];
  const [names, row] = table.children.map(({ children }) => children.map((cell) => toString(cell).trim()));
  return (row ?? []).map((cell, index) => ({ column: names?.[index] ?? '', text: cell }));
}

/** Returns the content of a code block, or else the text without its markup. */
export function plainTextOf(passage: Passage): string {
  if (passage.head !== undefined)
    return cellsOf(passage)
      .map((cell) => cell.text)
      .join(' ');
  // The parser drops a hard line break, which would join two words.
  const text = isCode(passage) ? passage.text : passage.text.replace(/(?:\\| {2})\n/gu, '\n');
  const linesOf = (node: Nodes): string[] =>
    node.type === 'list' || node.type === 'listItem' || node.type === 'blockquote'
      ? node.children.flatMap(linesOf)
      : [toString(node)];
  return parseBlocks(text).flatMap(linesOf).join('\n');
}

/** Returns the commands that a sentence has in backticks. A single word is a name. */
export function inlineCommandsOf({ text }: Passage): string[] {
  const spans = [...text.matchAll(/(?<![\\`])`([^`\n]+)`(?!`)/gu)].map(([, code = '']) => code.trim());
  return spans.filter((code) => code.includes(' '));
}

export function withoutListMarker(passage: Passage): Passage {
  const [marker = ''] = isListItem(passage) ? (LIST_MARKER.exec(passage.text) ?? []) : [];
  if (marker === '') return passage;
  const indent = new RegExp(`^ {1,${marker.replace(/\[.*/u, '').length}}`, 'gmu');
  return { ...passage, text: passage.text.slice(marker.length).replace(indent, '') };
}

/** Returns the blocks of a passage, or its sentences if it is one paragraph. */
export function partsOf(passage: Passage): Passage[] {
  if (passage.head !== undefined || isCode(passage)) return [passage];
  const { text, line } = withoutListMarker(passage);
  const blocks = cutIntoPassages(text);
  if (blocks.length > 1) return blocks.map((block) => ({ ...block, line }));
  // A full stop inside backticks ends no sentence.
  const sentences = text.split(/(?<=[\p{Ll}\d)*_`"”][.!?])\s+(?=\p{Lu})(?=(?:[^`]*`[^`]*`)*[^`]*$)/u);
  return sentences.map((sentence) => toPassage(sentence, line));
}
