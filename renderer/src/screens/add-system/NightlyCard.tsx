/** The nightly test, and the settings that all selected systems share. */
import { useState } from 'react';
import { describeObjectives, selectedDetails, type ServerProposal } from '../../../../electron/contract/add-server.ts';
import { answerProblem, SYSTEM_QUESTIONS } from '../../../../electron/contract/system-answers.ts';
import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { FormDialog, useForm } from '../../components/FormDialog.tsx';
import { useCall } from '../../engine-context.ts';
import { NIGHTLY, SETTINGS } from './texts.ts';

interface Props {
  proposal: ServerProposal;
  isWanted: boolean;
  onWanted(isWanted: boolean): void;
  onChanged(): void;
}

export function NightlyCard({ proposal, isWanted, onWanted, onChanged }: Props) {
  const { at, is_scheduled: isScheduled } = proposal.nightly;
  const [isEditing, setEditing] = useState(false);
  const selected = selectedDetails(proposal);
  if (selected.length === 0) return null;
  return (
    <section className="card row wrap nightly-line s13" aria-label={NIGHTLY.title}>
      {isScheduled ? (
        <p className="med grow">{NIGHTLY.scheduled(at)}</p>
      ) : (
        <>
          <label className="tick med">
            <input type="checkbox" checked={isWanted} onChange={(event) => onWanted(event.target.checked)} />
            {NIGHTLY.offer(at)}
          </label>
          <p className="t3 grow">{NIGHTLY.installs}</p>
        </>
      )}
      <p className="t2">{describeObjectives(proposal)}</p>
      <Button look="quiet" label={NIGHTLY.changeTitle} onPress={() => setEditing(true)}>
        {NIGHTLY.change}
      </Button>
      {isEditing && (
        <SharedSettingsDialog proposal={proposal} onChanged={onChanged} onClose={() => setEditing(false)} />
      )}
    </section>
  );
}

function SharedSettingsDialog({
  proposal,
  onChanged,
  onClose,
}: Pick<Props, 'proposal' | 'onChanged'> & { onClose(): void }) {
  const selected = selectedDetails(proposal);
  const shared = (name: 'rto' | 'rpo' | 'into'): string => {
    const [value = '', ...others] = new Set(selected.map(({ settings }) => settings[name]));
    return others.length === 0 ? value : '';
  };
  const { form, field } = useForm({ rto: shared('rto'), rpo: shared('rpo'), into: shared('into') });
  const filled = Object.fromEntries(Object.entries(form).filter(([, value]) => value.trim() !== ''));
  const problemOf = (name: 'rto' | 'rpo') => (name in filled ? answerProblem(name, form[name].trim()) : null);
  const submit = useCall('add.edit-all', filled, () => {
    onChanged();
    onClose();
  });
  return (
    <FormDialog
      id="change shared settings"
      title={NIGHTLY.changeTitle}
      label={NIGHTLY.apply}
      missing={problemOf('rto') ?? problemOf('rpo') ?? undefined}
      submit={submit}
      onClose={onClose}
    >
      <p className="t2">{SETTINGS.objectives}</p>
      <TextField label={SYSTEM_QUESTIONS.rto.label} placeholder={NIGHTLY.unchanged} autoFocus {...field('rto')} />
      <TextField label={SYSTEM_QUESTIONS.rpo.label} placeholder={NIGHTLY.unchanged} {...field('rpo')} />
      {selected.some((one) => one.proposal.change === 'new') && (
        <TextField label={SETTINGS.into} placeholder={NIGHTLY.unchanged} mono {...field('into')} />
      )}
    </FormDialog>
  );
}
