/** The wizard steps for choosing the threshold, the number of shares and the custodians. */
import { useState } from 'react';
import { MAX_SHEETS } from '../../../../../electron/contract/escrow-sheets.ts';
import type { EscrowSetupView } from '../../../../../electron/contract/sheet-methods.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { RadioField, SelectField, TextField } from '../../../components/Fields.tsx';
import { emptyToNull, firstMissing } from '../../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../../components/NameField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useCall, useQuery } from '../../../engine-context.ts';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { COUNT, MAKE, PEOPLE } from './texts.ts';

export interface Plan {
  threshold: number;
  total: number;
  people: readonly string[];
}

interface PlanProps {
  way: WizardState;
  plan: Plan;
  onChange(plan: Plan): void;
}

const fromTwoTo = (most: number) =>
  Array.from({ length: most - 1 }, (_, at) => ({ value: String(at + 2), label: String(at + 2) }));

export function CountStep({
  way,
  plan,
  warnings,
  wrapping,
  onChange,
  onDone,
}: PlanProps & { warnings: readonly string[]; wrapping: string | null; onDone(): void }) {
  const { threshold, total } = plan;
  const problem = useQuery('sheets.programs', {}).result?.split_problem ?? null;
  const isSplit = total > 1;
  return (
    <MakeFrame
      way={way}
      step="count"
      title={COUNT.title}
      lead={COUNT.lead}
      actions={
        <PrimaryButton
          id="count sheets"
          label={COUNT.submit}
          missing={isSplit && problem !== null ? COUNT.needProgram : undefined}
          onPress={onDone}
        />
      }
    >
      <div className="make-form">
        {warnings.map((warning) => (
          <Notice key={warning} tone="amber">
            {warning}
          </Notice>
        ))}
        <RadioField
          legend={COUNT.legend}
          value={isSplit ? 'split' : 'sealed'}
          onChange={(kind) =>
            onChange({ ...plan, ...(kind === 'split' ? { threshold: 3, total: 5 } : { threshold: 1, total: 1 }) })
          }
          options={[
            { value: 'split', ...COUNT.split },
            { value: 'sealed', ...COUNT.sealed },
          ]}
        />
        {isSplit && (
          <div className="two-fields">
            <SelectField
              label={COUNT.threshold}
              value={String(threshold)}
              options={fromTwoTo(total)}
              onChange={(value) => onChange({ ...plan, threshold: Number(value) })}
            />
            <SelectField
              label={COUNT.total}
              value={String(total)}
              options={fromTwoTo(MAX_SHEETS)}
              onChange={(value) =>
                onChange({ ...plan, total: Number(value), threshold: Math.min(threshold, Number(value)) })
              }
            />
          </div>
        )}
        {isSplit && wrapping !== null && <Notice tone="amber">{wrapping}</Notice>}
        {isSplit && threshold === total && <Notice tone="amber">{COUNT.noSpare}</Notice>}
        {isSplit && problem !== null && <Notice tone="red">{problem}</Notice>}
      </div>
    </MakeFrame>
  );
}

export function PeopleStep({
  way,
  plan,
  onChange,
  onBack,
  onDone,
}: PlanProps & { onBack(): void; onDone(making: EscrowSetupView): void }) {
  const [by, setBy] = useYourName();
  const [organisation, setOrganisation] = useState('');
  const names = Array.from({ length: plan.total }, (_, at) => plan.people[at] ?? '');
  const people = names.map((name) => name.trim());
  const split = useCall(
    'sheets.split',
    { threshold: plan.threshold, people, organisation: emptyToNull(organisation), by: by.trim() },
    onDone,
  );
  return (
    <MakeFrame
      way={way}
      step="people"
      title={PEOPLE.title(plan.total)}
      lead={PEOPLE.lead}
      error={split.error}
      actions={
        <>
          <Button onPress={onBack}>{MAKE.back}</Button>
          <PrimaryButton
            id="make sheets"
            label={PEOPLE.submit}
            missing={firstMissing([!people.includes(''), PEOPLE.needNames], [by, PEOPLE.needYou])}
            busy={split.busy}
            onPress={split.run}
          />
        </>
      }
    >
      <div className="make-form">
        <div className="two-fields">
          {names.map((name, at) => (
            <NameField
              key={at}
              label={PEOPLE.sheet(at + 1)}
              value={name}
              autoFocus={at === 0}
              onChange={(typed) => onChange({ ...plan, people: names.with(at, typed) })}
            />
          ))}
        </div>
        <div className="two-fields">
          <TextField {...PEOPLE.organisation} value={organisation} onChange={setOrganisation} />
          <NameField value={by} onChange={setBy} />
        </div>
      </div>
    </MakeFrame>
  );
}
