import type { CeremonyView, KeysView } from '../../../../../electron/contract/key-register.ts';
import { ConfirmDialog } from '../../../components/ConfirmDialog.tsx';
import { useEngine } from '../../../engine-context.ts';
import { sharesToSeal } from './stages.ts';
import { CANCEL, END } from './texts.ts';

export function AbortCeremonyDialog({
  ceremony,
  onEnded,
  onClose,
}: {
  ceremony: CeremonyView;
  onEnded(view: KeysView): void;
  onClose(): void;
}) {
  const { client } = useEngine();
  const open = sharesToSeal(ceremony);
  const isRecorded = ceremony.state === 'signing';
  return (
    <ConfirmDialog
      role="alertdialog"
      {...CANCEL.dialog}
      onClose={onClose}
      id={`abort ${ceremony.id}`}
      reason={isRecorded ? undefined : { label: CANCEL.reason }}
      onConfirm={({ reason }) =>
        client.call('escrow.ceremony.abort', { ceremony: ceremony.id, reason: reason || END.endReason }).then(onEnded)
      }
    >
      <p>{isRecorded ? CANCEL.ofSigning : CANCEL.consequence}</p>
      {open.length > 0 && <p className="t2">{CANCEL.openBags(open.map(({ slot }) => slot).join(', '))}</p>}
    </ConfirmDialog>
  );
}
