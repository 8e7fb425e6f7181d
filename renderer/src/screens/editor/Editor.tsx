/** The editor: the document on the left, and its checklist on the right. */
import { useMemo, useState } from 'react';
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
import { findItem, listSelected, startState } from './editor-state.ts';
import { EditorFoot } from './EditorFoot.tsx';
import { EditorHead } from './EditorHead.tsx';
import { Problems, Secrets } from './Review.tsx';
import { StepForm } from './StepForm.tsx';
import { useDebouncedQuery } from './use-debounced-query.ts';
import { useEditorKeys } from './use-editor-keys.ts';
import './editor.css';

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
