import { useState } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { FormDialog, useForm } from '../../components/FormDialog.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useCall, useQuery } from '../../engine-context.ts';
import { WEBHOOK_SERVICE_NAMES, WebhookService } from '../../../../electron/contract/nightly.ts';
import type { MethodParams } from '../../../../electron/contract/methods.ts';
import type { TimerView } from '../../../../electron/contract/prove-methods.ts';
import { PathField } from '../../components/PathField.tsx';
import { NIGHTLY } from './texts.ts';

const SERVICES = [
  { value: '' as const, label: NIGHTLY.byAddress },
  ...WebhookService.options.map((value) => ({ value, label: WEBHOOK_SERVICE_NAMES[value] })),
];

/** Without a keyring, the nightly run needs a passphrase file, which only the dialog asks for. */
export function NightlyNotice({ problems: given }: { problems?: string[] | undefined }) {
  const timer = useQuery('timer.view', {});
  const [step, setStep] = useState<'shown' | 'editing' | 'edited'>('shown');
  const problems = (step === 'shown' ? given : undefined) ?? timer.result?.warnings ?? [];
  const close = (): void => {
    setStep('edited');
    timer.reload();
  };
  return (
    <Notice tone={timer.result !== null && problems.length === 0 ? 'green' : 'amber'}>
      {timer.result === null ? NIGHTLY.notScheduled : NIGHTLY.isSet(timer.result, problems.length > 0)}{' '}
      <button type="button" className="plain link" onClick={() => setStep('editing')}>
        {NIGHTLY.configure}
      </button>
      {problems.map((problem) => (
        <p key={problem} className="anywhere">
          {problem}
        </p>
      ))}
      {step === 'editing' && <NightlyDialog timer={timer.result} onClose={close} />}
    </Notice>
  );
}

function NightlyDialog({ timer, onClose }: { timer: TimerView | null; onClose(): void }) {
  const { form, field } = useForm<MethodParams<'timer.set'>>({
    at: timer?.at ?? '03:30',
    mail: '',
    webhook_file: '',
    webhook_service: '',
    prometheus: '',
    vault_passphrase_file: '',
  });
  const set = useCall('timer.set', form, onClose);
  const remove = useCall('timer.remove', {}, onClose);
  return (
    <FormDialog
      id="set timer"
      title={NIGHTLY.title}
      label={NIGHTLY.submit(timer !== null)}
      submit={set}
      error={remove.error}
      more={
        timer !== null && (
          <Button look="danger" onPress={remove.run}>
            {NIGHTLY.remove}
          </Button>
        )
      }
      onClose={onClose}
    >
      <p className="t2">{NIGHTLY.what}</p>
      {timer !== null && (
        <p className="s13 anywhere">
          {NIGHTLY.replaces} <span className="mono s12">{timer.command}</span>
        </p>
      )}
      <div className="field-columns">
        <TextField autoFocus required label={NIGHTLY.at} {...field('at')} />
        <TextField {...NIGHTLY.mail} {...field('mail')} />
      </div>
      <PathField label={NIGHTLY.webhook} {...field('webhook_file')} />
      <div className="field-columns">
        <SelectField label={NIGHTLY.service} options={SERVICES} {...field('webhook_service')} />
        <TextField mono label={NIGHTLY.prometheus} {...field('prometheus')} />
      </div>
      <PathField label={NIGHTLY.vault} {...field('vault_passphrase_file')} />
      {set.busy && <p role="status">{NIGHTLY.trying}</p>}
      {`${form.mail}${form.webhook_file}${form.prometheus}`.trim() === '' && (
        <Notice tone="amber">{NIGHTLY.nobody}</Notice>
      )}
    </FormDialog>
  );
}
