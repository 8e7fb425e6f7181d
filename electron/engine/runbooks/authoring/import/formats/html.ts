/** Reads a page exported as HTML. Confluence, Notion and Google Docs each mark up code differently. */
import type { Element, ElementContent, Nodes } from 'hast';
import { fromHtml } from 'hast-util-from-html';
import { toMdast } from 'hast-util-to-mdast';
import { h } from 'hastscript';
import type { ImportNote } from '../../../../../contract/editor/methods.ts';
import { DEPTH_LIMITS } from '../../../../../contract/limits.ts';
import { isRecord } from '../../../../base/files/plain-data.ts';
import { type Source, tooDeepToImport } from '../source.ts';
import { HTML, readPage } from './markdown.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY, nullIfTooDeep } from '../../../../base/files/nesting.ts';

const MONOSPACE = /font-family:[^;}]*(?:mono|courier|consol|menlo|monaco|source code|fira code)/iu;
/** Google Docs wraps code blocks in these characters. */
const CODE_MARKS = /[\uec02\uec03]/gu;
const EMBEDDED = /^(?:iframe|video|audio|object|embed|svg|canvas|math|ac:image|ri:page|ri:attachment)$/u;

function elementsOf(node: Nodes): Element[] {
  return [...(node.type === 'element' ? [node] : []), ...('children' in node ? node.children.flatMap(elementsOf) : [])];
}

function textOf(node: Nodes): string {
  if (node.type === 'text') return node.value;
  const text = 'children' in node ? node.children.map(textOf).join('') : '';
  return node.type === 'element' && /^(?:br|div)$/u.test(node.tagName) ? text.replace(/\n?$/u, '\n') : text;
}

const classesOf = ({ properties: { className } }: Element): string[] =>
  Array.isArray(className) ? className.map(String) : [];

function codeBlock(text: string, language: string, { position }: Element): Element {
  return { ...h('pre', h('code', { className: [`language-${language}`] }, text)), position };
}

function languageOf(block: Element): string {
  const said = elementsOf(block).map((one) =>
    one.properties['ac:name'] === 'language' ? `language-${textOf(one)}` : Object.values(one.properties).join(' '),
  );
  return /(?:brush: *|lang(?:uage)?-)([\w-]+)/u.exec(said.join(' '))?.[1] ?? 'text';
}

/** A cell of a Markdown table is one line. A table with longer code becomes a list, and a mere frame is removed. */
function fitTable(table: Element): void {
  const all = elementsOf(table);
  const rows = all.filter(({ tagName }) => tagName === 'tr');
  const isFrame = rows.length < 2;
  if (isFrame || all.some((one) => one.tagName === 'pre' && textOf(one).trim().includes('\n'))) {
    for (const one of all) if (/^t(?:able|head|body|foot|r|d|h)$/u.test(one.tagName)) one.tagName = 'div';
    if (isFrame) return;
    const hasHead = rows[0] !== undefined && !elementsOf(rows[0]).some(({ tagName }) => tagName === 'pre');
    const head = hasHead ? rows.splice(0, 1).map(({ children }) => h('p', children.map(textOf).join(' '))) : [];
    const items = rows.map(({ children }) =>
      h(
        'li',
        children.filter((cell) => !/^[\d.\s]*$/u.test(textOf(cell))),
      ),
    );
    table.children = [...head, h('ol', items)];
    return;
  }
  for (const one of all.filter(({ tagName }) => /^(?:p|pre|div|br|[uo]l|li|h\d)$/u.test(tagName))) {
    one.children.push({ type: 'text', value: one.tagName === 'li' && /\w$/u.test(textOf(one)) ? '; ' : ' ' });
    one.tagName = 'span';
  }
}

