/** Reads a Markdown page or Runme notebook. HTML and wiki pages are converted to Markdown and then read here too. */
import type { Code, List, Nodes, Root, RootContent } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { frontmatterFromMarkdown } from 'mdast-util-frontmatter';
import { gfmFromMarkdown, gfmToMarkdown } from 'mdast-util-gfm';
import { toMarkdown } from 'mdast-util-to-markdown';
import { toString } from 'mdast-util-to-string';
import { frontmatter } from 'micromark-extension-frontmatter';
import { gfm } from 'micromark-extension-gfm';
import { findDeepMarkdown } from '../../../../contract/nesting.ts';
import { normalizeSpaces } from '../../../base/files/plain-characters.ts';
import { formatFence, shorten } from '../runbook-text.ts';
import { type CommandPiece, type Source, tooDeepToImport } from '../source.ts';
import { isInstruction, looksLikeCommands, OTHER_LANGUAGES, SHELL_LANGUAGES } from './recognise-words.ts';

const RUNME = 'Runme notebook';
/** Languages that editors assign by default when the author does not choose one. */
const UNNAMED_LANGUAGE = /^(?:|text|txt|plain|plaintext|none|java|javascript)$/u;

const lineOf = (node: Nodes): number | null => node.position?.start.line ?? null;
const descendants = (node: Nodes): Nodes[] => [node, ...('children' in node ? node.children.flatMap(descendants) : [])];

/** Reads an attribute from cell metadata (`{"name":"x"}` or `{ name=x }`) or from front matter (`name: x`). */
function attribute(text: string, name: string): string | undefined {
  const found = new RegExp(String.raw`(?:^|[{,\s])"?${name}"? *[:=] *(?:"([^"]*)"|'([^']*)'|([^\s,}]+))`, 'u').exec(
    text,
  );
  return found?.[1] ?? found?.[2] ?? found?.[3];
}

function readCell(meta: string, front: string): Partial<CommandPiece> {
  const flag = ['background', 'excludeFromRunAll', 'ignore'].find((name) => attribute(meta, name) === 'true');
  const interpreter = attribute(meta, 'interpreter') ?? attribute(front, 'shell') ?? 'sh';
  const special = flag ?? (SHELL_LANGUAGES.has(interpreter.split('/').at(-1) ?? '') ? undefined : interpreter);
  const base = attribute(front, 'cwd');
  const own = attribute(meta, 'cwd');
  return {
    runsIn: 'cell',
    title: attribute(meta, 'name'),
    cwd: base === undefined || own === undefined || own.startsWith('/') ? (own ?? base) : `${base}/${own}`,
    byHand: special === undefined ? undefined : `The notebook marks this cell with "${special}".`,
  };
}

/** Code that stands alone needs no known program: a lowercase word with an argument is enough. */
const readsAsCommand = (code: string): boolean => looksLikeCommands(code) || /^[a-z][\w.-]* [a-z][^=]*$/u.test(code);

class PageReader {
  readonly source: Source;
  #front = '';

  constructor(format: string) {
    this.source = { format, title: null, pieces: [], notes: [] };
  }

