/** Asks for the passphrase of the credential file. For someone who works alone, it is their only passphrase. */
import { useState } from 'react';
import type { CredentialsView } from '../../../electron/contract/credentials.ts';
import type { Person } from '../../../electron/contract/audit-log.ts';
import { useEngine } from '../engine-context.ts';
import { CheckField, PassphraseField, usePassphrase } from './Fields.tsx';
import { firstMissing } from './FormDialog.tsx';
import { lastShownName, NameField, useYourName } from './NameField.tsx';
import { NewPassphraseFields, useNewPassphrase } from './NewPassphrase.tsx';
import { STORE } from './texts.ts';

export interface Laptop {
  store: CredentialsView;
  people: readonly Person[];
}

/** Returns the person whose passphrase the credential file has, or would get. */
export function findOwner({ store: { owner, vault }, people }: Laptop): Person | undefined {
  const active = people.filter(({ revoked_at }) => revoked_at === null);
  const only = active.length === 1 && vault.state === 'none' ? active[0] : undefined;
  return active.find(({ id }) => id === owner) ?? only;
}

/**
 * `take` enrolls the user of a new laptop, and returns the passphrase, which the caller must zero. It returns null if a
 * new one must be retyped.
 */
export function useLaptopPassphrase(laptop: Laptop) {
  const { client } = useEngine();
  const known = usePassphrase();
  const fresh = useNewPassphrase();
  const [name, setName] = useYourName(lastShownName());
  const [isShared, setShared] = useState(false);
  const { store, people } = laptop;
  const owner = isShared ? undefined : findOwner(laptop);
  const isNew = store.vault.state === 'none' && owner === undefined;
  const canChoose = store.vault.state === 'none' && store.owner === null && people.length < 2;
  const enrolls = canChoose && isNew && !isShared;

  const take = async (): Promise<Uint8Array<ArrayBuffer> | null> => {
    const bytes = isNew ? fresh.take() : new TextEncoder().encode(known.take());
    if (bytes !== null && (enrolls || (owner !== undefined && owner.id !== store.owner)))
      await client.call('people.set-up', { name: owner?.id ?? name, passphrase: new TextDecoder().decode(bytes) });
    return bytes;
  };
  const unlock = async (): Promise<boolean> => {
    const passphrase = await take();
    if (passphrase === null) return false;
    await client.call('credentials.unlock', { passphrase }).finally(() => passphrase.fill(0));
    return true;
  };
  const fields = (
    <>
      {enrolls && <NameField value={name} onChange={setName} />}
      {isNew ? (
        <NewPassphraseFields of={fresh.fields} hint={STORE.newHint(enrolls)} />
      ) : (
        <PassphraseField label={STORE.passphrase} hint={STORE.whose(owner?.name)} {...known.field} />
      )}
      {canChoose && <CheckField label={STORE.shared} value={isShared} onChange={setShared} />}
    </>
  );
  const isTyped = isNew ? fresh.isComplete : known.isTyped;
  const missing = firstMissing([!enrolls || name, STORE.missingName], [isTyped, STORE.missing]);
  return { isNew, fields, missing, take, unlock };
}
