/** Reads a Markdown page or Runme notebook. HTML and wiki pages are converted to Markdown and then read here too. */
import type { Code, List, Nodes, Paragraph, Root, RootContent, Table } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { frontmatterFromMarkdown } from 'mdast-util-frontmatter';
import { gfmFromMarkdown, gfmToMarkdown } from 'mdast-util-gfm';
import { toMarkdown } from 'mdast-util-to-markdown';
import { toString } from 'mdast-util-to-string';
import { frontmatter } from 'micromark-extension-frontmatter';
import { gfm } from 'micromark-extension-gfm';
import { findDeepMarkdown } from '../../../../../contract/nesting.ts';
import { normalizeSpaces } from '../../../../base/files/plain-characters.ts';
import { formatFence } from '../../runbook-text.ts';
import { type CodePiece, type Piece, type Source, type TextPiece, tooDeepToImport } from '../source.ts';
import { looksLikeCommands, OTHER_LANGUAGES, readsAsCommand, SHELL_LANGUAGES } from './recognise-code.ts';
import { shorten } from '../../../../../contract/wording.ts';

export const HTML = 'HTML page';
const RUNME = 'Runme notebook';
/** Languages that editors assign by default when the author does not choose one. */
const UNNAMED_LANGUAGE = /^(?:|text|txt|plain|plaintext|none|java|javascript)$/u;

const SQL = /^\s*(?:--.*\s+)*(?:SELECT|ALTER|CREATE|DROP|UPDATE|DELETE|INSERT|GRANT|RESTORE) /u;
/** A number or a box that the author has typed, instead of using a list. */
const TYPED_MARKER = /^(?:step \d+\b|\d{1,2}[.)]\s|[☐□])/iu;
/** A word processor has no checklists, so authors type the box. */
const TYPED_BOX = /^[☐□☑☒]\s*/u;
const LONGEST_HEADING = 80;

const lineOf = (node: Nodes): number | null => node.position?.start.line ?? null;
const descendants = (node: Nodes): Nodes[] => [node, ...('children' in node ? node.children.flatMap(descendants) : [])];

/** Reads an attribute from cell metadata (`{"name":"x"}` or `{ name=x }`) or from front matter (`name: x`). */
function attribute(text: string, name: string): string | undefined {
  const found = new RegExp(String.raw`(?:^|[{,\s])"?${name}"? *[:=] *(?:"([^"]*)"|'([^']*)'|([^\s,}]+))`, 'u').exec(
    text,
  );
  return found?.[1] ?? found?.[2] ?? found?.[3];
}

