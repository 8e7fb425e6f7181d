/** Asks the user to trust the signer of a kit. No other verification failure can be overridden. */
import { useState } from 'react';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { useQuery } from '../../engine-context.ts';
import { Fingerprint } from './Fingerprint.tsx';
import { FocusedStatus } from './KitProgress.tsx';
import { TRUST } from './texts.ts';

export interface Trust {
  trust: string;
  /** A key whose fingerprint was compared stays trusted. A typed one counts for this kit only. */
  keeps_trust: boolean;
}

interface TrustDialogProps {
  folder: string;
  /** Why the kit, or the key that was entered last, was refused. */
  refusal: ErrorEnvelope;
  onTrust(trust: Trust): void;
  onClose(): void;
}

export function TrustDialog({ folder, refusal, onTrust, onClose }: TrustDialogProps) {
  const { result, error } = useQuery('kit.signer', { folder });
  const [isSame, setSame] = useState(false);
  const [vkey, setVkey] = useState('');
  const signer = result?.signer ?? null;
  const run = (): void => onTrust({ trust: signer?.vkey ?? vkey.trim(), keeps_trust: signer !== null });
  return (
    <FormDialog
      wide
      title={TRUST.title}
      id={`kit trust ${folder}`}
      label={signer === null ? TRUST.checkWithKey : TRUST.submit}
      missing={firstMissing(signer === null ? [vkey, TRUST.needKey] : [isSame, TRUST.needComparison])}
      submit={{ run, busy: false, error }}
      onClose={onClose}
    >
      {signer !== null && (
        <>
          <FocusedStatus>{TRUST.compare}</FocusedStatus>
          <Fingerprint words={signer.fingerprint} />
          <CheckField label={TRUST.isSame} value={isSame} onChange={setSame} />
          <p className="s13 t2">{TRUST.ifDifferent}</p>
        </>
      )}
      {signer === null && (result ?? error) !== null && (
        <>
          <ErrorMessage error={refusal} />
          <p className="t2">{TRUST.askForKey}</p>
          <TextField mono {...TRUST.key} value={vkey} onChange={setVkey} autoFocus />
        </>
      )}
    </FormDialog>
  );
}
