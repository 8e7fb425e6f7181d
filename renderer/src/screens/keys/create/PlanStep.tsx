/** The wizard step for choosing the threshold, the number of shares and the custodians. */
import type { SplitDetails } from '../../../../../electron/contract/key-register.ts';
import { MAX_SHEETS } from '../../../../../electron/contract/share-sheets.ts';
import type { ChosenKeyView, SharesSetupView } from '../../../../../electron/contract/sheet-methods.ts';
import { SNAPSHOT_ESCROW } from '../../../../../electron/contract/snapshot.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { SelectField, TextField } from '../../../components/Fields.tsx';
import { emptyToNull, firstMissing } from '../../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../../components/NameField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { PEOPLE } from './texts.ts';

export interface Plan extends SplitDetails {
  total: number;
}

interface PlanProps {
  way: WizardState;
  plan: Plan;
  /** Null for the kit's key, which needs no step of its own. */
  chosen: ChosenKeyView | null;
  onChange(plan: Plan): void;
  onDone(making: SharesSetupView): void;
}

const KIT_KEY = {
  key: SNAPSHOT_ESCROW,
  as: 'new',
  from: { snapshots: true },
  backups: null,
  is_unused: false,
} as const;

const fromTwoTo = (most: number) =>
  Array.from({ length: most - 1 }, (_, at) => ({ value: String(at + 2), label: String(at + 2) }));

function listWarnings({ threshold, total }: Plan, chosen: ChosenKeyView | null): string[] {
  const ofSplit = [chosen?.wrapping ?? null, threshold === total ? PEOPLE.noSpare : null];
  return [...(chosen?.warnings ?? []), ...(total === 1 ? [PEOPLE.sealedWarning] : ofSplit)].filter(
    (one) => one !== null,
  );
}

export function PlanStep({ way, plan, chosen, onChange, onDone }: PlanProps) {
  const { client } = useEngine();
  const { threshold, total, organisation } = plan;
  const programs = useQuery('sheets.programs', {}).result;
  const problem = total === 1 ? null : (programs?.split_problem ?? null);
  const [by, setBy] = useYourName();
  const names = Array.from({ length: total }, (_, at) => plan.people[at] ?? '');
  const locations = names.map((_, at) => plan.locations[at] ?? '');
  const people = names.map((name) => name.trim());
  const setTotal = (count: number): void =>
    onChange({ ...plan, total: count, threshold: Math.min(Math.max(2, threshold), count) });
  const split = useAction(async () => {
    if (chosen === null) await client.call('sheets.choose-key', KIT_KEY);
    const request = {
      threshold,
      people,
      locations: locations.map(emptyToNull),
      organisation: emptyToNull(organisation),
      by: by.trim(),
    };
    onDone(await client.call('sheets.split', request));
  });
  const missing = firstMissing(
    [problem === null, PEOPLE.needProgram],
    [!people.includes(''), PEOPLE.needNames],
    [by, PEOPLE.needYou],
  );
  return (
    <MakeFrame
      way={way}
      step="people"
      title={PEOPLE.title(total)}
      lead={PEOPLE.lead}
      error={split.error}
      actions={
        <PrimaryButton id="make sheets" label={PEOPLE.submit} missing={missing} busy={split.busy} onPress={split.run} />
      }
    >
      <div className="make-form">
        <div className="two-fields">
          <SelectField
            label={PEOPLE.total}
            value={String(total)}
            options={[{ value: '1', label: PEOPLE.sealed }, ...fromTwoTo(MAX_SHEETS)]}
            onChange={(value) => setTotal(Number(value))}
          />
          {total > 1 && (
            <SelectField
              label={PEOPLE.threshold}
              value={String(threshold)}
              options={fromTwoTo(total)}
              onChange={(value) => onChange({ ...plan, threshold: Number(value) })}
            />
          )}
        </div>
        {listWarnings(plan, chosen).map((warning) => (
          <Notice key={warning} tone="amber">
            {warning}
          </Notice>
        ))}
        {problem !== null && <Notice tone="red">{problem}</Notice>}
        {names.map((name, at) => (
          <div key={at} className="two-fields">
            <NameField
              label={PEOPLE.sheet(at + 1)}
              value={name}
              autoFocus={at === 0}
              onChange={(typed) => onChange({ ...plan, people: names.with(at, typed) })}
            />
            <TextField
              label={PEOPLE.location(at + 1)}
              value={locations[at] ?? ''}
              onChange={(typed) => onChange({ ...plan, locations: locations.with(at, typed.slice(0, 200)) })}
            />
          </div>
        ))}
        <div className="two-fields">
          <TextField
            {...PEOPLE.organisation}
            value={organisation}
            onChange={(typed) => onChange({ ...plan, organisation: typed })}
          />
          <NameField value={by} onChange={setBy} />
        </div>
      </div>
    </MakeFrame>
  );
}
