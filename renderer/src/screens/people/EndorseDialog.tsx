/**
 * Lets a previously enrolled user sign a confirmation of a new user's identity, which allows the new user to approve
 * steps.
 */
import { useState } from 'react';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { PassphraseField, SelectField, usePassphrase } from '../../components/Fields.tsx';
import { FormDialog } from '../../components/FormDialog.tsx';
import { FORM } from '../../components/texts.ts';
import { useAction, useEngine } from '../../engine-context.ts';
import { ENDORSE } from './texts.ts';

/** Returns the active users who were enrolled before `person`. */
export function eligibleEndorsers(person: Person, people: readonly Person[]): Person[] {
  return people.filter(
    (other) => other.revoked_at === null && Date.parse(other.enrolled_at) < Date.parse(person.enrolled_at),
  );
}

export function EndorseDialog({
  person,
  people,
  onClose,
}: {
  person: Person;
  people: readonly Person[];
  onClose(endorsed: boolean): void;
}) {
  const { client } = useEngine();
  const [by, setBy] = useState('');
  const passphrase = usePassphrase();
  const name = person.name;
  const endorse = useAction(async () => {
    await client.call('people.endorse', { id: person.id, by, passphrase: passphrase.take() });
    onClose(true);
  });
  const missing = by === '' ? ENDORSE.chooseWhoEndorses : passphrase.isTyped ? undefined : FORM.needPassphrase;
  return (
    <FormDialog
      title={ENDORSE.title(name)}
      onClose={() => onClose(false)}
      id={`endorse ${person.id} ${by}`}
      label={ENDORSE.title(name)}
      missing={missing}
      submit={endorse}
    >
      <p>{ENDORSE.introduction}</p>
      <SelectField
        label={ENDORSE.whoEndorses}
        value={by}
        onChange={setBy}
        options={[
          FORM.choose,
          ...eligibleEndorsers(person, people).map((other) => ({
            value: other.id,
            label: other.name,
          })),
        ]}
      />
      <PassphraseField key={by} label={FORM.passphrase} {...passphrase.field} />
    </FormDialog>
  );
}
