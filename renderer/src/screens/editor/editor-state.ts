/** The editor's draft with its selection and its undo history. Every change is a pure function of this state. */
import type { Draft, Item } from '../../../../electron/contract/editor/draft.ts';

/** Stands for the front matter where an item's key is expected. */
export const FRONT_KEY = 'front-matter';

interface Snapshot {
  draft: Draft;
  selected: string | null;
}

export interface EditorState extends Snapshot {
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
  return { draft, selected: null, editing: null, past: [], future: [], field: null };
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
  return { ...earlier, editing: null, past: state.past.slice(0, -1), future, field: null };
};

export const redo: Change = (state) => {
  const later = state.future.at(-1);
  if (later === undefined) return state;
  const past = [...state.past, snapshotOf(state)];
  return { ...later, editing: null, past, future: state.future.slice(0, -1), field: null };
};

export const findItem = ({ draft }: EditorState, key: string | null): Item | undefined =>
  draft.items.find((item) => item.key === key);
