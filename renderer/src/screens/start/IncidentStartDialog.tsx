/** Corrects the incident start of an active or finished run. */
import { useState } from 'react';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { DialogButton } from '../../components/DialogButton.tsx';
import { TextField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { IncidentStartField, type IncidentStartInput } from './IncidentStartField.tsx';
import { CORRECT_INCIDENT_START, MISSING } from './texts.ts';

type Run = Pick<RunSummary, 'id' | 'outage_at' | 'incident'>;

export function IncidentStartDialog({
  run,
  operator = '',
  onClose,
}: {
  run: Run;
  operator?: string | undefined;
  onClose(): void;
}) {
  const [outage, setOutage] = useState<IncidentStartInput>('');
  const [reason, setReason] = useState('');
  const [by, setBy] = useState(operator);
  const correct = useCall('run.correct-outage', { run: run.id, outage_at: outage ?? '', reason, by }, onClose);
  return (
    <FormDialog
      {...CORRECT_INCIDENT_START.dialog}
      wide
      id="outage-time"
      onClose={onClose}
      submit={correct}
      missing={firstMissing(
        [outage ?? '', MISSING.outage],
        [reason, CORRECT_INCIDENT_START.needReason],
        [by, FORM.needName],
      )}
    >
      <p className="t2">{CORRECT_INCIDENT_START.introduction(run.outage_at, run.incident !== undefined)}</p>
      <IncidentStartField value={outage} onChange={setOutage} autoFocus />
      <TextField {...CORRECT_INCIDENT_START.reason} value={reason} onChange={setReason} />
      <NameField run={run.id} value={by} onChange={setBy} />
    </FormDialog>
  );
}

export function IncidentStartButton({ run, onChanged }: { run: Run; onChanged(): void }) {
  return (
    <div className="stack tight">
      <DialogButton text={CORRECT_INCIDENT_START.open} onClosed={onChanged}>
        {(close) => <IncidentStartDialog run={run} onClose={close} />}
      </DialogButton>
    </div>
  );
}
