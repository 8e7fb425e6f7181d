import { useState } from 'react';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { topicOfError } from '../../../electron/contract/troubleshooting.ts';
import { Glyph } from './Glyph.tsx';
import { CONTROLS, HOST_KEY_TRUST } from './texts.ts';
import { Troubleshooting } from './Troubleshooting.tsx';
import type { HostKey } from '../../../electron/contract/host-key.ts';
import { useCall } from '../engine-context.ts';
import { Button } from './Buttons.tsx';
import { NameField, useYourName } from './NameField.tsx';

/** Shows an error with its location and hint until the next attempt. */
export function ErrorMessage({ error }: { error: ErrorEnvelope | null }) {
  if (error === null) return null;
  const at =
    error.at === undefined
      ? null
      : error.at.file === undefined
        ? CONTROLS.place(error.at)
        : [error.at.file, error.at.line, error.at.column].filter((part) => part !== undefined).join(':');
  return (
    <div className="notice c-red">
      <Glyph tone="red" />
      <div className="grow">
        <div role="alert">
          <b className="med">{error.message}</b>
          {error.hint !== undefined && <> {error.hint}</>}
          {at !== null && at !== '' && <div className="mono s12 t2">{at}</div>}
          {error.host_key !== undefined && <TrustHostKey key={error.host_key.fingerprint} hostKey={error.host_key} />}
        </div>
        <Troubleshooting topic={topicOfError(error)} />
      </div>
    </div>
  );
}

/** Lets the operator accept the SSH host key that an error names. */
function TrustHostKey({ hostKey }: { hostKey: HostKey }) {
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
