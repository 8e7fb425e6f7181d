/**
 * The form for all fields of an inject. Change its `key` to edit a different inject, and validate with
 * `missingInInject`.
 */
import { useState } from 'react';
import type { ExerciseInject } from '../../../../electron/contract/tabletop/plan.ts';
import { SelectField, TextArea, TextField } from '../../components/Fields.tsx';
import {
  applyInjectDraft,
  type ExpectationDraft,
  type InjectDraft,
  NEW_EXPECTATION,
  toInjectDraft,
} from './inject-draft.ts';
import { INJECT_FORM } from './texts.ts';
import './inject-form.css';

interface InjectFormProps {
  inject: ExerciseInject;
  onChange(inject: ExerciseInject): void;
  /** Steps that the inject can be attached to. Omitted for a scenario, which has no steps. */
  steps?: readonly { value: string; label: string }[];
}

const MAX_EXPECTATIONS = 10;

/** Always shows one empty row for the next expected action. */
function ExpectationRows({
  rows,
  onChange,
}: {
  rows: readonly ExpectationDraft[];
  onChange(rows: ExpectationDraft[]): void;
}) {
  const shown = rows.at(-1)?.action === '' || rows.length >= MAX_EXPECTATIONS ? rows : [...rows, NEW_EXPECTATION];
  return shown.map((row, index) => {
    const field = (name: 'action' | 'within') => ({
      value: row[name],
      onChange: (value: string) => onChange(shown.with(index, { ...row, [name]: value })),
    });
    return (
      <div key={index} className="expectation-row">
        <TextField label={INJECT_FORM.action(index + 1)} {...field('action')} />
        <TextField label={INJECT_FORM.within(index + 1)} placeholder={INJECT_FORM.noLimit} {...field('within')} />
      </div>
    );
  });
}

function StepFields({ inject, onChange, steps = [] }: InjectFormProps) {
  const { after: _after, ...untied } = inject;
  const { affects: _affects, outcome = 'fail', ...harmless } = inject;
  const affected = inject.affects?.[0] ?? '';
  const options = [INJECT_FORM.noStep, ...steps];
  return (
    <>
      <SelectField
        label={INJECT_FORM.after}
        options={options}
        value={inject.after ?? ''}
        onChange={(after) => onChange(after === '' ? untied : { ...inject, after })}
      />
      <div className="pair2">
        <SelectField
          label={INJECT_FORM.affects}
          options={
            options.some(({ value }) => value === affected)
              ? options
              : [...options, { value: affected, label: affected }]
          }
          value={affected}
          onChange={(step) => onChange(step === '' ? harmless : { ...inject, affects: [step], outcome })}
        />
        {affected !== '' && (
          <SelectField
            {...INJECT_FORM.outcome}
            value={outcome}
            onChange={(chosen) => onChange({ ...inject, outcome: chosen })}
          />
        )}
      </div>
    </>
  );
}

export function InjectForm({ inject, onChange, steps = [] }: InjectFormProps) {
  const [draft, setDraft] = useState(() => toInjectDraft(inject));
  const put = (change: Partial<InjectDraft>): void => {
    setDraft({ ...draft, ...change });
    onChange(applyInjectDraft(inject, { ...draft, ...change }));
  };
  const field = (name: Exclude<keyof InjectDraft, 'expect'>) => ({
    value: draft[name],
    onChange: (value: string) => put({ [name]: value }),
  });
  return (
    <div className="stack loose">
      <TextField label={INJECT_FORM.title} {...field('title')} autoFocus={inject.title === ''} required />
      <div className="pair2">
        <TextField {...INJECT_FORM.time} {...field('at')} />
        <TextField {...INJECT_FORM.for} {...field('for')} />
      </div>
      <TextArea label={INJECT_FORM.text} {...field('text')} />
      <TextArea label={INJECT_FORM.questions} {...field('questions')} />
      <ExpectationRows rows={draft.expect} onChange={(expect) => put({ expect })} />
      <TextArea label={INJECT_FORM.note} {...field('note')} rows={2} />
      <details className="folded">
        <summary>{INJECT_FORM.more}</summary>
        <div className="stack loose gap-top">
          <TextArea label={INJECT_FORM.hints} {...field('hints')} rows={2} />
          <TextField label={INJECT_FORM.see} {...field('see')} />
          {steps.length > 0 && <StepFields inject={inject} onChange={onChange} steps={steps} />}
        </div>
      </details>
    </div>
  );
}
