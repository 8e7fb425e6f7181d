/** Cards for the device key, which signs the audit log, and for the credentials that runbooks use. */
import { KeyRound, LockKeyhole } from 'lucide-react';
import { useState } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { CredentialsDialog } from './CredentialsDialog.tsx';
import { ProtectDialog, UnlockDialog } from './DeviceKeyDialogs.tsx';
import { KEYS, keyState, VERIFICATION } from './texts.ts';

export function KeyProtection() {
  const key = useQuery('device.view', {});
  const [open, setOpen] = useState<'protect' | 'unlock' | 'credentials' | null>(null);
  useReloadOnHomeChange(key);
  const close = (): void => {
    setOpen(null);
    key.reload();
  };
  const view = key.result;
  return (
    <div className="guards">
      <ErrorMessage error={key.error} />
      {view !== null && (
        <section className="card" aria-labelledby="device-key">
          <header>
            <LockKeyhole size={16} strokeWidth={1.75} aria-hidden="true" />
            <h2 id="device-key">{KEYS.signingKey}</h2>
            <span className="end">
              <StatusWord state={keyState(view)} />
            </span>
          </header>
          <div className="body">
            <p className="t2">{view.words}</p>
            <p className="t2">{VERIFICATION.fingerprint(view.fingerprint)}</p>
            <span className="row">
              {view.locked !== null && <Button onPress={() => setOpen('unlock')}>{KEYS.unlock}</Button>}
              <Button onPress={() => setOpen('protect')}>{KEYS.protect(view.guards.length)}</Button>
            </span>
          </div>
        </section>
      )}
      <section className="card" aria-labelledby="credentials">
        <header>
          <KeyRound size={16} strokeWidth={1.75} aria-hidden="true" />
          <h2 id="credentials">{KEYS.credentials}</h2>
        </header>
        <div className="body">
          <p className="t2">{KEYS.aboutCredentials}</p>
          <span className="row">
            <Button onPress={() => setOpen('credentials')}>{KEYS.manageCredentials}</Button>
          </span>
        </div>
      </section>
      {open === 'protect' && view !== null && <ProtectDialog view={view} onClose={close} />}
      {open === 'unlock' && view !== null && <UnlockDialog view={view} onClose={close} />}
      {open === 'credentials' && <CredentialsDialog onClose={close} />}
    </div>
  );
}
