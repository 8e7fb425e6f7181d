/** Parses runbook Markdown for the window and the recovery plan, without active content: no raw HTML, images or clickable links. */
import { type Schema, defaultSchema, sanitize } from 'hast-util-sanitize';
import type { Element, ElementContent, Nodes } from 'hast';
import type { Link } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { gfmFromMarkdown } from 'mdast-util-gfm';
import { type Handlers, toHast } from 'mdast-util-to-hast';
import { gfm } from 'micromark-extension-gfm';
import { findDeepMarkdown } from './nesting.ts';
import { escapeInvisible } from './escape-invisible.ts';

const INERT: Schema = {
  ...defaultSchema,
  tagNames: [
    'p',
    'em',
    'strong',
    'del',
    'code',
    'pre',
    'blockquote',
    'ul',
    'ol',
    'li',
    'h1',
    'h2',
    'h3',
    'h4',
    'h5',
    'h6',
    'table',
    'thead',
    'tbody',
    'tr',
    'th',
    'td',
    'br',
    'hr',
    'span',
  ],
  attributes: { ol: ['start'], span: [['className', 'url']], th: ['align'], td: ['align'] },
  strip: [],
};

const text = (value: string): ElementContent => ({ type: 'text', value: escapeInvisible(value) });
const image = (alt: string): ElementContent => text(`[image: ${alt}]`);

function element(tagName: string, children: ElementContent[], className?: string): Element {
  return { type: 'element', tagName, properties: className === undefined ? {} : { className: [className] }, children };
}

/** URLs are shown as text, so that an operator cannot be led to an unexpected page during an incident. */
const handlers: Handlers = {
  html: (_state, node: { value: string }) => text(node.value),
  image: (_state, node: { alt?: string | null; url: string }) => image(node.alt ?? node.url),
  imageReference: (_state, node: { alt?: string | null }) => image(node.alt ?? ''),
  text: (_state, node: { value: string }) => text(node.value),
  inlineCode: (_state, node: { value: string }) => element('code', [text(node.value)]),
  code: (_state, node: { value: string }) => element('pre', [element('code', [text(node.value)])]),
  link: (state, node: Link) => {
    const shown = element('span', state.all(node));
    const label = shown.children.map((child) => (child.type === 'text' ? child.value : '')).join('');
    if (node.url !== '' && node.url !== label) {
      shown.children.push(text(' '), element('span', [text(node.url)], 'url'));
    }
    return shown;
  },
};

/** Parses runbook Markdown into a sanitised tree that contains only text and structure. */
export function inertTree(markdown: string): Nodes {
  // The linter rejects deeply nested Markdown, but an audit log imported from another laptop may contain it.
  if (findDeepMarkdown(markdown) !== null) return element('pre', [text(markdown)]);
  const tree = fromMarkdown(markdown, { extensions: [gfm()], mdastExtensions: [gfmFromMarkdown()] });
  return sanitize(toHast(tree, { handlers, allowDangerousHtml: false }), INERT);
}
