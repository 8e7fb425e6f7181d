import { useState } from 'react';
import type { CeremonyView, EscrowView } from '../../../../../electron/contract/escrow-register.ts';
import { TextField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { FORM } from '../../../components/texts.ts';
import { useCall } from '../../../engine-context.ts';
import { sharesToSeal } from './stages.ts';
import { CANCEL } from './texts.ts';

/** Cancels a ceremony without writing a verification record. The start and the cancellation remain in the journal. */
export function AbortCeremonyDialog({
  ceremony,
  onEnded,
  onClose,
}: {
  ceremony: CeremonyView;
  onEnded(view: EscrowView): void;
  onClose(): void;
}) {
  const [reason, setReason] = useState('');
  const open = sharesToSeal(ceremony);
  const end = useCall('escrow.ceremony.abort', { ceremony: ceremony.id, reason: reason.trim() }, onEnded);
  return (
    <FormDialog
      role="alertdialog"
      {...CANCEL.dialog}
      onClose={onClose}
      id={`abort ${ceremony.id}`}
      missing={reason.trim() === '' ? FORM.needReason : undefined}
      submit={end}
    >
      <p>{CANCEL.consequence}</p>
      {open.length > 0 && <p className="t2">{CANCEL.openBags(open.map(({ slot }) => slot).join(', '))}</p>}
      <TextField label={CANCEL.reason} value={reason} onChange={setReason} autoFocus />
    </FormDialog>
  );
}
