/** A document with several procedures becomes several runbooks. These functions say what each of them gets. */
import type { Facts, HeadingItem, Item, StepItem } from './draft.ts';
import { endOfSection, indexOf, isStep, type Items } from './edits.ts';

/** The items of one runbook of a draft. */
export interface RunbookPart {
  /** Null if no section is a runbook of its own. */
  heading: HeadingItem | null;
  items: Item[];
}

export const objectivesOf = (heading: HeadingItem | null, facts: Facts): Pick<Facts, 'rto' | 'rpo'> => ({
  rto: heading?.objectives?.rto === undefined ? facts.rto : heading.objectives.rto,
  rpo: heading?.objectives?.rpo === undefined ? facts.rpo : heading.objectives.rpo,
});

export function listRunbooks(items: Items): RunbookPart[] {
  const owners = items.map((): HeadingItem | null => null);
  for (const [index, item] of items.entries())
    if (item.type === 'heading' && item.isRunbook) owners.fill(item, index, endOfSection(items, index));
  const headings = [...new Set(owners)].filter((owner) => owner !== null);
  if (headings.length === 0) return [{ heading: null, items: [...items] }];
  return headings.map((heading) => ({
    heading,
    items: items.filter((_, index) => owners[index] === null || owners[index] === heading),
  }));
}

/** Returns the headings beside one that have steps below them, itself included. */
function listAlternatives(items: Items, key: string): HeadingItem[] {
  const at = indexOf(items, key);
  const heading = items[at];
  if (heading?.type !== 'heading') return [];
  const isAbove = (item: Item): boolean => item.type === 'heading' && item.depth < heading.depth;
  const start = items.findLastIndex((item, index) => index < at && isAbove(item));
  const end = items.findIndex((item, index) => index > at && isAbove(item));
  const section = items.slice(start + 1, end < 0 ? undefined : end);
  return section.flatMap((item, index) => {
    const isBeside = item.type === 'heading' && item.depth === heading.depth;
    return isBeside && section.slice(index, endOfSection(section, index)).some(isStep) ? item : [];
  });
}

/** Makes a runbook of a heading's section, and of each section beside it that has steps. */
export function makeRunbooks(items: Items, key: string): Items {
  const headings = new Set<Item>(listAlternatives(items, key).filter(({ isRunbook }) => !isRunbook));
  if (headings.size === 0) return items;
  return items.map((item) => (item.type === 'heading' && headings.has(item) ? { ...item, isRunbook: true } : item));
}

/** The steps below such a heading follow the recovery. */
const AFTERWARDS =
  /\b(?:post[ -]?(?:recovery|incident|disaster|mortem)|after[ -]action|lessons|follow[ -]up|fail[ -]?back)\b/iu;

/** Returns the step that ends the recovery time if the user has marked none, and it is not the last one. */
export function findDefaultRestoring({ heading, items }: RunbookPart): StepItem | undefined {
  const steps = items.filter(isStep);
  if (steps.some(({ restoresService }) => restoresService)) return undefined;
  const afterwards = items.flatMap((item, index) => {
    const isAfterwards = item.type === 'heading' && item !== heading && AFTERWARDS.test(item.text);
    return isAfterwards ? items.slice(index, endOfSection(items, index)) : [];
  });
  const excluded = new Set(afterwards);
  const last = steps.findLast((step) => !excluded.has(step));
  return last === steps.at(-1) ? undefined : last;
}
