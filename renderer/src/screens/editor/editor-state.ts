/** The editor's draft with its selection and its undo history. Every change is a pure function of this state. */
import type { Draft, Item } from '../../../../electron/contract/editor/draft.ts';

/** Stands for the front matter where an item's key is expected. */
export const FRONT_KEY = 'front-matter';

interface Snapshot {
  draft: Draft;
  selected: string | null;
}

export interface EditorState extends Snapshot {
  /** The other end of a selection of several items. */
  anchor: string | null;
  /** The item whose text is being edited in place. */
  editing: string | null;
  past: readonly Snapshot[];
  future: readonly Snapshot[];
  /** The field that was last typed in. Further typing there belongs to the same undo step. */
  field: string | null;
}

export type Change = (state: EditorState) => EditorState;
export type Apply = (change: Change) => void;

export function startState(draft: Draft): EditorState {
  return { draft, selected: null, anchor: null, editing: null, past: [], future: [], field: null };
}

const snapshotOf = ({ draft, selected }: EditorState): Snapshot => ({ draft, selected });

export function changeDraft(state: EditorState, change: Partial<Draft>, field: string | null = null): EditorState {
  const isSameStep = field !== null && field === state.field;
  const past = isSameStep ? state.past : [...state.past, snapshotOf(state)];
  return { ...state, draft: { ...state.draft, ...change }, past, future: [], field };
}

/** An edit that changes no item leaves no undo step. */
export function changeItems(state: EditorState, items: readonly Item[], field: string | null = null): EditorState {
  const old = state.draft.items;
  const isSame = items.length === old.length && items.every((item, index) => item === old[index]);
  return isSame ? state : changeDraft(state, { items: [...items] }, field);
}

export const undo: Change = (state) => {
  const earlier = state.past.at(-1);
  if (earlier === undefined) return state;
  const future = [...state.future, snapshotOf(state)];
  return { ...earlier, anchor: null, editing: null, past: state.past.slice(0, -1), future, field: null };
};

export const redo: Change = (state) => {
  const later = state.future.at(-1);
  if (later === undefined) return state;
  const past = [...state.past, snapshotOf(state)];
  return { ...later, anchor: null, editing: null, past, future: state.future.slice(0, -1), field: null };
};

export const findItem = ({ draft }: EditorState, key: string | null): Item | undefined =>
  draft.items.find((item) => item.key === key);

/** Returns the selected items in the order of the document. Of several, headings and blocks are left out. */
export function listSelected({ draft: { items }, selected, anchor }: EditorState): Item[] {
  const from = items.findIndex(({ key }) => key === selected);
  const to = items.findIndex(({ key }) => key === anchor);
  if (from < 0 || to < 0 || from === to) return items.filter(({ key }) => key === selected);
  return items
    .slice(Math.min(from, to), Math.max(from, to) + 1)
    .filter(({ type }) => type === 'step' || type === 'text');
}
