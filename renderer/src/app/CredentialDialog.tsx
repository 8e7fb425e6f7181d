/** Opens or creates the credential file, which holds the snapshot key on a laptop without a keyring. */
import { FormDialog } from '../components/FormDialog.tsx';
import { STORE } from '../components/texts.ts';
import { type Laptop, useLaptopPassphrase } from '../components/use-laptop-passphrase.tsx';
import { useAction } from '../engine-context.ts';

export function CredentialDialog({ laptop, onEnd }: { laptop: Laptop; onEnd(isUnlocked: boolean): void }) {
  const passphrase = useLaptopPassphrase(laptop);
  const submit = useAction(async () => {
    if (await passphrase.unlock()) onEnd(true);
  });
  return (
    <FormDialog
      id="open credential file"
      title={STORE.title(passphrase.isNew)}
      label={STORE.submit}
      missing={passphrase.missing}
      submit={submit}
      onClose={() => onEnd(false)}
    >
      <p>{STORE.why}</p>
      {passphrase.fields}
    </FormDialog>
  );
}
