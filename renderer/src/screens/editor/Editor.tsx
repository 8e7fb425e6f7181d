/** The editor: the document on the left, and its checklist on the right. */
import { useMemo, useState, useEffect } from 'react';
import { flushSync } from 'react-dom';
import { isStep } from '../../../../electron/contract/editor/edits.ts';
import {
  findDefaultRestoring,
  listRunbooks,
  type RunbookPart,
} from '../../../../electron/contract/editor/runbook-parts.ts';
import type { DraftProblem, OpenedDraft } from '../../../../electron/contract/editor/methods.ts';
import { Page } from '../../app/Page.tsx';
import type { Route } from '../../app/route.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Checklist } from './Checklist.tsx';
import { DocumentPane } from './DocumentPane.tsx';
import {
  findItem,
  listSelected,
  startState,
  type Apply,
  type EditorState,
  FRONT_KEY,
  redo,
  undo,
} from './editor-state.ts';
import { EditorFoot } from './EditorFoot.tsx';
import { EditorHead } from './EditorHead.tsx';
import { Problems, Secrets } from './Review.tsx';
import { StepForm, FORM_KINDS } from './StepForm.tsx';
import './editor.css';
import type { MethodName, MethodParams, MethodResult } from '../../../../electron/contract/methods.ts';
import { useQuery } from '../../engine-context.ts';
import type { StepItem } from '../../../../electron/contract/editor/draft.ts';
import { listShortcuts, usePrimaryShortcut, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { ITEM_ACTIONS, selectNeighbour, setKind } from './item-actions.ts';
import { FIELD_SELECTOR, focusPane, type PaneName } from './Pane.tsx';
import { editText, finishText } from './text-editing.ts';
import { EDITOR, KINDS, STEP_FORM } from './texts.ts';

const NO_PROBLEMS: readonly DraftProblem[] = [];

/** Returns the runbook that the checklist shows. It follows the selection. */
function useShownRunbook(parts: readonly RunbookPart[], selected: string | null): RunbookPart | undefined {
  const [heading, setHeading] = useState<string | undefined>(undefined);
  const having = parts.filter(({ items }) => items.some(({ key }) => key === selected));
  const candidates = having.length > 0 ? having : parts;
  const shown = candidates.find((part) => part.heading?.key === heading) ?? candidates[0];
  if (shown?.heading?.key !== heading) setHeading(shown?.heading?.key);
  return shown;
}

/** A step that several runbooks share has its number in the last of them. */
function numberSteps(parts: readonly (RunbookPart | undefined)[]): Map<string, number> {
  return new Map(parts.flatMap((part) => part?.items.filter(isStep).map(({ key }, index) => [key, index + 1]) ?? []));
}

export function Editor({ opened, from }: { opened: OpenedDraft; from: Route }) {
  const [first] = useState(opened.draft);
  const [state, apply] = useState(() => startState(first));
  const { draft, selected } = state;
  const { setting } = opened;
  const request = useMemo(() => ({ draft }), [draft]);
  const review = useDebouncedQuery('editor.review', request);
  const found = review.result?.problems ?? NO_PROBLEMS;
  const problems = useMemo(() => Map.groupBy(found, ({ key }) => key), [found]);
  const parts = useMemo(() => listRunbooks(draft.items), [draft.items]);
  const shown = useShownRunbook(parts, selected);
  const steps = shown?.items.filter(isStep) ?? [];
  const shownIndex = shown === undefined ? 0 : parts.indexOf(shown);
  const shared = new Set(parts.find((part) => part !== shown)?.items);
  const { onMove, onAddStep } = useEditorKeys(state, steps, apply);
  const step = findItem(state, selected);
  const range = new Set(state.anchor === null ? [] : listSelected(state));
  return (
    <Page className="editor">
      <EditorHead state={state} systems={setting.systems} parts={parts} shownIndex={shownIndex} apply={apply} />
      <div className="editor-notices">
        {setting.readOnly !== null && <Notice tone="amber">{setting.readOnly}</Notice>}
        <Secrets secrets={review.result?.secrets ?? []} harmless={draft.harmless} apply={apply} />
      </div>
      <div className="editor-panes">
        <DocumentPane
          state={state}
          range={range}
          numbers={numberSteps([...parts, shown])}
          problems={problems}
          notes={opened.notes}
          apply={apply}
          onMove={onMove}
        />
        <Checklist
          steps={steps}
          selected={selected}
          shared={shared}
          range={range}
          defaultRestoring={shown !== undefined && draft.file === null ? findDefaultRestoring(shown) : undefined}
          problems={problems}
          apply={apply}
          onMove={onMove}
          onAddStep={onAddStep}
        >
          {step?.type === 'step' && (
            <StepForm
              key={step.key}
              step={step}
              steps={steps}
              items={draft.items}
              setting={setting}
              isReadOnly={review.isCurrent ? review.result?.readOnlyCommands.includes(step.key) : undefined}
              apply={apply}
            />
          )}
        </Checklist>
      </div>
      {/* These come and go, so they must not shift the passages under the pointer. An empty checklist has its own advice. */}
      <div className="editor-notices">
        <ErrorMessage error={review.error} />
        {steps.length > 0 && <Problems problems={problems.get(null)} />}
      </div>
      <EditorFoot
        draft={draft}
        items={shown?.items ?? []}
        shownIndex={shownIndex}
        isChanged={draft !== first}
        readOnly={setting.readOnly}
        error={found.find(({ severity }) => severity === 'error')}
        isReviewed={review.isCurrent}
        from={from}
        apply={apply}
      />
    </Page>
  );
}

const PAUSE_MS = 250;

/**
 * A debounced query. The previous result stays visible until the new one arrives.
 * @param params Must keep its identity while its contents are unchanged.
 */
function useDebouncedQuery<M extends MethodName>(method: M, params: MethodParams<M>) {
  const [settled, setSettled] = useState(params);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(params), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [params]);
  const { result, error } = useQuery(method, settled);
  const [last, setLast] = useState<MethodResult<M> | null>(null);
  if (result !== null && result !== last) setLast(result);
  return { result: result ?? last, error, isCurrent: settled === params && result !== null };
}

const activePane = (): PaneName => (document.activeElement?.closest('.editor-checklist') ? 'checklist' : 'document');

function focusTitle(): void {
  const title = document.querySelector<HTMLInputElement>('.step-form input');
  title?.focus();
  title?.select();
}

/** Binds the editor's keys. Enter never saves, because it also ends the typing in a field. */
function useEditorKeys(state: EditorState, steps: readonly StepItem[], apply: Apply) {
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
