import { describe, expect, it } from 'vitest';
import type { Item } from '../../../electron/contract/editor/draft.ts';
import { toPassage } from '../../../electron/contract/editor/passages.ts';
import { proposeStep } from '../../../electron/contract/editor/propose-step.ts';
import { makeBlank, proposeBlankName } from '../../../renderer/src/screens/editor/blanks.ts';
import {
  type Change,
  type EditorState,
  redo,
  startState,
  undo,
} from '../../../renderer/src/screens/editor/editor-state.ts';
import {
  actOn,
  dropStep,
  fillStep,
  ITEM_ACTIONS,
  selectNeighbour,
  setKind,
} from '../../../renderer/src/screens/editor/item-actions.ts';
import {
  finishText,
  select,
  selectUpTo,
  sourceOf,
  typeText,
} from '../../../renderer/src/screens/editor/text-editing.ts';

const ITEMS: Item[] = [
  { type: 'heading', key: 'heading', depth: 2, text: 'Restore', line: 1, isRunbook: false },
  proposeStep('call', [toPassage('Call the provider.')]),
  { type: 'text', key: 'note', passage: toPassage('Tell the regulator.') },
  proposeStep('wait', [toPassage('Wait for the ticket.')]),
  proposeStep('close', [toPassage('Close the ticket.')]),
];
const FIRST = startState({
  file: null,
  document: null,
  facts: { title: 'Mail', rto: null, rpo: null, every: null, attachTo: null },
  front: '',
  items: ITEMS,
  contacts: [],
  harmless: [],
});

const after = (...changes: Change[]): EditorState => changes.reduce((state, change) => change(state), FIRST);
const keysOf = ({ draft }: EditorState): string[] => draft.items.map(({ key }) => key);
const selecting =
  (key: string): Change =>
  (state) =>
    select(state, key);

describe('undo', () => {
  it('takes back the typing in one field at once, and leaves the field before it', () => {
    const typeOwner = (owner: string): Change => fillStep('call', { owner }, 'owner');
    const typed = after(fillStep('call', { title: 'Phone' }, 'title'), typeOwner('K'), typeOwner('Kim'));
    expect(undo(typed).draft.items[1]).toMatchObject({ title: 'Phone', owner: '' });
    expect(undo(undo(typed)).draft).toBe(FIRST.draft);
    expect(redo(undo(typed)).draft).toBe(typed.draft);
  });

  it('has no step for an action that changed nothing', () => {
    expect(after(actOn('call', ITEM_ACTIONS.join), actOn('note', ITEM_ACTIONS.sectionSteps)).past).toEqual([]);
  });

  it('has one step for text that became an approval', () => {
    const changed = after(selecting('note'), setKind('approval'));
    expect(changed.draft.items[2]).toMatchObject({ type: 'step', kind: 'approval' });
    expect(undo(changed).draft).toBe(FIRST.draft);
  });
});

describe('text that is typed in place', () => {
  it('is cut into headings and passages, in one undo step', () => {
    const typed = typeText('note', 'First.\n\n## Afterwards\n\n- One\n- Two');
    const state = after(actOn('note', ITEM_ACTIONS.editText), typed, finishText);
    expect(state.draft.items.slice(2, 6).map((item) => `${item.type} ${sourceOf(item)}`)).toEqual([
      'text First.',
      'heading Afterwards',
      'text - One',
      'text - Two',
    ]);
    expect(new Set(keysOf(state)).size).toBe(8);
    expect(undo(state).draft).toBe(FIRST.draft);
  });

  it('leaves no item if it stays empty', () => {
    expect(after(actOn('call', ITEM_ACTIONS.addText), finishText).draft.items).toEqual(ITEMS);
  });
});

describe('the selection', () => {
  it('goes to the next step after a removal, and to the joined step after a join', () => {
    expect(after(actOn('call', ITEM_ACTIONS.remove)).selected).toBe('wait');
    expect(after(actOn('wait', ITEM_ACTIONS.join)).selected).toBe('call');
  });

  it('moves from text to the nearest step of the checklist', () => {
    const steps = ['call', 'wait', 'close'];
    expect(after(selecting('note'), selectNeighbour(steps, 1)).selected).toBe('wait');
    expect(after(selecting('note'), selectNeighbour(steps, -1)).selected).toBe('call');
  });
});

it('drops a step at the place of its target', () => {
  expect(keysOf(after(dropStep('call', 'close')))).toEqual(['heading', 'wait', 'close', 'call', 'note']);
  expect(keysOf(after(dropStep('close', 'call')))).toEqual(['heading', 'close', 'call', 'note', 'wait']);
});

describe('a blank', () => {
  const commands = { command: 'db load --dump-id 4.1 --into db-4.1 <host>', rehearsal: 'db load --dump-id=4.1 441' };
  const selection = { field: 'command', start: 18, end: 21 } as const;

  it('is named after its option, and never like another blank', () => {
    expect(proposeBlankName(commands, selection)).toBe('dump id');
    expect(proposeBlankName({ ...commands, rehearsal: 'echo <dump id>' }, selection)).toBe('dump id 2');
  });

  it('replaces whole words in both forms', () => {
    expect(makeBlank(commands, selection, 'Dump ID')).toEqual({
      command: 'db load --dump-id <dump id> --into db-4.1 <host>',
      rehearsal: 'db load --dump-id=<dump id> 441',
    });
  });
});

describe('a selection of several items', () => {
  const selectingRange = [selecting('call'), (state: EditorState) => selectUpTo(state, 'wait')];

  it('gives its steps one type and one owner, but not one title', () => {
    const filling = [setKind('approval'), fillStep('wait', { owner: 'CTO' }), fillStep('wait', { title: 'Sign' })];
    expect(after(...selectingRange, ...filling).draft.items.slice(1)).toMatchObject([
      { kind: 'approval', owner: 'CTO', title: 'Call the provider' },
      { type: 'text' },
      { kind: 'approval', owner: 'CTO', title: 'Sign' },
      { kind: 'manual', owner: '' },
    ]);
  });

  it('becomes text in one undo step', () => {
    const changed = after(...selectingRange, actOn('call', ITEM_ACTIONS.makeText));
    expect(changed.draft.items.map(({ type }) => type)).toEqual(['heading', 'text', 'text', 'text', 'step']);
    expect(undo(changed).draft).toBe(FIRST.draft);
  });
});
