/** Corrects the incident start of an active or finished run. */
import { useState } from 'react';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { DialogButton } from '../../components/DialogButton.tsx';
import { TextField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { OutageField, type OutageInput } from './IncidentStartField.tsx';
import { CORRECT_OUTAGE, MISSING } from './texts.ts';

type Run = Pick<RunSummary, 'id' | 'outage_at' | 'incident'>;

export function OutageTimeDialog({
  run,
  operator = '',
  onClose,
}: {
  run: Run;
  operator?: string | undefined;
  onClose(): void;
}) {
  const [outage, setOutage] = useState<OutageInput>('');
  const [reason, setReason] = useState('');
  const [by, setBy] = useState(operator);
  const correct = useCall('run.correct-outage', { run: run.id, outage_at: outage ?? '', reason, by }, onClose);
  return (
    <FormDialog
      {...CORRECT_OUTAGE.dialog}
      wide
      id="outage-time"
      onClose={onClose}
      submit={correct}
      missing={firstMissing([outage ?? '', MISSING.outage], [reason, CORRECT_OUTAGE.needReason], [by, FORM.needName])}
    >
      <p className="t2">{CORRECT_OUTAGE.introduction(run.outage_at, run.incident !== undefined)}</p>
      <OutageField value={outage} onChange={setOutage} autoFocus />
      <TextField {...CORRECT_OUTAGE.reason} value={reason} onChange={setReason} />
      <NameField run={run.id} value={by} onChange={setBy} />
    </FormDialog>
  );
}

export function OutageTimeButton({ run, onChanged }: { run: Run; onChanged(): void }) {
  return (
    <div className="stack tight">
      <DialogButton text={CORRECT_OUTAGE.open} onClosed={onChanged}>
        {(close) => <OutageTimeDialog run={run} onClose={close} />}
      </DialogButton>
    </div>
  );
}
