/** The dialog for completing a step manually. It shows the command to run elsewhere and takes its pasted output. */
import { useState } from 'react';
import { MAX_PASTED_CHARACTERS } from '../../../../../electron/contract/run.ts';
import { formatShellScript } from '../../../command-line.ts';
import { CopyField, TextArea, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { useDraft } from '../../../drafts.ts';
import { describeMissingPrograms } from '../texts.ts';
import { submission, type StepDialogProps } from '../use-run.ts';
import { BY_HAND } from './texts.ts';

/** Parses an exit code. Returns null unless it is an integer from 0 to 255. */
function statusOf(text: string): number | null {
  const status = /^\d{1,3}$/u.test(text.trim()) ? Number(text.trim()) : Number.NaN;
  return status <= 255 ? status : null;
}

export function DoneByHandDialog({ run, step, onClose }: StepDialogProps) {
  const [reason, setReason, forgetReason] = useDraft(`done ${step.id}`);
  const [output, setOutput] = useState(''); // Not kept as a draft, because output may contain secrets.
  const [status, setStatus] = useState('0');
  const exit_code = statusOf(status);
  const pasted = output === '' || exit_code === null ? {} : { pasted: { output, exit_code } };
  const text = (step.rows?.filter(({ done }) => !done) ?? [step])
    .map(({ commands, env }) => formatShellScript(commands, env))
    .join('\n');
  return (
    <FormDialog
      title={BY_HAND.title(step.number)}
      wide
      onClose={onClose}
      id={`done ${step.id} ${output === '' ? 'word' : 'output'}`}
      label={BY_HAND.submit(output === '')}
      missing={firstMissing(
        [output.length <= MAX_PASTED_CHARACTERS, BY_HAND.tooLarge],
        [output === '' || exit_code !== null, BY_HAND.needStatus],
        [reason, BY_HAND.needReason],
      )}
      submit={submission(run, { do: 'done', step: step.id, reason, ...pasted }, forgetReason, onClose)}
    >
      <p>
        <b className="med">{step.title}.</b>{' '}
        {BY_HAND.consequence(step.missing.length, describeMissingPrograms(step.missing))}
      </p>
      <CopyField {...BY_HAND.command} value={text} />
      <TextArea
        label={BY_HAND.outputOfCommand}
        hint={BY_HAND.outputHint(Math.max(step.expected.length, step.assertions.length))}
        value={output}
        onChange={setOutput}
        rows={4}
        mono
      />
      {output !== '' && <TextField {...BY_HAND.exitStatus} value={status} onChange={setStatus} mono />}
      <TextArea {...BY_HAND.reason} value={reason} onChange={setReason} rows={2} autoFocus />
    </FormDialog>
  );
}
