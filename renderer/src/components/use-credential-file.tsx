/** Opens or creates the credential file, which holds the snapshot key on a laptop without a keyring. */
import { type ReactNode, useState } from 'react';
import { useAction, useEngine } from '../engine-context.ts';
import { PassphraseField, usePassphrase } from './Fields.tsx';
import { firstMissing, FormDialog } from './FormDialog.tsx';
import { NewPassphraseFields, useNewPassphrase } from './NewPassphrase.tsx';
import { STORE } from './texts.ts';

/** `open` shows `dialog` if a passphrase is needed, and resolves to false if the user cancels it. */
export function useCredentialFile(): { open(): Promise<boolean>; dialog: ReactNode } {
  const { client } = useEngine();
  const [asked, setAsked] = useState<{ isNew: boolean; settle(isOpen: boolean): void } | null>(null);
  const open = async (): Promise<boolean> => {
    const { place, vault } = await client.call('credentials.view', {});
    if (place !== 'vault' || (vault.state !== 'none' && vault.state !== 'locked')) return true;
    return new Promise((settle) => setAsked({ isNew: vault.state === 'none', settle }));
  };
  const end = (isOpen: boolean) => (): void => {
    asked?.settle(isOpen);
    setAsked(null);
  };
  return { open, dialog: asked && <StoreDialog isNew={asked.isNew} onOpened={end(true)} onClose={end(false)} /> };
}

function StoreDialog({ isNew, onOpened, onClose }: { isNew: boolean; onOpened(): void; onClose(): void }) {
  const { client } = useEngine();
  const known = usePassphrase();
  const fresh = useNewPassphrase();
  const submit = useAction(async () => {
    const passphrase = isNew ? fresh.take() : new TextEncoder().encode(known.take());
    if (passphrase === null) return;
    await client.call('credentials.unlock', { passphrase }).finally(() => passphrase.fill(0));
    onOpened();
  });
  return (
    <FormDialog
      id="open credential file"
      title={STORE.title(isNew)}
      label={STORE.submit}
      missing={firstMissing([isNew ? fresh.isComplete : known.isTyped, STORE.missing])}
      submit={submit}
      onClose={onClose}
    >
      <p>{STORE.why(isNew)}</p>
      {isNew ? (
        <NewPassphraseFields of={fresh.fields} />
      ) : (
        <PassphraseField label={STORE.passphrase} {...known.field} />
      )}
    </FormDialog>
  );
}
