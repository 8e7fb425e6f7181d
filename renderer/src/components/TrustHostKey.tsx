/** Lets the operator accept the SSH host key that an error names. */
import { useState } from 'react';
import type { HostKey } from '../../../electron/contract/host-key.ts';
import { useCall } from '../engine-context.ts';
import { Button } from './Buttons.tsx';
import { NameField, useYourName } from './NameField.tsx';
import { HOST_KEY_TRUST } from './texts.ts';

export function TrustHostKey({ hostKey }: { hostKey: HostKey }) {
  const [by, setBy] = useYourName();
  const [isAccepted, setAccepted] = useState(false);
  const accept = useCall('run.accept-host-key', { key: hostKey, by }, () => setAccepted(true));
  if (isAccepted) return <p>{HOST_KEY_TRUST.accepted}</p>;
  return (
    <div className="stack">
      <NameField value={by} onChange={setBy} />
      <div className="row">
        <Button disabled={by.trim() === '' || accept.busy} onPress={accept.run}>
          {HOST_KEY_TRUST.accept}
        </Button>
        {accept.error?.message}
      </div>
    </div>
  );
}
