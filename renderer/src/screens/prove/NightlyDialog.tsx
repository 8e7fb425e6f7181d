import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { FormDialog, useForm } from '../../components/FormDialog.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useCall } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import type { TimerView } from '../../../../electron/contract/prove-methods.ts';
import { PathField } from '../../components/PathField.tsx';
import { NIGHTLY } from './texts.ts';

export function NightlyDialog({
  timer,
  needsPassphrase,
  onClose,
}: {
  timer: TimerView | null;
  needsPassphrase: boolean;
  onClose(): void;
}) {
  const { form, field } = useForm({ at: timer?.at ?? '03:30', mail: '', webhook_file: '', prometheus: '' });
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
          {NIGHTLY.replaces} <span className="mono s12">{escapeInvisible(timer.command)}</span>
        </p>
      )}
      {needsPassphrase && <Notice tone="amber">{NIGHTLY.typedPassphrase}</Notice>}
      <div className="field-columns">
        <TextField autoFocus required label={NIGHTLY.at} {...field('at')} />
        <TextField {...NIGHTLY.mail} {...field('mail')} />
      </div>
      <PathField label={NIGHTLY.webhook} {...field('webhook_file')} />
      <TextField mono label={NIGHTLY.prometheus} {...field('prometheus')} />
      {`${form.mail}${form.webhook_file}${form.prometheus}`.trim() === '' && (
        <Notice tone="amber">{NIGHTLY.nobody}</Notice>
      )}
    </FormDialog>
  );
}
