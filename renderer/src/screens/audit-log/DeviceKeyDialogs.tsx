/** Dialogs for protecting and unlocking the device key. */
import { useRef, useState } from 'react';
import type { DeviceKeyView } from '../../../../electron/contract/credentials.ts';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { PassphraseField, RadioField, takeBytes, usePassphrase } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { useNewPassphrase, NewPassphraseFields } from '../../components/NewPassphrase.tsx';
import { FORM, STORE } from '../../components/texts.ts';
import { useAction, useEngine } from '../../engine-context.ts';
import { PROTECT, PROTECTIONS, UNLOCK } from './texts.ts';

type Choice = (typeof PROTECTIONS)[number]['value'];

interface ProtectProps {
  view: DeviceKeyView;
  /** The person whose passphrase is used instead of a new one. */
  owner: Person | undefined;
  onClose(): void;
}

export function ProtectDialog({ view, owner, onClose }: ProtectProps) {
  const { client } = useEngine();
  const [choice, setChoice] = useState<Choice>('both');
  const [by, setBy] = useState('');
  const [hasCurrent, setHasCurrent] = useState(false);
  const current = useRef<HTMLInputElement>(null);
  const passphrase = useNewPassphrase();
  const own = usePassphrase();
  const take = async () => {
    if (owner === undefined) return passphrase.take();
    const typed = own.take();
    await client.call('people.set-up', { name: owner.id, passphrase: typed });
    return new TextEncoder().encode(typed);
  };
  const hasNew = choice === 'both' || choice === 'passphrase';
  const needsCurrent = view.guards.includes('passphrase') && (view.locked !== null || !view.guards.includes('keyring'));
  const protect = useAction(async () => {
    const typed = hasNew ? await take() : null;
    const now = takeBytes(current);
    setHasCurrent(false);
    try {
      if (hasNew && typed === null) return;
      await client.call('device.protect', {
        keyring: choice === 'both' || choice === 'keyring',
        ...(typed === null ? {} : { passphrase: typed }),
        ...(needsCurrent ? { current: now } : {}),
        by,
      });
      onClose();
    } finally {
      typed?.fill(0);
      now.fill(0);
    }
  });
  return (
    <FormDialog
      title={PROTECT.title}
      onClose={onClose}
      id={`protect ${choice}`}
      label={PROTECT.submit(choice === 'none')}
      missing={firstMissing(
        [!hasNew || passphrase.isComplete || own.isTyped, owner === undefined ? PROTECT.needNew : FORM.needPassphrase],
        [!needsCurrent || hasCurrent, PROTECT.typeCurrentPassphrase],
      )}
      submit={protect}
    >
      <p className="t2">{PROTECT.introduction}</p>
      <RadioField
        legend={PROTECT.protectItWith}
        value={choice}
        onChange={setChoice}
        options={view.guards.length === 0 ? PROTECTIONS.filter(({ value }) => value !== 'none') : PROTECTIONS}
      />
      {needsCurrent && (
        <PassphraseField label={PROTECT.currentPassphrase} source={current} onPresence={setHasCurrent} />
      )}
      {hasNew && owner === undefined && <NewPassphraseFields of={passphrase.fields} />}
      {hasNew && owner !== undefined && (
        <PassphraseField label={FORM.passphrase} hint={STORE.whose(owner.name)} {...own.field} />
      )}
      <NameField value={by} onChange={setBy} />
    </FormDialog>
  );
}

export function UnlockDialog({ view, onClose }: { view: DeviceKeyView; onClose(): void }) {
  const { client } = useEngine();
  const [present, setPresent] = useState(false);
  const [still, setStill] = useState<string | null>(null);
  const field = useRef<HTMLInputElement>(null);
  const hasPassphrase = view.guards.includes('passphrase');
  const unlock = useAction(async (how: 'keyring' | 'passphrase') => {
    const passphrase = takeBytes(field);
    setPresent(false);
    try {
      const { locked } = await client.call('device.unlock', how === 'passphrase' ? { passphrase } : {});
      if (locked === null) onClose();
      else setStill(locked);
      field.current?.focus();
    } finally {
      passphrase.fill(0);
    }
  });
  const usual = hasPassphrase ? 'passphrase' : 'keyring';
  const byKeyring = view.guards.includes('keyring');
  return (
    <DialogBox
      {...UNLOCK.dialog}
      error={unlock.error}
      onClose={onClose}
      actions={
        <>
          {byKeyring && hasPassphrase && (
            <Button onPress={() => unlock.run('keyring')}>{UNLOCK.tryKeyringAgain}</Button>
          )}
          <PrimaryButton
            id={`unlock ${usual}`}
            label={hasPassphrase ? UNLOCK.unlockKey : UNLOCK.tryKeyringAgain}
            missing={hasPassphrase && !present ? FORM.needPassphrase : undefined}
            busy={unlock.busy}
            onPress={() => unlock.run(usual)}
          />
        </>
      }
    >
      <div className="stack loose">
        <p className="t2">{UNLOCK.introduction}</p>
        {hasPassphrase && (
          <PassphraseField
            label={UNLOCK.passphraseOfKey}
            source={field}
            onPresence={setPresent}
            autoFocus
            problem={still === null ? null : UNLOCK.stillLocked(still)}
          />
        )}
        {!hasPassphrase && <p role="status">{UNLOCK.locked(still ?? view.locked ?? '')}</p>}
      </div>
    </DialogBox>
  );
}
