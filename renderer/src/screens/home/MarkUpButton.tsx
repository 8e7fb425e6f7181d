import { useState } from 'react';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { Button } from '../../components/Buttons.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { MARK_UP } from './texts.ts';

/** Shown for a system that was still down when its incident was closed. */
export function MarkUpButton({ row }: { row: SystemRow }) {
  const [isOpen, setOpen] = useState(false);
  if (row.is_left_down !== true) return null;
  return (
    <>
      <Button onPress={() => setOpen(true)}>{MARK_UP.open}</Button>
      {isOpen && <MarkUpDialog system={row.system} onClose={() => setOpen(false)} />}
    </>
  );
}

function MarkUpDialog({ system, onClose }: { system: string; onClose(): void }) {
  const [by, setBy] = useState('');
  const submit = useCall('incident.mark-up', { system, by }, onClose);
  return (
    <FormDialog
      title={MARK_UP.title(system)}
      onClose={onClose}
      id={`mark up ${system}`}
      label={MARK_UP.submit}
      missing={firstMissing([by, FORM.needName])}
      submit={submit}
    >
      <p className="t2">{MARK_UP.consequence}</p>
      <NameField value={by} onChange={setBy} />
    </FormDialog>
  );
}
