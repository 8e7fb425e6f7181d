/** Corrects the name, the objectives and the schedule that were read from a plan. */
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { DRILL_INTERVALS, type ImportChoices, ImportFacts } from '../../../../electron/contract/plan-import.ts';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { emptyToNull, FormDialog, useForm } from '../../components/FormDialog.tsx';
import { FACTS } from './texts.ts';

interface Props {
  facts: ImportFacts;
  systems: readonly SystemRow[];
  /** Gets only what the user has changed. */
  onApply(changed: ImportChoices['facts']): void;
  onClose(): void;
}

export function FactsDialog({ facts, systems, onApply, onClose }: Props) {
  const { form, field } = useForm({
    ...facts,
    rto: facts.rto ?? '',
    rpo: facts.rpo ?? '',
    attach_to: facts.attach_to ?? '',
  });
  const typed = {
    ...form,
    rto: emptyToNull(form.rto),
    rpo: emptyToNull(form.rpo),
    attach_to: emptyToNull(form.attach_to),
  };
  const parsed = ImportFacts.safeParse(typed).data;
  const run = (): void => {
    const before = new Map(Object.entries(facts));
    const changed = Object.entries(parsed ?? {}).filter(([name, value]) => before.get(name) !== value);
    onApply(ImportFacts.partial().parse(Object.fromEntries(changed)));
    onClose();
  };
  const intervals = Object.entries(DRILL_INTERVALS).map(([value, words]) => ({ value, label: FACTS.every(words) }));
  const owners = [
    { value: '', label: FACTS.newSystem },
    ...systems.map(({ system, title }) => ({ value: system, label: title })),
  ];
  return (
    <FormDialog
      id="import facts"
      title={FACTS.title}
      label={FACTS.apply}
      missing={parsed === undefined ? FACTS.invalid : undefined}
      submit={{ run, busy: false, error: null }}
      onClose={onClose}
    >
      <TextField label={FACTS.name} autoFocus {...field('title')} />
      <TextField label={FACTS.rto} hint={FACTS.duration} {...field('rto')} />
      <TextField label={FACTS.rpo} hint={FACTS.duration} {...field('rpo')} />
      <SelectField label={FACTS.drill} options={intervals} {...field('drill_every')} />
      {systems.length > 0 && <SelectField label={FACTS.system} options={owners} {...field('attach_to')} />}
    </FormDialog>
  );
}
