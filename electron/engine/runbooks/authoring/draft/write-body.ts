/** Writes the items of a draft as the Markdown below the front matter. */
import type { HeadingItem, Item, Passage, StepItem } from '../../../../contract/editor/draft.ts';
import { escapeMarkdown, formatFence } from '../../../../contract/editor/markdown-text.ts';
import { isCode, joinPassages, plainTextOf, toPassage } from '../../../../contract/editor/passages.ts';
import { findDeepMarkdown } from '../../../../contract/nesting.ts';
import { parseOutline } from '../../format/outline.ts';
import { escapeTemplate } from '../../../base/shell/template.ts';

const MAY_BE_STRUCTURE = /^[ \t>]*(?:#|=+\s*$|-+\s*$|<)|`{3}|~{3}/mu;
const BLOCK_INFO = /^ya?ml\b|^(?:step|check)$/iu;

export interface BodySetting {
  /** The YAML of each step, by key. */
  steps: ReadonlyMap<string, string>;
  /** The Markdown of the saved file's headings, by their plain text. */
  headings: ReadonlyMap<string, string>;
  /** The saved file's passages, which are valid as they are. */
  savedTexts: ReadonlySet<string>;
  levelOf(heading: HeadingItem): number;
}

/** The items that one or more paragraphs were written for. */
export interface WrittenPart {
  key: string;
  text: string;
}

/** Returns true if the text would start a section or a block, or swallow what follows it. */
function isStructure(text: string): boolean {
  if (findDeepMarkdown(text) !== null) return true;
  if (!MAY_BE_STRUCTURE.test(text)) return false;
  const { sections, nested, lost } = parseOutline(`\n${text}\n\n### End`);
  const fences = [...sections.flatMap((section) => section.fences), ...nested];
  const isBlock = fences.some(({ info }) => info.startsWith('yaml ') || (BLOCK_INFO.test(info) && /^id:/mu.test(text)));
  return sections.length !== 2 || sections[1]?.title !== 'End' || isBlock || lost.length > 0;
}

function formatProse(passages: readonly Passage[], { savedTexts }: BodySetting): string {
  const safe = passages.map((passage) => {
    const { text, head } = passage;
    if (savedTexts.has(text) || !isStructure(text)) return passage;
    return toPassage(formatFence('text', head === undefined ? text : `${head}\n${text}`));
  });
  return joinPassages(safe.filter(({ text }) => text.trim() !== ''));
}

function formatHeading(
  level: number,
  text: string,
  { headings }: BodySetting,
  escape = (plain: string) => plain,
): string {
  const line = text.replace(/\s+/gu, ' ').trim();
  return `${'#'.repeat(level)} ${headings.get(text) ?? escapeMarkdown(escape(line))}`;
}

/** A passage that only repeats the title is left out. A command that the step does not run stays as its text. */
function passagesOf({ title, passages, command, stored }: StepItem, yaml: string): Passage[] {
  const isTitle = (passage: Passage): boolean =>
    stored === null && /^[^[<`|]*$/u.test(passage.text) && plainTextOf(passage).replace(/[.:]$/u, '') === title;
  const own = passages.filter((passage) => !isTitle(passage));
  const isShown = /^kind: run$/mu.test(yaml) || command.trim() === '' || passages.some(isCode);
  return isShown || own.some(({ text }) => text.includes(command))
    ? own
    : [...own, toPassage(formatFence('sh', command))];
}

function formatStep(step: StepItem, setting: BodySetting): string {
  const yaml = setting.steps.get(step.key) ?? '';
  const isUnchanged = yaml === step.stored?.yaml;
  const prose = formatProse(isUnchanged ? step.passages : passagesOf(step, yaml), setting);
  const parts = [formatHeading(3, step.title, setting, escapeTemplate), prose, formatFence('yaml step', yaml)];
  return parts.filter((part) => part !== '').join('\n\n');
}

const isListed = (item: Item | undefined): boolean => item?.type === 'step' && item.stored?.isListed === true;

/** Neighbouring passages may be one list or table, and neighbouring listed steps are one block. */
function groupItems(items: readonly Item[]): Item[][] {
  const groups: Item[][] = [];
  for (const item of items) {
    const group = groups.at(-1) ?? [];
    const [first] = group;
    if ((first?.type === 'text' && item.type === 'text') || (isListed(first) && isListed(item))) group.push(item);
    else groups.push([item]);
  }
  return groups;
}

function formatGroup(first: Item, group: readonly Item[], setting: BodySetting): string {
  if (isListed(first)) return formatFence('yaml rebuild', group.map(({ key }) => setting.steps.get(key)).join('\n'));
  switch (first.type) {
    case 'heading':
      return first.text.trim() === '' ? '' : formatHeading(setting.levelOf(first), first.text, setting);
    case 'step':
      return formatStep(first, setting);
    case 'block':
      return formatFence(`yaml ${first.word}`, first.yaml);
    case 'text': {
      const passages = group.flatMap((item) => (item.type === 'text' ? item.passage : []));
      return formatProse(passages, setting);
    }
  }
}

export function writeBody(items: readonly Item[], setting: BodySetting): WrittenPart[] {
  return groupItems(items).flatMap((group) => {
    const [first] = group;
    const text = first === undefined ? '' : formatGroup(first, group, setting);
    return first === undefined || text === '' ? [] : { key: first.key, text };
  });
}