/** Converts all code markup to `pre`. Word processors mark code only with a monospace font, one paragraph per line. */
function markCode(parent: Element, isMonospace: (element: Element) => boolean): void {
  const isCode = (node: ElementContent): boolean =>
    textOf(node).trim() === '' || (node.type === 'element' && (isMonospace(node) || node.children.every(isCode)));
  let open: Element | undefined;
  parent.children = parent.children.flatMap((child): ElementContent[] => {
    if (child.type !== 'element') return child.type === 'text' ? [child] : [];
    if (child.tagName === 'p' && textOf(child).trim() !== '' && isCode(child)) {
      if (open !== undefined) {
        open.children.push({ type: 'text', value: `\n${textOf(child)}` });
        return [];
      }
      const block = codeBlock(textOf(child), 'text', child);
      open = elementsOf(block)[1];
      return [block];
    }
    if (textOf(child).trim() !== '') open = undefined;
    const body = child.children.find((one) => one.type === 'element' && one.tagName === 'ac:plain-text-body');
    if (child.tagName === 'pre' || body !== undefined)
      return [codeBlock(textOf(body ?? child), languageOf(child), child)];
    if (child.tagName === 'span' && isMonospace(child) && textOf(child).trim() !== '')
      return [h('code', textOf(child))];
    if (
      child.tagName === 'ac:task-list' ||
      classesOf(child).some((name) => /^(?:to-do-list|inline-task-list)$/u.test(name))
    )
      child.tagName = 'ol';
    markCode(child, isMonospace);
    if (child.tagName === 'table') fitTable(child);
    return [child];
  });
}

const CONTAINER_TAG = /<(\/?)(?:div|blockquote|[uod]l|table|section|article|aside|nav|main|center|details)\b/giu;

/**
 * The parser scans all open elements for each new one, so a million nested elements would take hours. Some elements
 * close implicitly, so the count is approximate and the threshold is generous.
 */
function opensFarTooMany(html: string): boolean {
  let open = 0;
  for (const [, slash] of html.matchAll(CONTAINER_TAG)) {
    open = Math.max(0, open + (slash === '' ? 1 : -1));
    if (open > 10 * DEPTH_LIMITS.foreign) return true;
  }
  return false;
}

function parseHtml(html: string): Nodes {
  const root = opensFarTooMany(html) ? null : nullIfTooDeep(() => fromHtml(html));
  const childrenOf = (node: unknown): unknown[] | null =>
    isRecord(node) && Array.isArray(node['children']) ? node['children'] : null;
  if (root === null || isNestedTooDeeply(root, childrenOf))
    throw tooDeepToImport(`Its elements are ${NESTED_TOO_DEEPLY}.`);
  return root;
}

export function readHtml(text: string): Source {
  const html = text.replace(/<!\[CDATA\[([^]*?)\]\]>/gu, (_all, raw: string) =>
    raw.replaceAll('&', '&amp;').replaceAll('<', '&lt;'),
  );
  const all = elementsOf(parseHtml(html));
  const named = (name: string): Element[] => all.filter(({ tagName }) => tagName === name);
  for (const child of all.flatMap(({ children }) => children))
    if (child.type === 'text') child.value = child.value.replace(CODE_MARKS, '');
  const rules = [
    ...named('style')
      .map(textOf)
      .join('')
      .matchAll(/\.(c\d+)\s*\{([^}]*)/gu),
  ];
  const monospace = new Set(rules.flatMap(([, name, rule = '']) => (MONOSPACE.test(rule) ? [name] : [])));
  const content =
    all.find(({ properties }) => properties['id'] === 'main-content') ??
    named('main')[0] ??
    named('body')[0] ??
    h('div');
  const notes: ImportNote[] = elementsOf(content)
    .filter(({ tagName }) => EMBEDDED.test(tagName))
    .map(({ tagName, position }) => ({
      kind: 'left-out',
      line: position?.start.line ?? null,
      message: `Embedded content (${tagName}) was not imported.`,
    }));
  if (content.tagName !== 'body')
    notes.push({
      kind: 'left-out',
      line: null,
      message: 'Only the main content was imported. The header, footer, menus, comments and attachments were skipped.',
    });
  markCode(
    content,
    (one) =>
      MONOSPACE.test(String(one.properties['style'] ?? '')) || classesOf(one).some((name) => monospace.has(name)),
  );
  const root = toMdast({ type: 'root', children: content.children });
  const page = readPage(root.type === 'root' ? root : { type: 'root', children: [root] }, HTML);
  return { ...page, title: named('title').map(textOf)[0] ?? null, notes: [...notes, ...page.notes] };
}
