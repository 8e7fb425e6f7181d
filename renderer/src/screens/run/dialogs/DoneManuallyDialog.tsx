/** The dialog for completing a step manually. It shows the command to run elsewhere and takes its pasted output. */
import { useState } from 'react';
import { MAX_PASTED_CHARACTERS } from '../../../../../electron/contract/run.ts';
import { takesPastedOutput } from '../../../../../electron/contract/run/by-hand.ts';
import { formatShellScript } from '../../../command-line.ts';
import { CopyField, TextArea, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { useDraft } from '../../../drafts.ts';
import { describeMissingPrograms } from '../texts.ts';
import { submission, type StepDialogProps } from '../use-run.ts';
import { MANUAL } from './texts.ts';

/** Parses an exit code. Returns null unless it is an integer from 0 to 255. */
function statusOf(text: string): number | null {
  const status = /^\d{1,3}$/u.test(text.trim()) ? Number(text.trim()) : Number.NaN;
  return status <= 255 ? status : null;
}

export function DoneManuallyDialog({ run, step, onClose }: StepDialogProps) {
  const [reason, setReason, forgetReason] = useDraft(`done ${step.id}`);
  const [output, setOutput] = useState(''); // Not kept as a draft, because output may contain secrets.
  const [status, setStatus] = useState('0');
  const exit_code = statusOf(status);
  const pasted = output === '' || exit_code === null ? {} : { pasted: { output, exit_code } };
  const takesOutput = takesPastedOutput(step.kind, step.rows);
  const text = (step.rows?.filter(({ done }) => !done) ?? [step])
    .map(({ commands, env }) => formatShellScript(commands, env))
    .join('\n');
  return (
    <FormDialog
      title={MANUAL.title(step.number)}
      wide
      onClose={onClose}
      id={`done ${step.id} ${output === '' ? 'word' : 'output'}`}
      label={MANUAL.submit(output === '')}
      missing={firstMissing(
        [output.length <= MAX_PASTED_CHARACTERS, MANUAL.tooLarge],
        [output === '' || exit_code !== null, MANUAL.needStatus],
        [reason, MANUAL.needReason],
      )}
      submit={submission(run, { do: 'done', step: step.id, reason, ...pasted }, forgetReason, onClose)}
    >
      <p>
        <b className="med">{step.title}.</b>{' '}
        {MANUAL.consequence(step.missing.length, describeMissingPrograms(step.missing))}
      </p>
      {step.is_health_check === true && <p>{MANUAL.ofCheck(step.check_result === 'failed', takesOutput)}</p>}
      {text.trim() !== '' && <CopyField {...MANUAL.command} value={text} />}
      {takesOutput && (
        <TextArea
          label={MANUAL.outputOfCommand}
          hint={MANUAL.outputHint(Math.max(step.expected.length, step.assertions.length))}
          value={output}
          onChange={setOutput}
          rows={4}
          mono
        />
      )}
      {output !== '' && <TextField {...MANUAL.exitStatus} value={status} onChange={setStatus} mono />}
      <TextArea {...MANUAL.reason} value={reason} onChange={setReason} rows={2} autoFocus />
    </FormDialog>
  );
}
