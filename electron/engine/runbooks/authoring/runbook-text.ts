/** Formats and escapes arbitrary text for use in a runbook file. */
import { Document, isScalar, visit } from 'yaml';
import { escapeMarkdown, formatFence } from '../../../contract/editor/markdown-text.ts';
import { escapeInvisible } from '../../../contract/escape-invisible.ts';
import type { FrontMatter } from '../../../contract/front-matter.ts';
import type { BlockType } from '../../../contract/runbook.ts';
import { Id } from '../../../contract/scalars.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { shorten, truncate } from '../../../contract/wording.ts';

export { escapeMarkdown, formatFence };

export interface Author {
  owner: string;
  now: Date;
}

/** Writes lists of scalars and small maps in flow style, as an author would. */
export function formatYaml(value: object, { isOneLine = false } = {}): string {
  const document = new Document(value, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  const isShort = (node: unknown): boolean => isScalar(node) && !String(node.value).includes('\n');
  visit(document, {
    Seq(_key, node) {
      node.flow = node.items.every(isShort);
    },
    Map(_key, node) {
      node.flow = isOneLine || (node !== document.contents && node.items.every((pair) => isShort(pair.value)));
    },
  });
  return document.toString({ lineWidth: 0, singleQuote: true, flowCollectionPadding: false }).trimEnd();
}

export function formatBlock(type: BlockType, value: object): string {
  return formatFence(`yaml ${type}`, formatYaml(value));
}

export function formatFrontMatter(
  { id, title, system, ...rest }: Pick<FrontMatter, 'id' | 'title' | 'system' | 'scenario'> & Partial<FrontMatter>,
  { owner, now }: Author,
): string {
  const reviewed = now.toISOString().slice(0, 10);
  return `---\n${formatYaml({ blackstart: 1, id, title, system, owner, reviewed, severity: 'high', draft: true, ...rest })}\n---`;
}

/** Sets the owner and the review date in a runbook or system file that has them. */
export function withAuthor(text: string, { owner, now }: Author): string {
  return text
    .replace(/^owner: .*/mu, () => `owner: ${JSON.stringify(owner)}`)
    .replace(/^reviewed: .*/mu, `reviewed: ${now.toISOString().slice(0, 10)}`);
}

/** Prepares a name for a step title, which is one line and a template. Markdown is escaped when a heading is written. */
export function asTitle(name: string): string {
  const line = name.replace(/\s+/gu, ' ').trim();
  return escapeTemplate(truncate(escapeInvisible(line), 101));
}

export const asProse = (text: string): string =>
  escapeTemplate(escapeMarkdown(shorten(text.replace(/\p{C}/gu, ' '), 400)));

export function toId(words: string, fallback: string): string {
  const plain = words.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const id = shorten(plain.replace(/[^a-z0-9]+/gu, ' ').replace(/^[^a-z]+/u, ''), 32)
    .replace('…', '')
    .replaceAll(' ', '-');
  return Id.safeParse(id).success ? id : fallback;
}
