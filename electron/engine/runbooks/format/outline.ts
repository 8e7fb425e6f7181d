/**
 * Parses the block structure of a runbook: front matter, headings and fences, with their positions. Inline markup is
 * left to the renderer.
 */
import type { Code, Heading, Nodes, Root } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { frontmatterFromMarkdown } from 'mdast-util-frontmatter';
import { toString } from 'mdast-util-to-string';
import { frontmatter } from 'micromark-extension-frontmatter';
import { normalizeSpaces } from '../../base/files/plain-characters.ts';
import { guessBlockType, normalizeFence } from './block-fence.ts';
import { nullIfTooDeep } from '../../base/files/nesting.ts';

/** A top-level fenced code block. Line numbers are one-based. */
export interface Fence {
  /** The normalised info string, such as `yaml step`. */
  info: string;
  text: string;
  /** Line numbers of the opening fence and the first content line. */
  line: number;
  contentLine: number;
  endLine: number;
  /** Number of columns of indentation removed from each content line. */
  indent: number;
  closed: boolean;
}

/** A heading of level 1 to 3 and all fences up to the next one. */
export interface Section {
  /** Level 0 is the content before the first heading. */
  level: 0 | 1 | 2 | 3;
  title: string;
  line: number;
  /** The first line after the heading and the last line before the next heading. */
  bodyLine: number;
  endLine: number;
  fences: Fence[];
}

export interface Outline {
  lines: string[];
  frontMatter: { text: string; contentLine: number } | null;
  sections: Section[];
  /** Fences inside lists and block quotes, where steps are not allowed. */
  nested: { info: string; line: number; column: number }[];
  /**
   * Lines that were meant to open a block but do not. `inside` is the first line of the unclosed block that contains
   * them.
   */
  lost: { word: string; line: number; column: number; inside: number | null }[];
}

/** Inline constructs are disabled, because only block structure is needed and inline parsing is slow. */
const INLINE = [
  'attention',
  'autolink',
  'characterEscape',
  'characterReference',
  'codeText',
  'hardBreakEscape',
  'htmlText',
  'labelEnd',
  'labelStartImage',
  'labelStartLink',
];

export function parseOutline(text: string): Outline {
  const root = fromMarkdown(withoutContent(text), {
    extensions: [frontmatter(['yaml']), { disable: { null: INLINE } }],
    mdastExtensions: [frontmatterFromMarkdown(['yaml'])],
  });
  const lines = text.split('\n');
  const sections = sectionsOf(root, lines);
  const nested = nestedFences(root);
  return {
    lines,
    frontMatter: frontMatterOf(root),
    sections,
    nested,
    lost: lostFences(
      root,
      lines,
      sections.flatMap(({ fences }) => fences),
      nested,
    ),
  };
}

/**
 * Scans the raw lines, because Markdown may parse a malformed fence as text, as code or as the end of another fence.
 */