  read(node: RootContent, isStep = false): void {
    const { source } = this;
    if (node.type === 'yaml') {
      this.#front = node.value;
      source.title = /^title: *["']?(.+?)["']?$/mu.exec(node.value)?.[1] ?? null;
      this.#quote(node);
    } else if (node.type === 'heading') {
      const text = toString(node)
        .replace(/\s*\{#[\w-]+\}$/u, '')
        .trim();
      if (node.depth === 1) source.title ??= text;
      if (text !== '') source.pieces.push({ kind: 'heading', text, depth: node.depth, line: lineOf(node) });
    } else if (node.type === 'code') this.#readCode(node);
    else if (node.type === 'list') this.#readList(node);
    else if (node.type === 'html')
      this.#quote(node, /<(?:pre|code|table|img)\b/u.test(node.value) ? 'HTML' : undefined);
    else if (
      (node.type === 'blockquote' || node.type === 'footnoteDefinition') &&
      descendants(node).some(({ type }) => type === 'code')
    )
      for (const child of node.children) this.read(child);
    else if (node.type !== 'thematicBreak') this.#readText(node, isStep);
  }

  #readText(node: RootContent, isStep: boolean): void {
    const plain = toString(node);
    const line = lineOf(node);
    const isCode = node.type === 'paragraph' && node.children.length === 1 && node.children[0]?.type === 'inlineCode';
    if (isCode && readsAsCommand(plain)) {
      this.source.pieces.push({ kind: 'commands', text: plain, line, language: 'sh', runsIn: 'terminal' });
      return;
    }
    const hasCommand = descendants(node).some(
      (one) => one.type === 'inlineCode' && one.value.includes(' ') && looksLikeCommands(one.value),
    );
    const isTask =
      isStep || hasCommand || (node.type === 'paragraph' && (isInstruction(plain) || looksLikeCommands(plain)));
    const text = toMarkdown(node, { bullet: '-', extensions: [gfmToMarkdown({ tablePipeAlign: false })] }).trim();
    if (text !== '') this.source.pieces.push({ kind: isTask ? 'instruction' : 'prose', text, line });
  }

  #readList(list: List): void {
    const paragraphs = descendants(list).filter((one) => one.type === 'paragraph');
    const hasCode = descendants(list).some(({ type }) => type === 'code');
    const isContents = paragraphs.every(({ children }) =>
      children.every((one) => one.type === 'link' && one.url.startsWith('#')),
    );
    const areSteps = list.ordered === true || list.children.some(({ checked }) => typeof checked === 'boolean');
    if (isContents && !hasCode) return this.#readText(list, false);
    for (const item of list.children) {
      const first = this.source.pieces.length;
      for (const [index, child] of item.children.entries()) this.read(child, areSteps && index === 0);
      const [piece, ...nested] = this.source.pieces.slice(first);
      if (piece !== undefined) piece.isItem = true;
      if (piece !== undefined) for (const one of nested) one.under = piece.text;
    }
  }

  #readCode(node: Code): void {
    const text = normalizeSpaces(node.value);
    const named = /[\w-]+/u.exec(node.lang ?? '')?.[0].toLowerCase() ?? '';
    const isShell = SHELL_LANGUAGES.has(named) || (UNNAMED_LANGUAGE.test(named) && looksLikeCommands(text));
    const before = this.source.pieces.at(-1)?.text ?? '';
    const isOutput = !looksLikeCommands(text) && /\b(?:output|should see|looks? like|prints)\b[^.]*$/iu.test(before);
    if (text.trim() === '') return;
    const { start, end } = node.position ?? {};
    const line =
      start === undefined || end === undefined
        ? null
        : start.line + (end.line - start.line >= text.split('\n').length ? 1 : 0);
    const piece: CommandPiece = { kind: 'commands', text, line, language: 'sh', runsIn: 'terminal' };
    if (this.source.format === RUNME) Object.assign(piece, readCell(node.meta ?? '', this.#front));
    if (isOutput || !(isShell || OTHER_LANGUAGES.has(named) || UNNAMED_LANGUAGE.test(named))) piece.isOutput = true;
    else if (!isShell) {
      piece.language = named || 'text';
      piece.byHand = OTHER_LANGUAGES.has(named)
        ? `This is ${named}, not a shell command.`
        : 'It is unclear whether this block is a command.';
    }
    this.source.pieces.push(piece);
  }

  /** Always uses the `text` language, so an imported block can never be parsed as a runbook block. */
  #quote(node: RootContent & { value: string }, listedAs?: string): void {
    const line = lineOf(node);
    this.source.pieces.push({ kind: 'prose', text: formatFence('text', node.value), line });
    if (listedAs !== undefined)
      this.source.notes.push({ kind: 'left-out', line, message: `${listedAs} was imported as text, not as a step.` });
  }
}

export function readPage(root: Root, format: string): Source {
  const reader = new PageReader(format);
  for (const node of descendants(root)) {
    if (node.type !== 'image' && node.type !== 'imageReference') continue;
    const name = shorten(`${node.alt ?? ''} ${'url' in node && !node.url.startsWith('data:') ? node.url : ''}`, 200);
    reader.source.notes.push({
      kind: 'left-out',
      line: lineOf(node),
      message: `An image was not imported: ${name || 'unnamed'}.`,
    });
    Object.assign(node, { type: 'text', value: `(Image: ${name})` });
  }
  for (const node of root.children) reader.read(node);
  return reader.source;
}

export function readMarkdown(text: string, format = 'Markdown page'): Source {
  const deep = findDeepMarkdown(text);
  if (deep !== null) throw tooDeepToImport(deep.message);
  const root = fromMarkdown(text.replace(/^(#{1,6}|\d+\.|[-*])[\u00a0\u202f]/gmu, '$1 '), {
    extensions: [frontmatter(['yaml']), gfm(), { disable: { null: ['emailAutolink'] } }],
    // Disable the autolink transform, which would split a password embedded in a URL.
    mdastExtensions: [frontmatterFromMarkdown(['yaml']), gfmFromMarkdown().map((one) => ({ ...one, transforms: [] }))],
  });
  return readPage(
    root,
    /^runme:|^ *```\w+ +\{.*\b(?:id|name|cwd|interactive|background|excludeFromRunAll|interpreter)"? *[:=]/mu.test(text)
      ? RUNME
      : format,
  );
}
