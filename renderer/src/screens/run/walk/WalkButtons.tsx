/** The actions of an attended rehearsal that concern no single step. */
import { useState } from 'react';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { acceptsDataTime } from '../../../../../electron/contract/run/stated-loss.ts';
import { Button } from '../../../components/Buttons.tsx';
import { DialogButton } from '../../../components/DialogButton.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { useCall, useEngine } from '../../../engine-context.ts';
import { DATA_TIME, WALK } from './texts.ts';

export function ProjectorButton({ view }: { view: RunView }) {
  const { dialogs } = useEngine();
  if (view.coverage?.walk === undefined) return null;
  return <Button onPress={() => dialogs.openParticipants({ run: view.id })}>{WALK.projector}</Button>;
}

function DataTimeDialog({ view, onClose }: { view: RunView; onClose(): void }) {
  const [asOf, setAsOf] = useState('');
  const [by, setBy] = useState(view.operator?.name ?? '');
  const record = useCall('run.date-data', { run: view.id, as_of: asOf, by }, onClose);
  const missing = firstMissing([asOf, DATA_TIME.needTime], [by, FORM.needName]);
  return (
    <FormDialog {...DATA_TIME.dialog} id="data-time" onClose={onClose} submit={record} missing={missing}>
      <p className="t2">{DATA_TIME.introduction}</p>
      <TextField {...DATA_TIME.field} value={asOf} onChange={setAsOf} autoFocus />
      <NameField run={view.id} value={by} onChange={setBy} />
    </FormDialog>
  );
}

export function DataTimeButton({ view }: { view: RunView }) {
  if (view.coverage?.walk === undefined || !acceptsDataTime(view)) return null;
  return (
    <DialogButton tall text={DATA_TIME.open}>
      {(close) => <DataTimeDialog view={view} onClose={close} />}
    </DialogButton>
  );
}
