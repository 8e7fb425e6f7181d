/** The right half of the editor: the steps of one runbook, with the form of the selected one. */
import { type DragEvent, memo, type ReactNode } from 'react';
import type { Item, StepItem } from '../../../../electron/contract/editor/draft.ts';
import type { DraftProblem } from '../../../../electron/contract/editor/methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { durationText } from '../runbooks/texts.ts';
import type { Apply } from './editor-state.ts';
import { dropStep } from './item-actions.ts';
import { Pane, rowId } from './Pane.tsx';
import { Problems, type ProblemsByKey } from './Review.tsx';
import { select, selectUpTo } from './text-editing.ts';
import { ACTIONS, CHECKLIST, FACTS, KINDS } from './texts.ts';

const DRAGGED_STEP = 'application/x-blackstart-step';

interface RowProps {
  step: StepItem;
  number: number;
  isShared: boolean;
  isInRange: boolean;
  restoresByDefault: boolean;
  problems: readonly DraftProblem[] | undefined;
  /** Only the selected step has one. */
  form: ReactNode;
  apply: Apply;
}

function describeStep({ step, isShared, restoresByDefault }: RowProps): string {
  const { kind, owner, planned, restoresService, isIrreversible } = step;
  const parts = [
    isShared && CHECKLIST.shared,
    kind !== 'manual' && KINDS[kind],
    kind === 'command' && isIrreversible && CHECKLIST.irreversible,
    owner,
    planned !== null && durationText(planned),
    restoresService && CHECKLIST.restores,
    restoresByDefault && FACTS.byDefault(CHECKLIST.restores),
  ];
  return parts.filter(Boolean).join(' · ');
}

const ChecklistRow = memo(function ChecklistRow(props: RowProps) {
  const { step, number, isInRange, problems, form, apply } = props;
  const { key } = step;
  const severity = problems?.find((problem) => problem.severity === 'error')?.severity ?? problems?.[0]?.severity;
  const allowDrop = (event: DragEvent): void => {
    if (event.dataTransfer.types.includes(DRAGGED_STEP)) event.preventDefault();
  };
  const drop = ({ dataTransfer }: DragEvent): void => {
    const dragged = dataTransfer.getData(DRAGGED_STEP);
    if (dragged !== '') apply(dropStep(dragged, key));
  };
  return (
    <li
      id={rowId('checklist', key)}
      aria-current={form !== null}
      data-in-range={isInRange || undefined}
      onDragOver={allowDrop}
      onDrop={drop}
    >
      <div
        className="checklist-row"
        draggable
        onDragStart={({ dataTransfer }) => dataTransfer.setData(DRAGGED_STEP, key)}
        onClick={({ shiftKey }) => apply((state) => (shiftKey ? selectUpTo(state, key) : select(state, key)))}
      >
        <span className="t3 tn">{number}</span>
        <span className="checklist-title cut">{step.title}</span>
        {severity !== undefined && (
          <>
            <Glyph tone={severity === 'error' ? 'red' : 'amber'} />
            <span className="sr">{CHECKLIST.severity[severity]}</span>
          </>
        )}
        <span className="checklist-facts s12 t3 cut">{describeStep(props)}</span>
      </div>
      {form !== null && (
        <div className="step-form">
          <Problems problems={problems} />
          {form}
        </div>
      )}
    </li>
  );
});

interface Props {
  steps: readonly StepItem[];
  selected: string | null;
  /** The items of another runbook of the draft. */
  shared: ReadonlySet<Item>;
  /** Empty unless several items are selected. */
  range: ReadonlySet<Item>;
  defaultRestoring: StepItem | undefined;
  problems: ProblemsByKey;
  apply: Apply;
  onMove(by: 1 | -1): void;
  onAddStep(): void;
  /** The form of the selected step. */
  children: ReactNode;
}

export function Checklist(props: Props) {
  const { steps, selected, shared, range, defaultRestoring, problems, apply, onMove, onAddStep, children } = props;
  const at = steps.findIndex(({ key }) => key === selected);
  return (
    <Pane
      name="checklist"
      title={CHECKLIST.title}
      selected={at < 0 ? null : selected}
      place={`${at} ${steps[at]?.kind}`}
      action={
        <>
          <span className="s12 t3 cut" role="status">
            {range.size > 0 ? CHECKLIST.several(range.size) : CHECKLIST.hint}
          </span>
          <Button onPress={onAddStep}>{ACTIONS.addStep.label}</Button>
        </>
      }
      onMove={onMove}
    >
      <ol>
        {steps.map((step, index) => (
          <ChecklistRow
            key={step.key}
            step={step}
            number={index + 1}
            isShared={shared.has(step)}
            isInRange={range.has(step)}
            restoresByDefault={step === defaultRestoring}
            problems={problems.get(step.key)}
            form={index === at ? children : null}
            apply={apply}
          />
        ))}
      </ol>
      {steps.length === 0 && <p className="editor-empty s13 t2">{CHECKLIST.empty}</p>}
    </Pane>
  );
}