function lostFences(
  root: Root,
  lines: readonly string[],
  fences: readonly Fence[],
  nested: Outline['nested'],
): Outline['lost'] {
  const opened = new Set([...fences, ...nested].map(({ line }) => line));
  const comments = root.children.flatMap((node) =>
    node.type === 'html' && node.position !== undefined ? [node.position] : [],
  );
  return lines.flatMap((text, index) => {
    const line = index + 1;
    const word = opened.has(line) ? null : guessBlockType(text);
    if (word === null || comments.some(({ start, end }) => line >= start.line && line <= end.line)) return [];
    const around = fences.find((fence) => line > fence.line && line <= fence.endLine);
    if (around !== undefined && isExample(around, lines, text)) return [];
    // The fence is valid, but the previous block was not closed.
    const isWhole = /^(?:`{3}|~{3})/u.test(text) && around?.info.startsWith('yaml ') === true;
    return [{ word, line, column: text.search(/\S/u) + 1, inside: isWhole ? around.line : null }];
  });
}

/** The enclosing fence is an example if it has a different language, or a longer or different marker. */
function isExample(around: Fence, lines: readonly string[], shown: string): boolean {
  const marks = (line: string): string => /[`~]+/u.exec(line)?.[0] ?? '';
  const outer = marks(lines[around.line - 1] ?? '');
  const inner = marks(shown);
  return (
    (around.info !== '' && !around.info.startsWith('yaml ')) || outer.length > inner.length || outer[0] !== inner[0]
  );
}

/**
 * Matches HTML blocks that need an explicit end tag and fences that may be inside a list. These require a full parse.
 */
const INTRICATE =
  /^[ \t]*<(?:[!?]|script|pre|style|textarea)|^(?:[ \t]+|[ \t]*(?:>|[-+*]|\d{1,9}[.)]).*)(?:`{3}|~{3})/imu;

/**
 * Blanks the lines inside fences to speed up Markdown parsing, because most of a runbook is YAML. This only applies to
 * unindented fences in simple files, where CommonMark is unambiguous.
 */
function withoutContent(text: string): string {
  if (INTRICATE.test(text)) return text;
  const lines = text.split('\n');
  let marker: string | null = null;
  let front = lines[0] === '---';
  return lines
    .map((line, index) => {
      if (front) {
        front = index === 0 || line !== '---';
        return line;
      }
      if (marker === null) {
        marker = /^(`{3,})[^`]*$|^(~{3,})/u.exec(line)?.[0].match(/^(?:`+|~+)/u)?.[0] ?? null;
        return line;
      }
      const end = /^ {0,3}(`{3,}|~{3,})[ \t]*$/u.exec(line)?.[1];
      if (end === undefined || end[0] !== marker[0] || end.length < marker.length) return '';
      marker = null;
      return line;
    })
    .join('\n');
}

function frontMatterOf(root: Root): Outline['frontMatter'] {
  const first = root.children[0];
  if (first?.type !== 'yaml' || first.position === undefined) return null;
  return { text: first.value, contentLine: first.position.start.line + 1 };
}

function sectionsOf(root: Root, lines: readonly string[]): Section[] {
  const begin: Section = { level: 0, title: '', line: 1, bodyLine: 1, endLine: lines.length, fences: [] };
  const sections = [begin];
  let current = begin;
  for (const node of root.children) {
    if (node.type === 'yaml') current.bodyLine = (node.position?.end.line ?? 0) + 1;
    if (node.type === 'code') current.fences.push(...fenceOf(node, lines));
    if (node.type !== 'heading' || node.depth > 3) continue;
    current.endLine = (node.position?.start.line ?? 1) - 1;
    current = sectionOf(node, lines.length);
    sections.push(current);
  }
  return sections;
}

function sectionOf(node: Heading, lastLine: number): Section {
  const level = node.depth === 1 ? 1 : node.depth === 2 ? 2 : 3;
  return {
    level,
    title: titleOf(node),
    line: node.position?.start.line ?? 1,
    bodyLine: (node.position?.end.line ?? 0) + 1,
    endLine: lastLine,
    fences: [],
  };
}

/** Returns the heading text without markup. */
function titleOf(node: Heading): string {
  const source = normalizeSpaces(toString(node)).trim();
  if (!/[\\`*_[\]<&]/u.test(source)) return source;
  return nullIfTooDeep(() => toString(fromMarkdown(source)).trim()) ?? source;
}

/** Returns an empty array for indented code, which has no fence. */
function fenceOf(node: Code, lines: readonly string[]): Fence[] {
  const { start, end } = node.position ?? { start: { line: 1, column: 1 }, end: { line: 1 } };
  const opening = /^( {0,3})(`{3,}|~{3,})/u.exec(lines[start.line - 1] ?? '');
  if (opening === null) return [];
  const marker = opening[2] ?? '```';
  const indent = opening[1]?.length ?? 0;
  const last = (lines[end.line - 1] ?? '').trim();
  const closed =
    end.line > start.line && last.length >= marker.length && last === (marker[0] ?? '`').repeat(last.length);
  const content = lines
    .slice(start.line, closed ? end.line - 1 : end.line)
    .map((line) => line.slice(/^ {0,3}/u.exec(line.slice(0, indent))?.[0].length ?? 0));
  const fence = normalizeFence({
    info: infoOf(node),
    text: content.join('\n'),
    line: start.line,
    contentLine: start.line + 1,
    endLine: end.line,
    indent,
    closed,
  });
  // An empty block at the end of the file has no content line.
  return [{ ...fence, contentLine: Math.min(fence.contentLine, end.line) }];
}

function infoOf(node: Code): string {
  return [node.lang, node.meta]
    .filter((part) => typeof part === 'string')
    .join(' ')
    .trim();
}

function nestedFences(root: Root): Outline['nested'] {
  const found: Outline['nested'] = [];
  const search = (node: Nodes): void => {
    if (node.type === 'code')
      found.push({
        info: normalizeFence({ info: infoOf(node), text: node.value, contentLine: 0 }).info,
        line: node.position?.start.line ?? 1,
        column: node.position?.start.column ?? 1,
      });
    else if ('children' in node) node.children.forEach(search);
  };
  for (const node of root.children) if (node.type === 'blockquote' || node.type === 'list') search(node);
  return found;
}

/** Returns the trimmed text of lines `from` to `to` (one-based, inclusive), excluding the given fences. */
export function proseBetween(lines: readonly string[], from: number, to: number, without: readonly Fence[]): string {
  const kept: string[] = [];
  for (let line = from; line <= to; line += 1) {
    if (!without.some((fence) => line >= fence.line && line <= fence.endLine)) kept.push(lines[line - 1] ?? '');
  }
  return kept
    .join('\n')
    .replace(/\n{3,}/gu, '\n\n')
    .trim();
}
