/** Manages stored credentials. Names are listed, but values are write-only. */
import { useRef, useState } from 'react';
import {
  CredentialName,
  type Credential,
  type CredentialStore,
  type CredentialsView,
} from '../../../../electron/contract/credentials.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { PassphraseField, SelectField, TextField, takeBytes } from '../../components/Fields.tsx';
import { FormDialog, firstMissing, useForm } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { useNewPassphrase, NewPassphraseFields } from '../../components/NewPassphrase.tsx';
import { SecretField } from '../../components/SecretField.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { ADD_CREDENTIAL, CREDENTIALS, FILE_STATES, STORED, STORE_LABELS, UNKNOWN } from './texts.ts';

const NAMES = ['blackstart-s3/default'];

export function CredentialsDialog({ onClose }: { onClose(): void }) {
  const first = useQuery('credentials.view', {});
  const [later, setLater] = useState<CredentialsView | null>(null);
  const [adding, setAdding] = useState(false);
  const view = later ?? first.result;
  if (view !== null && adding)
    return (
      <AddCredentialDialog
        view={view}
        onDone={(now) => {
          setLater(now);
          setAdding(false);
        }}
        onClose={() => setAdding(false)}
      />
    );
  return (
    <DialogBox
      title={CREDENTIALS.title}
      wide
      error={first.error}
      onClose={onClose}
      actions={
        <PrimaryButton
          id="add-credential"
          label={CREDENTIALS.add}
          missing={view === null ? CREDENTIALS.loading : undefined}
          onPress={() => setAdding(true)}
        />
      }
    >
      {view !== null && <CredentialList view={view} onView={setLater} />}
    </DialogBox>
  );
}

function CredentialList({ view, onView }: { view: CredentialsView; onView(view: CredentialsView): void }) {
  const { client } = useEngine();
  const now = useNow();
  const remove = useAction(async ({ name }: Credential) => {
    onView(await client.call('credentials.remove', { name }));
  });
  return (
    <div className="stack loose">
      <dl className="kv">
        <dt>{CREDENTIALS.defaultStore}</dt>
        <dd>
          {CREDENTIALS.store(view.place)} <span className="t2">{view.why}</span>
        </dd>
        <dt>{CREDENTIALS.encryptedFile}</dt>
        <dd>
          {FILE_STATES[view.vault.state]} <span className="mono s12 t3">{view.vault.path}</span>
          {view.vault.detail === null ? null : <div className="tx c-red">{view.vault.detail}</div>}
        </dd>
      </dl>
      {view.vault.state === 'locked' && <UnlockFile onView={onView} />}
      {view.credentials.length === 0 ? (
        <p className="t2">
          {CREDENTIALS.empty(
            <span className="mono">blackstart-s3/BUCKET</span>,
            <span className="mono">blackstart-s3/default</span>,
            <span className="mono">keychain:</span>,
          )}
        </p>
      ) : (
        <Table columns={CREDENTIALS.columns}>
          {view.credentials.map((one) => (
            <tr key={`${one.place} ${one.name}`}>
              <td className="mono">{one.name}</td>
              <td>{STORE_LABELS[one.place]}</td>
              <td>
                <StatusWord state={one.state === 'kept' ? STORED : UNKNOWN} />
              </td>
              <td>
                {formatShortDay(one.at, now)}
                {one.by === null ? '' : `, ${one.by}`}
              </td>
              <td className="num">
                <Button
                  look="danger"
                  label={CREDENTIALS.removeNamed(one.name)}
                  disabled={remove.busy}
                  onPress={() => remove.run(one)}
                >
                  {CREDENTIALS.remove}
                </Button>
              </td>
            </tr>
          ))}
        </Table>
      )}
      {remove.error !== null && (
        <p className="tx c-red" role="alert">
          {remove.error.message}
        </p>
      )}
    </div>
  );
}

function UnlockFile({ onView }: { onView(view: CredentialsView): void }) {
  const { client } = useEngine();
  const [present, setPresent] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  const open = useAction(async () => {
    const passphrase = takeBytes(field);
    setPresent(false);
    try {
      onView(await client.call('credentials.unlock', { passphrase }));
    } finally {
      passphrase.fill(0);
    }
  });
  return (
    <div className="row bottom">
      <PassphraseField
        label={CREDENTIALS.passphrase}
        source={field}
        onPresence={setPresent}
        problem={open.error?.message ?? null}
      />
      <Button disabled={!present || open.busy} onPress={open.run}>
        {CREDENTIALS.unlockEncryptedFile}
      </Button>
    </div>
  );
}

function AddCredentialDialog({
  view,
  onDone,
  onClose,
}: {
  view: CredentialsView;
  onDone(view: CredentialsView): void;
  onClose(): void;
}) {
  const { client } = useEngine();
  const { form, field } = useForm({ name: '', by: '' });
  const [place, setPlace] = useState<CredentialStore>(view.place ?? 'vault');
  const [bytes, setBytes] = useState(0);
  const value = useRef<HTMLTextAreaElement>(null);
  const [hasOld, setHasOld] = useState(false);
  const old = useRef<HTMLInputElement>(null);
  const fresh = useNewPassphrase();
  const opens = place === 'vault' && view.vault.state !== 'open';
  const isNew = opens && view.vault.state === 'none';
  const send = useAction(async () => {
    const passphrase = isNew ? fresh.take() : takeBytes(old);
    setHasOld(false);
    if (passphrase === null) return;
    try {
      if (opens) await client.call('credentials.unlock', { passphrase });
    } finally {
      passphrase.fill(0);
    }
    // Read the value only after unlocking, so that a wrong passphrase does not force the user to retype it.
    const secret = takeBytes(value);
    setBytes(0);
    try {
      onDone(await client.call('credentials.set', { ...form, value: secret, place }));
    } finally {
      secret.fill(0);
    }
  });
  return (
    <FormDialog
      {...ADD_CREDENTIAL.dialog}
      onClose={onClose}
      id={`set ${form.name}`}
      missing={firstMissing(
        [CredentialName.safeParse(form.name).success, ADD_CREDENTIAL.nameFormat],
        [bytes > 0, ADD_CREDENTIAL.enterValue],
        [bytes >= 6, ADD_CREDENTIAL.tooShort],
        [!isNew || fresh.isComplete, ADD_CREDENTIAL.typePassphraseTwice],
        [!opens || isNew || hasOld, ADD_CREDENTIAL.needPassphrase],
      )}
      submit={send}
    >
      <TextField {...ADD_CREDENTIAL.name} mono {...field('name')} suggestions={NAMES} autoFocus />
      <SecretField label={ADD_CREDENTIAL.value} field={value} bytes={bytes} onBytes={setBytes} />
      <SelectField
        label={ADD_CREDENTIAL.saveItIn}
        value={place}
        onChange={setPlace}
        options={storeOptions(view)}
        hint={place === 'vault' ? ADD_CREDENTIAL.fileHint : undefined}
      />
      {isNew && <NewPassphraseFields of={fresh.fields} {...ADD_CREDENTIAL.newPassphrase} />}
      {opens && !isNew && <PassphraseField label={ADD_CREDENTIAL.passphrase} source={old} onPresence={setHasOld} />}
      <NameField {...field('by')} />
    </FormDialog>
  );
}

function storeOptions({ keyring, place }: CredentialsView): { value: CredentialStore; label: string }[] {
  const system: CredentialStore = place === 'keytar' ? 'keytar' : 'keyring';
  return [
    ...(keyring.state === 'unavailable' ? [] : [{ value: system, label: STORE_LABELS[system] }]),
    { value: 'vault', label: STORE_LABELS.vault },
  ];
}
