import { PassphraseField, usePassphrase } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NewPassphraseFields, useNewPassphrase } from '../../components/NewPassphrase.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { STORE } from './texts.ts';

/** Opens or creates the credential file, which holds the snapshot key on a laptop without a keyring. */
export function StoreDialog({ isNew, onOpened, onClose }: { isNew: boolean; onOpened(): unknown; onClose(): void }) {
  const { client } = useEngine();
  const [known, fresh] = [usePassphrase(), useNewPassphrase()];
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
