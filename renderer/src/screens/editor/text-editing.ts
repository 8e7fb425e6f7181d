/** Edits the text of an item in place. While the user types it is one passage, and afterwards it is cut into blocks. */
import type { Draft, Item, Passage } from '../../../../electron/contract/editor/draft.ts';
import { createKeys } from '../../../../electron/contract/editor/edits.ts';
import {
  cutIntoPassages,
  joinPassages,
  plainTextOf,
  toPassage,
} from '../../../../electron/contract/editor/passages.ts';
import { proposeStep } from '../../../../electron/contract/editor/propose-step.ts';
import { type Change, changeDraft, changeItems, type EditorState, findItem, FRONT_KEY } from './editor-state.ts';

const fieldOf = (key: string): string => `${key} text`;

export function passagesOf(item: Item): readonly Passage[] {
  if (item.type === 'step') return item.passages;
  return item.type === 'text' ? [item.passage] : [];
}

export function sourceOf(item: Item): string {
  if (item.type === 'heading') return item.text;
  return item.type === 'block' ? item.yaml : joinPassages(passagesOf(item));
}

function withSource(item: Item, text: string): Item {
  if (item.type === 'heading') return { ...item, text: text.replaceAll('\n', ' ') };
  if (item.type === 'block') return { ...item, yaml: text };
  const passage = toPassage(text, passagesOf(item)[0]?.line);
  if (item.type === 'text') return { ...item, passage };
  // A title that was taken from the text follows it.
  const isFromText = item.stored === null && item.title === proposeStep(item.key, item.passages).title;
  return { ...item, passages: [passage], title: isFromText ? proposeStep(item.key, [passage]).title : item.title };
}

function replaceItem({ items }: Draft, key: string, replace: (item: Item) => Item | Item[]): Item[] {
  return items.flatMap((item) => (item.key === key ? replace(item) : item));
}

export const typeText =
  (key: string, text: string): Change =>
  (state) => {
    if (key === FRONT_KEY) return changeDraft(state, { front: text }, fieldOf(key));
    const items = replaceItem(state.draft, key, (item) => withSource(item, text));
    return changeItems(state, items, fieldOf(key));
  };

function toItem(key: string, passage: Passage): Item {
  const [marks] = /^#{1,6}(?= )/u.exec(passage.text) ?? [];
  if (marks === undefined) return { type: 'text', key, passage };
  return { type: 'heading', key, depth: marks.length, text: plainTextOf(passage), line: null, isRunbook: false };
}

function cutItem(item: Item, nextKey: () => string): Item[] {
  const source = sourceOf(item);
  if (item.type === 'step') return [{ ...item, passages: cutIntoPassages(source) }];
  if (item.type !== 'text') return source.trim() === '' ? [] : [item];
  return cutIntoPassages(source).map((passage, index) => toItem(index === 0 ? item.key : nextKey(), passage));
}

/** An item whose text was deleted is removed, unless it is a step. */
export const finishText: Change = (state) => {
  const { editing: key, draft, field } = state;
  if (key === null) return state;
  const nextKey = createKeys(draft.items);
  const items = field === fieldOf(key) ? replaceItem(draft, key, (item) => cutItem(item, nextKey)) : draft.items;
  return { ...changeItems(state, items, field), editing: null, field: null };
};

export function select(state: EditorState, key: string | null): EditorState {
  if (state.selected === key && state.anchor === null) return state;
  return { ...finishText(state), selected: key, anchor: null, field: null };
}

/** Selects everything from the item that was selected first up to this one. */
export const selectUpTo = (state: EditorState, key: string): EditorState => ({
  ...select(state, key),
  anchor: state.anchor ?? state.selected,
});

/** A listed step of a rebuild has no text. */
export const editText: Change = (state) => {
  const item = findItem(state, state.selected);
  const hasText = item?.type === 'step' ? item.stored?.isListed !== true : item !== undefined;
  return hasText || state.selected === FRONT_KEY ? { ...state, editing: state.selected } : state;
};

/** Adds an empty passage below the selection, or at the end, and opens it. */
export const addText: Change = (state) => {
  const { items } = state.draft;
  const key = createKeys(items)();
  const at = items.findIndex((item) => item.key === state.selected);
  const to = at < 0 && state.selected !== FRONT_KEY ? items.length : at + 1;
  const added = items.toSpliced(to, 0, { type: 'text', key, passage: toPassage('') });
  return { ...changeItems(state, added, fieldOf(key)), selected: key, editing: key };
};
