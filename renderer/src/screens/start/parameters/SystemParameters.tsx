/** Shows a run's parameters. Those that need input are expanded, and the rest are collapsed. */
import { type ReactNode, useState } from 'react';
import type { RunPreparation } from '../../../../../electron/contract/run-methods.ts';
import type { Mode } from '../../../../../electron/contract/vocabulary.ts';
import type { RunbookValues } from '../param-values.ts';
import { ParamFields } from '../ParamFields.tsx';
import { needsConfirmation } from '../start-draft.ts';
import { VALUES } from '../texts.ts';

interface SystemParametersProps {
  mode: Mode;
  run: RunPreparation;
  values: RunbookValues;
  /** The system's name, if the form has several. */
  name?: string | undefined;
  /** Parameters that may have caused a failed check. They are expanded, and stay so. */
  suspects?: readonly string[];
  /** Hides everything that does not need input. */
  isBrief?: boolean;
  /** Further fields of the collapsed part. They are only rendered once it is opened. */
  more?: ReactNode;
}

/** Key this component by runbook. */
export function SystemParameters({
  mode,
  run,
  values,
  name,
  suspects = [],
  isBrief = false,
  more = null,
}: SystemParametersProps) {
  const { questions, confirm = [], fixed = [] } = run;
  const fields = { values: values.typed, onChange: values.setJudged, onType: values.setTyped };
  const free = questions.filter((one) => !fixed.includes(one.name));
  const [isOpen, setOpen] = useState(false);
  // Computed once so that a field does not collapse while it is being edited. Values typed earlier do not count as
  // "already set".
  const [asked, setAsked] = useState(
    () =>
      new Set([
        ...free.filter((one) => one.problem !== null || Object.hasOwn(values.typed, one.name)).map((one) => one.name),
        ...(needsConfirmation(run, mode) ? confirm : []),
      ]),
  );
  if (suspects.some((one) => !asked.has(one))) setAsked(new Set([...asked, ...suspects]));
  const [empty] = useState(() => free.filter(({ problem }) => problem !== null).length);
  const open = free.filter((one) => asked.has(one.name));
  const folded = free.filter((one) => !asked.has(one.name));
  const changed = folded.filter((one) => Object.hasOwn(values.typed, one.name)).length;
  const isFoldShown = !isBrief && (questions.length > open.length || more !== null);
  const summary = VALUES.folded(questions.length - open.length - changed, changed, more !== null);
  return (
    <div className="system-parameters">
      <ParamFields legend={VALUES.of(name, VALUES.open(empty, open.length - empty))} questions={open} {...fields} />
      {isFoldShown && (
        <details className="folded" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>{VALUES.of(name, summary)}</summary>
          <div className="stack loose">
            {isOpen && more}
            <ParamFields legend={VALUES.changeable} questions={folded} {...fields} />
            <ul className="fixed-values s13 t2">
              {questions
                .filter((one) => fixed.includes(one.name))
                .map((question) => (
                  <li key={question.name}>{VALUES.fixed(question, mode)}</li>
                ))}
            </ul>
          </div>
        </details>
      )}
    </div>
  );
}
