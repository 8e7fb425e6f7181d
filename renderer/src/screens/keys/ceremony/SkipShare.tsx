import { ConfirmDialog } from '../../../components/ConfirmDialog.tsx';
import { DialogButton } from '../../../components/DialogButton.tsx';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { useEngine } from '../../../engine-context.ts';
import type { StageProps } from './CeremonyFrame.tsx';
import { SKIP_SHARE } from './texts.ts';

/** This is the only way to skip a custodian. It requires a reason, which is recorded. */
export function SkipShare({ ceremony, share, onView }: Omit<StageProps, 'onEnd'>) {
  const { client } = useEngine();
  const skip = ({ reason }: { reason: string }) =>
    client
      .call('escrow.ceremony.leave-out', { ceremony: ceremony.id, x: share.x, reason: reason.slice(0, 400) })
      .then(onView);
  return (
    <DialogButton look="quiet" text={SKIP_SHARE.skipShare}>
      {(close) => (
        <ConfirmDialog
          id={`leave ${ceremony.id} ${share.x}`}
          title={SKIP_SHARE.title(share.slot)}
          label={SKIP_SHARE.title(share.slot)}
          reason={SKIP_SHARE.reason}
          onConfirm={skip}
          onClose={close}
        >
          <p>{SKIP_SHARE.consequence(capitalize(share.slot))}</p>
        </ConfirmDialog>
      )}
    </DialogButton>
  );
}
