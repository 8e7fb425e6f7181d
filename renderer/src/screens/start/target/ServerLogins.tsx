/** Asks for the password or the key file of each new server that refuses this laptop's keys. */
import { useState } from 'react';
import { describeLoginKey, nameLogin, type RefusedLogin } from '../../../../../electron/contract/host-address.ts';
import { bringIntoView } from '../../../components/bring-into-view.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { PassphraseField, usePassphrase } from '../../../components/Fields.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { LOGIN } from './texts.ts';

function LoginFields({ login, onDone }: { login: RefusedLogin; onDone(file: string): void }) {
  const { client, dialogs } = useEngine();
  const typed = usePassphrase();
  const logIn = useAction(async (credential: { file: string } | { password: Uint8Array<ArrayBuffer> }) => {
    const { file } = await client.call('ssh.log-in', { login, credential });
    onDone(file);
  });
  const canSubmit = typed.isTyped && !logIn.busy;
  const submit = async (): Promise<void> => {
    if (!canSubmit) return;
    const password = new TextEncoder().encode(typed.take());
    typed.focus();
    await logIn.run({ password });
    password.fill(0);
  };
  const chooseKey = async (): Promise<void> => {
    const file = await dialogs.chooseOpen(LOGIN.chooseKey);
    if (file !== null) await logIn.run({ file });
  };
  // Taking the focus from another field could send the operator's own passphrase to the server.
  const [takesFocus] = useState(() => document.activeElement?.matches('body, .target-details') === true);
  return (
    <div className="server-login stack tight" ref={bringIntoView}>
      <div className="row wrap">
        <PassphraseField
          {...typed.field}
          label={LOGIN.password(nameLogin(login))}
          autoFocus={takesFocus}
          onEnter={() => void submit()}
        />
        <Button disabled={!canSubmit} onPress={submit}>
          {logIn.busy ? LOGIN.busy : LOGIN.submit}
        </Button>
        <Button look="quiet" disabled={logIn.busy} onPress={chooseKey}>
          {LOGIN.keyFile}
        </Button>
      </div>
      <p className="t2">{LOGIN.hint}</p>
      <ErrorMessage error={logIn.error} />
    </div>
  );
}

export function ServerLogins({ refused = [], onDone }: { refused: RefusedLogin[] | undefined; onDone(): void }) {
  const [notes, setNotes] = useState<Record<string, string>>({});
  const finish = (login: RefusedLogin, file: string): void => {
    setNotes((others) => ({ ...others, [nameLogin(login)]: describeLoginKey(login, file) }));
    onDone();
  };
  const working = Object.entries(notes).filter(([address]) => !refused.map(nameLogin).includes(address));
  return (
    <>
      {refused.map((login) => (
        <LoginFields key={nameLogin(login)} login={login} onDone={(file) => finish(login, file)} />
      ))}
      {working.map(([address, note]) => (
        <p key={address} role="status" className="t2 anywhere">
          {note}
        </p>
      ))}
    </>
  );
}
