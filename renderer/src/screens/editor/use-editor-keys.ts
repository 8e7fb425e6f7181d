/** Binds the editor's keys. Enter never saves, because it also ends the typing in a field. */
import { useEffect } from 'react';
import { flushSync } from 'react-dom';
import type { StepItem } from '../../../../electron/contract/editor/draft.ts';
import { listShortcuts, usePrimaryShortcut, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { type Apply, type EditorState, findItem, FRONT_KEY, redo, undo } from './editor-state.ts';
import { ITEM_ACTIONS, selectNeighbour, setKind } from './item-actions.ts';
import { FIELD_SELECTOR, focusPane, type PaneName } from './Pane.tsx';
import { FORM_KINDS } from './StepForm.tsx';
import { editText, finishText } from './text-editing.ts';
import { EDITOR, KINDS, STEP_FORM } from './texts.ts';

const activePane = (): PaneName => (document.activeElement?.closest('.editor-checklist') ? 'checklist' : 'document');

function focusTitle(): void {
  const title = document.querySelector<HTMLInputElement>('.step-form input');
  title?.focus();
  title?.select();
}

export function useEditorKeys(state: EditorState, steps: readonly StepItem[], apply: Apply) {
  // This runs after the page has taken the focus, and whenever the focused control has gone.
  useEffect(() => {
    if (document.activeElement?.matches('body, main') === true) focusPane('document');
  }, [state]);
  const onMove = (by: 1 | -1, isExtending = false): void => {
    const all = [FRONT_KEY, ...state.draft.items.map(({ key }) => key)];
    apply(selectNeighbour(activePane() === 'checklist' ? steps.map(({ key }) => key) : all, by, isExtending));
  };
  const onAddStep = (): void => {
    flushSync(() => apply((old) => ITEM_ACTIONS.addStep.change(finishText(old))));
    focusTitle();
  };
  const leaveField = (): void => {
    focusPane(activePane());
    apply(finishText);
  };
  usePrimaryShortcut('editor', EDITOR.open, false, () => {
    if (document.activeElement?.matches(FIELD_SELECTOR) === true) leaveField();
    else if (findItem(state, state.selected)?.type === 'step') focusTitle();
    else apply(editText);
  });
  useShortcuts([
    ...listShortcuts(EDITOR.item, onMove),
    { key: 'ArrowLeft', label: EDITOR.toDocument, run: () => focusPane('document') },
    { key: 'ArrowRight', label: EDITOR.toChecklist, run: () => focusPane('checklist') },
    { key: 'Escape', label: EDITOR.leaveField, run: leaveField },
    ...Object.values(ITEM_ACTIONS).map((action) => ({
      key: action.key,
      label: action.help,
      run: action === ITEM_ACTIONS.addStep ? onAddStep : () => apply((old) => action.change(finishText(old))),
    })),
    ...FORM_KINDS.map((kind, index) => ({
      key: String(index + 1),
      label: STEP_FORM.setKind(KINDS[kind]),
      run: () => apply((old) => setKind(kind)(finishText(old))),
    })),
    { key: 'z', ctrl: true, shift: true, label: EDITOR.redo, run: () => apply(redo) },
    { key: 'z', ctrl: true, label: EDITOR.undo, run: () => apply((old) => undo(finishText(old))) },
  ]);
  return { onMove, onAddStep };
}
