/** What can be done with the selected item. The buttons of both panes and the shortcuts come from this table. */
import type { Item, StepItem, StepKind } from '../../../../electron/contract/editor/draft.ts';
import * as edits from '../../../../electron/contract/editor/edits.ts';
import { makeRunbooks } from '../../../../electron/contract/editor/runbook-parts.ts';
import { type Change, changeItems, findItem, listSelected } from './editor-state.ts';
import { addText, editText, finishText, select, selectUpTo } from './text-editing.ts';
import { ACTIONS, CHECKLIST } from './texts.ts';

type Items = readonly Item[];

export interface ItemAction {
  /** Its shortcut. */
  key: string;
  label: string;
  /** Its description in the list of shortcuts. */
  help: string;
  change: Change;
}

/** @param findNext Returns the item to select if the edit removes the selected one. */
function editSelected(
  edit: (items: Items, key: string, item: Item) => Items,
  findNext?: (items: Items, at: number) => Item | undefined,
): Change {
  return (state) => {
    const { items } = state.draft;
    const item = findItem(state, state.selected);
    if (item === undefined) return state;
    const changed = changeItems(state, edit(items, item.key, item));
    if (findItem(changed, item.key) !== undefined) return changed;
    return { ...changed, selected: findNext?.(items, items.indexOf(item))?.key ?? null };
  };
}

/** Edits each selected item, in one undo step. */
const editEach =
  (edit: (items: Items, key: string, item: Item) => Items, field: string | null = null): Change =>
  (state) => {
    const items = listSelected(state).reduce<Items>((all, item) => edit(all, item.key, item), state.draft.items);
    return changeItems(state, items, field);
  };

const findStepBefore = (items: Items, at: number): Item | undefined => items.slice(0, at).findLast(edits.isStep);

function findNeighbour(items: Items, at: number): Item | undefined {
  const nextStep = items[at]?.type === 'step' ? items.slice(at + 1).find(edits.isStep) : undefined;
  return nextStep ?? items[at + 1] ?? items[at - 1];
}

const makeText = editEach((items, key, { type }) =>
  type === 'heading' ? edits.makeSectionText(items, key) : edits.makeText(items, key),
);

const flipRunbook = editSelected((items, _key, item) =>
  item.type === 'heading' ? items.with(items.indexOf(item), { ...item, isRunbook: !item.isRunbook }) : items,
);

const flipRestores = editSelected((items, key, item) =>
  item.type === 'step' ? edits.changeStep(items, key, { restoresService: !item.restoresService }) : items,
);

const addStep: Change = (state) => {
  const { items } = state.draft;
  const key = edits.createKeys(items)();
  const after = findItem(state, state.selected)?.key ?? null;
  return { ...changeItems(state, edits.addStep(items, after, key, CHECKLIST.newStep)), selected: key };
};

const move = (direction: 'up' | 'down'): Change => editSelected((items, key) => edits.moveStep(items, key, direction));

export const ITEM_ACTIONS = {
  makeStep: { ...ACTIONS.makeStep, key: 's', change: editEach(edits.makeStep) },
  makeText: { ...ACTIONS.makeText, key: 't', change: makeText },
  sectionSteps: { ...ACTIONS.sectionSteps, key: 'a', change: editSelected(edits.makeSectionSteps) },
  runbook: {
    ...ACTIONS.runbook,
    key: 'r',
    change: (state) => (state.draft.file === null ? flipRunbook(state) : state),
  },
  runbooks: {
    ...ACTIONS.runbooks,
    key: 'o',
    change: (state) => (state.draft.file === null ? editSelected(makeRunbooks)(state) : state),
  },
  editText: { ...ACTIONS.editText, key: 'e', change: editText },
  addText: { ...ACTIONS.addText, key: 'i', change: addText },
  addStep: { ...ACTIONS.addStep, key: 'n', change: addStep },
  split: { ...ACTIONS.split, key: 'x', change: editSelected(edits.splitStep) },
  join: { ...ACTIONS.join, key: 'p', change: editSelected(edits.joinWithPrevious, findStepBefore) },
  up: { ...ACTIONS.up, key: 'u', change: move('up') },
  down: { ...ACTIONS.down, key: 'd', change: move('down') },
  restores: { ...ACTIONS.restores, key: 'v', change: flipRestores },
  remove: { ...ACTIONS.remove, key: 'Delete', change: editSelected(edits.removeItem, findNeighbour) },
} satisfies Record<string, ItemAction>;

const SEVERAL = new Set([ITEM_ACTIONS.makeStep.change, makeText]);

/** Applies an action to an item, or to the whole selection if the item is part of it. */
export const actOn =
  (key: string, { change }: ItemAction): Change =>
  (state) => {
    const isAmongSeveral = state.anchor !== null && listSelected(state).some((item) => item.key === key);
    return change(isAmongSeveral && SEVERAL.has(change) ? state : select(finishText(state), key));
  };

/** Text becomes a step of that kind in one undo step, unless it lies between selected steps. */
export const setKind =
  (kind: StepKind): Change =>
  (state) => {
    const hasSteps = listSelected(state).some(edits.isStep);
    return editEach((items, key, item) => {
      const isKept = item.type === 'step' ? item.kind === 'other' || item.kind === kind : hasSteps;
      return isKept ? items : edits.changeKind(edits.makeStep(items, key), key, kind);
    })(state);
  };

/** These fields are filled in for all selected steps. */
const SHARED_FIELDS = new Set(['owner', 'planned', 'host', 'audience']);

/** @param field Names the field if the change was typed. */
export const fillStep =
  (key: string, change: Partial<StepItem>, field?: string): Change =>
  (state) => {
    const typed = field === undefined ? null : `${key} ${field}`;
    const isShared = state.anchor !== null && Object.keys(change).every((name) => SHARED_FIELDS.has(name));
    if (isShared) return editEach((items, each) => edits.changeStep(items, each, change), typed)(state);
    return changeItems(state, edits.changeStep(state.draft.items, key, change), typed);
  };

/** A step that is dragged down lands after its target, and one that is dragged up lands before it. */
export const dropStep =
  (key: string, target: string): Change =>
  (state) => {
    const { items } = state.draft;
    const keys = items.map((item) => item.key);
    const before = edits.moveStepBefore(items, key, target);
    const moved = keys.indexOf(key) < keys.indexOf(target) ? edits.moveStep(before, key, 'down') : before;
    return changeItems(select(state, key), moved);
  };

/** Selects the next or previous of `keys`, counted from the selection's place in the document. */
export const selectNeighbour =
  (keys: readonly string[], by: 1 | -1, isExtending = false): Change =>
  (state) => {
    const order = new Map(state.draft.items.map(({ key }, index) => [key, index]));
    const placeOf = (key: string | null): number => order.get(key ?? '') ?? -1;
    const at = placeOf(state.selected);
    const next = by === 1 ? keys.find((key) => placeOf(key) > at) : keys.findLast((key) => placeOf(key) < at);
    if (next === undefined) return state;
    return isExtending ? selectUpTo(state, next) : select(state, next);
  };
