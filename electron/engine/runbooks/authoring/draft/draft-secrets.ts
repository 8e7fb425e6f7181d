/** Finds the suspected secrets in a draft, and removes those that the user has not declared harmless. */
import type { Item, Passage } from '../../../../contract/editor/draft.ts';
import type { SuspectedSecret } from '../../../../contract/editor/methods.ts';
import { findSecrets, isDistinctive, REMOVED_SECRET } from '../../../base/secrets/find-secrets.ts';

const CONTEXT_CHARACTERS = 60;

/** A row is searched with the head of its table, which may name the column "Password". */
function mapPassage(passage: Passage, change: (text: string) => string): Passage {
  const { text, head } = passage;
  if (head === undefined) return { ...passage, text: change(text) };
  const lines = change(`${head}\n${text}`).split('\n');
  return { ...passage, head: lines.slice(0, 2).join('\n'), text: lines.slice(2).join('\n') };
}

function mapTexts(item: Item, change: (text: string) => string): Item {
  switch (item.type) {
    case 'heading':
      return { ...item, text: change(item.text) };
    case 'text':
      return { ...item, passage: mapPassage(item.passage, change) };
    case 'block':
      return { ...item, yaml: change(item.yaml) };
    case 'step':
      return {
        ...item,
        passages: item.passages.map((passage) => mapPassage(passage, change)),
        command: change(item.command),
        rehearsal: change(item.rehearsal),
        title: change(item.title),
        stored: item.stored && { ...item.stored, yaml: change(item.stored.yaml) },
      };
  }
}

/** @param savedText What the saved file already has was decided when it was written. */
export function listSuspectedSecrets(items: readonly Item[], savedText: string): SuspectedSecret[] {
  const found = new Map<string, SuspectedSecret>();
  for (const item of items)
    mapTexts(item, (text) => {
      for (const { start, end } of findSecrets(text)) {
        const value = text.slice(start, end);
        if (found.has(value) || value === REMOVED_SECRET || savedText.includes(value)) continue;
        const before = (text.slice(0, start).split('\n').at(-1) ?? '').slice(-CONTEXT_CHARACTERS);
        const after = (text.slice(end).split('\n')[0] ?? '').slice(0, CONTEXT_CHARACTERS);
        found.set(value, { value, key: item.key, before, after });
      }
      return text;
    });
  return [...found.values()];
}

/** Allows for Markdown backslash escapes before any punctuation. */
function patternOf(value: string): RegExp {
  const signs = value
    .replace(/\\(?=[\W_])/gu, '')
    .replace(/[\W_]/gu, (sign) => `\\\\?\\u{${(sign.codePointAt(0) ?? 0).toString(16)}}`);
  return new RegExp(signs, 'gu');
}

/** Returns a function that removes these values from a text. */
export function createSecretRemover(values: readonly string[]): (text: string) => string {
  const longestFirst = values.toSorted((a, b) => b.length - a.length);
  const everywhere = longestFirst.filter(isDistinctive).map(patternOf);
  return (given) => {
    let text = given;
    for (const { start, end } of values.length === 0 ? [] : findSecrets(given).toReversed())
      if (values.includes(given.slice(start, end))) text = `${text.slice(0, start)}${REMOVED_SECRET}${text.slice(end)}`;
    for (const pattern of everywhere) text = text.replace(pattern, REMOVED_SECRET);
    return text;
  };
}

export const removeSecrets = (items: readonly Item[], remove: (text: string) => string): Item[] =>
  items.map((item) => mapTexts(item, remove));
