import { useRef, useState } from 'react';
import { CredentialName, type CredentialStore } from '../../../../electron/contract/credentials.ts';
import { SelectField, TextField, takeBytes } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { SecretField } from '../../components/SecretField.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { ADD_CREDENTIAL, STORE_LABELS } from '../audit-log/texts.ts';

const NAMES = ['blackstart-s3/default'];

export function AddCredentialDialog({ wanted = '', onClose }: { wanted?: string; onClose(isSaved: boolean): void }) {
  const { client } = useEngine();
  const view = useQuery('credentials.view', {}).result;
  const [name, setName] = useState(wanted);
  const [by, setBy] = useYourName();
  const [chosen, choose] = useState<CredentialStore | null>(null);
  const [bytes, setBytes] = useState(0);
  const field = useRef<HTMLTextAreaElement>(null);
  const place = chosen ?? view?.place ?? 'vault';
  const keyring = view?.place === 'keytar' ? 'keytar' : 'keyring';
  const stores: CredentialStore[] = view?.keyring.state === 'unavailable' ? ['vault'] : [keyring, 'vault'];
  const send = useAction(async () => {
    const value = takeBytes(field);
    setBytes(0);
    await client.call('credentials.set', { name, by, value, place }).finally(() => value.fill(0));
    onClose(true);
  });
  return (
    <FormDialog
      {...ADD_CREDENTIAL.dialog}
      onClose={() => onClose(false)}
      id={`set ${name}`}
      missing={firstMissing(
        [CredentialName.safeParse(name).success, ADD_CREDENTIAL.nameFormat],
        [bytes > 0, ADD_CREDENTIAL.enterValue],
        [bytes >= 6, ADD_CREDENTIAL.tooShort],
      )}
      submit={send}
    >
      <TextField
        {...ADD_CREDENTIAL.name}
        mono
        value={name}
        onChange={setName}
        suggestions={NAMES}
        autoFocus={wanted === ''}
      />
      <SecretField
        label={ADD_CREDENTIAL.value}
        field={field}
        bytes={bytes}
        onBytes={setBytes}
        autoFocus={wanted !== ''}
      />
      <SelectField
        label={ADD_CREDENTIAL.saveItIn}
        value={place}
        onChange={choose}
        options={stores.map((value) => ({ value, label: STORE_LABELS[value] }))}
        hint={place === 'vault' ? ADD_CREDENTIAL.fileHint : undefined}
      />
      <NameField value={by} onChange={setBy} />
    </FormDialog>
  );
}