function readCell(meta: string, front: string): Partial<CodePiece> {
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

/** Returns the line after the fence, if it has one. */
function firstLineOf({ position, value }: Code): number | null {
  if (position === undefined) return null;
  const hasFence = position.end.line - position.start.line >= value.split('\n').length;
  return position.start.line + (hasFence ? 1 : 0);
}

const formatNode = (node: Nodes): string =>
  toMarkdown(node, { bullet: '-', extensions: [gfmToMarkdown({ tablePipeAlign: false })] }).trim();

const toText = (text: string, node: Nodes): TextPiece[] =>
  text === '' ? [] : [{ kind: 'text', text, line: lineOf(node) }];

/** Word and HTML tables often have no marked head, or a caption in their first row. */
function readTable(table: Table): TextPiece[] {
  const rows = table.children.filter((row) => toString(row).trim() !== '');
  const filled = rows[0]?.children.filter((cell) => toString(cell).trim() !== '') ?? [];
  const hasCaption = filled.length === 1 && rows.length > 2 && (rows[1]?.children.length ?? 0) > 2;
  const [caption] = hasCaption ? rows.splice(0, 1) : [];
  const lead = caption?.children.flatMap(({ children }) =>
    toText(formatNode({ type: 'paragraph', children }), caption),
  );
  const text = rows.length === 0 ? '' : formatNode({ ...table, children: rows });
  const lines = text.split('\n');
  if (rows.length < 2 || lines.length !== rows.length + 1) return toText(formatNode(table), table);
  const head = lines.slice(0, 2).join('\n');
  const body = rows.slice(1).flatMap((row, index) => toText(lines[index + 2] ?? '', row));
  return [...(lead ?? []), ...body.map((row) => ({ ...row, head }))];
}

const firstWordOf = (code: string): string => code.trim().split(/\s/u, 1)[0] ?? '';

class PageReader {
  readonly source: Source;
  #front = '';
  /** The plain text of the last paragraph. */
  #before = '';

  /** The programs of the page's shell code. Another block that starts with one of them is shell code too. */
  readonly #programs: ReadonlySet<string>;

  constructor(format: string, root: Root) {
    const blocks = descendants(root).filter((node) => node.type === 'code');
    const commands = blocks.filter(({ lang, value }) => SHELL_LANGUAGES.has(lang ?? '') || looksLikeCommands(value));
    this.#programs = new Set(commands.map(({ value }) => firstWordOf(value)));
    this.source = { format, title: null, pieces: [], notes: [] };
  }

  read(node: RootContent, isNested = false): Piece[] {
    if (node.type === 'yaml') {
      this.#front = node.value;
      this.source.title = /^title: *["']?(.+?)["']?$/mu.exec(node.value)?.[1] ?? null;
    }
    if (node.type === 'yaml' || node.type === 'html') return toText(formatFence('text', node.value), node);
    if (node.type === 'heading') return this.#readHeading(node, node.depth);
    if (node.type === 'code') return this.#readCode(node);
    if (node.type === 'list') return this.#readList(node);
    if (node.type === 'table') return readTable(node);
    if (node.type === 'paragraph') return this.#readParagraph(node, isNested);
    const isQuote = node.type === 'blockquote' || node.type === 'footnoteDefinition';
    if (isQuote && descendants(node).some(({ type }) => type === 'code'))
      return node.children.flatMap((child) => this.read(child, true));
    return node.type === 'thematicBreak' ? [] : toText(formatNode(node), node);
  }

  #readHeading(node: Nodes, depth: number): Piece[] {
    const text = toString(node).replace(/\s*\{#[\w-]+\}$/u, '');
    this.#before = '';
    return text.trim() === '' ? [] : [{ kind: 'heading', text: shorten(text, 1000), depth, line: lineOf(node) }];
  }

  #readParagraph(node: Paragraph, isNested: boolean): Piece[] {
    const plain = toString(node).trim();
    // A bookmark or a typed rule has no text.
    if (/^[-_—–=\s]*$/u.test(plain)) return [];
    const only = node.children.length === 1 ? node.children[0]?.type : undefined;
    if (only === 'inlineCode' && readsAsCommand(plain))
      return [{ kind: 'code', text: plain, line: lineOf(node), language: 'sh', runsIn: 'terminal' }];
    this.#before = plain;
    const pieces = toText(formatNode(node).replace(TYPED_BOX, ''), node);
    if (isNested) return pieces;
    const isMarked = TYPED_MARKER.test(plain);
    if (only === 'strong' && plain.length <= LONGEST_HEADING) {
      if (isMarked) return this.#readHeading(node, 8);
      // In a word processor, many authors make a heading by making a line bold.
      if (this.source.format === HTML && !/[.:!]/u.test(plain)) return this.#readHeading(node, 7);
    }
    return isMarked ? [{ kind: 'list', items: [{ marker: '- [ ]', pieces }] }] : pieces;
  }

  #readList({ children, ordered, start }: List): Piece[] {
    const items = children.map((item, index) => {
      const bullet = ordered === true ? `${(start ?? 1) + index}.` : '-';
      const hasBox = typeof item.checked === 'boolean' || TYPED_BOX.test(toString(item));
      const marker = hasBox ? `${bullet} [${item.checked === true ? 'x' : ' '}]` : bullet;
      return { marker, pieces: item.children.flatMap((child) => this.read(child, true)) };
    });
    return [{ kind: 'list', items: items.filter(({ pieces }) => pieces.length > 0) }];
  }

  /** A fence never keeps the words after its language, so an imported block cannot become a block of the runbook. */
  #readCode(node: Code): Piece[] {
    const text = normalizeSpaces(node.value);
    if (text.trim() === '') return [];
    const named = /[\w-]+/u.exec(node.lang ?? '')?.[0].toLowerCase() ?? '';
    const isUnnamed = UNNAMED_LANGUAGE.test(named);
    const language = isUnnamed && SQL.test(text) ? 'sql' : named;
    const isShell = SHELL_LANGUAGES.has(named) || (isUnnamed && looksLikeCommands(text));
    const isOther = OTHER_LANGUAGES.has(language);
    const isOutput =
      !looksLikeCommands(text) && /\b(?:output|should see|looks? like|prints)\b[^.]*$/iu.test(this.#before);
    this.#before = '';
    if (isOutput || !(isShell || isOther || (isUnnamed && readsAsCommand(text))))
      return toText(formatFence(isShell || isUnnamed ? 'text' : named, text), node);
    const line = firstLineOf(node);
    const piece: CodePiece = { kind: 'code', text, line, language: 'sh', runsIn: 'terminal' };
    if (this.source.format === RUNME) Object.assign(piece, readCell(node.meta ?? '', this.#front));
    if (isShell || (!isOther && this.#programs.has(firstWordOf(text)))) return [piece];
    const byHand = isOther ? `This is ${language}, not a shell command.` : 'It is unclear whether this is a command.';
    return [{ ...piece, language: language || 'text', byHand }];
  }
}

export function readPage(root: Root, format: string): Source {
  const reader = new PageReader(format, root);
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
  const pieces = root.children.flatMap((node) => reader.read(node));
  return { ...reader.source, pieces };
}

export function readMarkdown(text: string, format = 'Markdown page'): Source {
  const deep = findDeepMarkdown(text);
  if (deep !== null) throw tooDeepToImport(deep.message);
  const root = fromMarkdown(text, {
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
