/** Renders the parts of a report or printout as an HTML tree, so text is never interpreted as markup. */
import type { Element, ElementContent } from 'hast';
import { h } from 'hastscript';
import { shellPipeline } from '../../../contract/quoting.ts';
import { NOT_RECORDED, type ReportBlock, type ReportCell, type ReportPart, type StatusMark } from './block.ts';
import { qrPicture } from './qr-picture.ts';

/** Cells up to this length, such as numbers and times, do not wrap. */
const SHORT = 11;
/** Digests and keys may wrap at any character, unlike normal words. */
const DIGEST = /[0-9a-f]{32}|\+[0-9a-f]{8}\+/u;
/** A word of this length would make its table overflow the page. */
const LONG_WORD = /\S{26}/u;
const IMAGE_STYLE = 'display:block;max-width:100%;margin:.5rem 0;border:1px solid var(--line1)';

/** The heading has an anchor, so the console can list the parts and link to them. */
export function renderPart({ id, title, blocks }: ReportPart): Element[] {
  return [h('h2', { id }, title), ...blocks.map(blockOf)];
}

function blockOf(block: ReportBlock): Element {
  switch (block.kind) {
    case 'title':
      return h('h3', block.text);
    case 'text':
      return h('p', { class: block.quiet === true ? 'quiet' : undefined }, block.text);
    case 'pairs':
      return renderPairs(block.rows);
    case 'table':
      return block.rows.length === 0
        ? h('p.quiet', block.none)
        : renderTable(block.head, block.rows, block.steps === true ? 'log' : undefined, block.groups);
    case 'command':
      return h('pre', shellPipeline(block.stages, '\n  '));
    case 'code':
      return h('pre', { 'aria-label': block.label }, block.text);
    case 'image':
      return h('img', { src: `data:image/jpeg;base64,${block.jpeg}`, alt: block.label, style: IMAGE_STYLE });
    case 'qr':
      return h('div', { class: 'code' }, [qrPicture(block.text, block.label), h('p', { class: 'words' }, block.words)]);
  }
}

/** In an HTML-only page, a cell can also be an element. */
export type TableCell = ReportCell | Element;

/** @param groups indexes of the rows that are group headers */
export function renderTable(
  head: readonly string[],
  rows: readonly (readonly TableCell[])[],
  className?: string,
  groups: readonly number[] = [],
): Element {
  const labels = head.map((label) => h('th', label));
  const body = rows.map((row, index) =>
    h('tr', { class: groups.includes(index) ? 'group' : undefined }, row.map(cellOf)),
  );
  return h('table', { class: className }, [h('thead', h('tr', labels)), h('tbody', body)]);
}

export function renderStatus({ tone, text }: StatusMark): Element {
  return h('span', { class: tone }, text);
}

function cellOf(value: TableCell): Element {
  if (typeof value !== 'object') return h('td', { class: cellClass(String(value)) }, valueOf(value));
  return h('td', value !== null && 'tagName' in value ? [value] : valueOf(value));
}

function cellClass(text: string): string | undefined {
  if (DIGEST.test(text)) return 'digest';
  if (LONG_WORD.test(text)) return 'long';
  return text.length <= SHORT ? 'short' : undefined;
}

function valueOf(value: ReportCell): ElementContent[] {
  if (value === null) return [h('span', { class: 'missing' }, NOT_RECORDED)];
  if (typeof value === 'object') return [renderStatus(value)];
  return [{ type: 'text', value: String(value) }];
}

export function renderPairs(rows: readonly (readonly [string, ReportCell])[]): Element {
  const items = rows.flatMap(([label, value]) => [h('dt', label), h('dd', valueOf(value))]);
  return h('dl', items);
}
