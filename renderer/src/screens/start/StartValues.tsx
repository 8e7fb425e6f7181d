/** Shows the run's parameters. Those that need input are expanded, and the rest are collapsed. */
import { type ReactNode, useState } from 'react';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { needsConfirmation } from './start-draft.ts';
import { ParamFields, type ParamFieldsProps } from './ParamFields.tsx';
import { VALUES } from './texts.ts';

interface StartValuesProps extends Omit<ParamFieldsProps, 'questions' | 'legend'> {
  prepared: MethodResult<'run.prepare'>;
  mode: Mode;
  /** Content shown below the expanded parameters. */
  children: ReactNode;
}

export function StartValues({ prepared, mode, children, ...fields }: StartValuesProps) {
  const { questions, confirm = [], fixed = [] } = prepared;
  const free = questions.filter(({ name }) => !fixed.includes(name));
  // Computed once so that a field does not collapse while it is being edited. Values typed earlier do not count as
  // "already set".
  const [asked] = useState(
    () =>
      new Set([
        ...free
          .filter(({ name, problem }) => problem !== null || Object.hasOwn(fields.values, name))
          .map(({ name }) => name),
        ...(needsConfirmation(prepared, mode) ? confirm : []),
      ]),
  );
  const [empty] = useState(() => free.filter(({ problem }) => problem !== null).length);
  const open = free.filter(({ name }) => asked.has(name));
  const folded = free.filter(({ name }) => !asked.has(name));
  const changed = folded.filter(({ name }) => Object.hasOwn(fields.values, name)).length;
  return (
    <>
      <ParamFields legend={VALUES.open(empty, asked.size - empty)} questions={open} {...fields} />
      {children}
      {questions.length > open.length && (
        <details className="folded">
          <summary>{VALUES.folded(questions.length - open.length - changed, changed)}</summary>
          <ParamFields legend={VALUES.changeable} questions={folded} {...fields} />
          <ul className="fixed-values s13 t2">
            {questions
              .filter(({ name }) => fixed.includes(name))
              .map((question) => (
                <li key={question.name}>{VALUES.fixed(question, mode)}</li>
              ))}
          </ul>
        </details>
      )}
    </>
  );
}
