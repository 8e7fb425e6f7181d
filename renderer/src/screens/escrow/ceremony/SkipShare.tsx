import { useState } from 'react';
import { Button } from '../../../components/Buttons.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { FORM } from '../../../components/texts.ts';
import { useCall } from '../../../engine-context.ts';
import type { StageProps } from './CeremonyFrame.tsx';
import { SKIP_SHARE } from './texts.ts';

/** This is the only way to skip a custodian. It requires a reason, which is recorded. */
export function SkipShare({ ceremony, share, onView }: Omit<StageProps, 'onEnd'>) {
  const [asking, setAsking] = useState(false);
  const [reason, setReason] = useState('');
  const params = { ceremony: ceremony.id, x: share.x, reason: reason.trim().slice(0, 400) };
  const skip = useCall('escrow.ceremony.leave-out', params, onView);
  const close = (): void => setAsking(false);
  return (
    <>
      <Button look="quiet" onPress={() => setAsking(true)}>
        {SKIP_SHARE.skipShare}
      </Button>
      {asking && (
        <FormDialog
          title={SKIP_SHARE.title(share.slot)}
          onClose={close}
          id={`leave ${ceremony.id} ${share.x}`}
          label={SKIP_SHARE.title(share.slot)}
          missing={reason.trim() === '' ? FORM.needReason : undefined}
          submit={skip}
        >
          <p>{SKIP_SHARE.consequence(capitalize(share.slot))}</p>
          <TextField {...SKIP_SHARE.reason} value={reason} onChange={setReason} autoFocus />
        </FormDialog>
      )}
    </>
  );
}
