/** Draws the parts of a report or paper as a tree of HTML, so that text can never become markup. */
import type { Element, ElementContent } from 'hast';
import { h } from 'hastscript';
import { NOT_RECORDED, type ReportBlock, type ReportCell, type ReportPart } from './block.ts';
import { qrPicture } from './qr-picture.ts';
import { tableHead } from './html-page.ts';

/** Cells of at most so many characters (numbers, times) never break. */
const SHORT = 11;
/** Digests and keys break anywhere; words do not. */
const DIGEST = /[0-9a-f]{32}|\+[0-9a-f]{8}\+/u;
/** A word as long as this would push its table over the edge of the sheet. */
const LONG_WORD = /\S{26}/u;
/** Begins on a new sheet: the first one stands for itself. */
const NEW_SHEET = 'identity';

/** With a place of its own, so that the console can list the parts and go to them. */
export function renderPart({ id, title, blocks }: ReportPart): Element[] {
  return [h('h2', { class: id === NEW_SHEET ? 'page' : undefined, id }, title), ...blocks.map(blockOf)];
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
      return tableOf(block);
    case 'command':
      return h('pre', block.stages.map((argv) => argv.map(quoted).join(' ')).join('\n  | '));
    case 'code':
      return h('pre', { 'aria-label': block.label }, block.text);
    case 'qr':
      return h('div', { class: 'code' }, [qrPicture(block.text, block.label), h('p', { class: 'words' }, block.words)]);
  }
}

function tableOf({ head, rows, none, steps, groups = [] }: ReportBlock & { kind: 'table' }): Element {
  if (rows.length === 0) return h('p', { class: 'quiet' }, none);
  const body = rows.map((row, index) =>
    h('tr', { class: groups.includes(index) ? 'group' : undefined }, row.map(cellOf)),
  );
  return h('table', { class: steps === true ? 'log' : undefined }, [tableHead(head), h('tbody', body)]);
}

function cellOf(value: ReportCell): Element {
  return h('td', { class: typeof value === 'object' ? undefined : cellClass(String(value)) }, valueOf(value));
}

function cellClass(text: string): string | undefined {
  if (DIGEST.test(text)) return 'digest';
  if (LONG_WORD.test(text)) return 'long';
  return text.length <= SHORT ? 'short' : undefined;
}

function valueOf(value: ReportCell): ElementContent[] {
  if (value === null) return [h('span', { class: 'missing' }, NOT_RECORDED)];
  if (typeof value === 'object') return [h('span', { class: value.tone }, value.text)];
  return [{ type: 'text', value: String(value) }];
}

function quoted(argument: string): string {
  return /^[\w@%+=:,./{}‹›-]+$/u.test(argument) ? argument : JSON.stringify(argument);
}

export function renderPairs(rows: readonly (readonly [string, ReportCell])[]): Element {
  const items = rows.flatMap(([label, value]) => [h('dt', label), h('dd', valueOf(value))]);
  return h('dl', items);
}
