import { type RefObject, useRef, useState } from 'react';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { Button } from '../../components/Buttons.tsx';
import { PassphraseField, SelectField, takeText } from '../../components/Fields.tsx';
import { personOption } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { FORM } from '../../components/texts.ts';
import { OPERATOR } from './texts.ts';

export interface OperatorChoice {
  person: string;
  present: boolean;
  passphrase: RefObject<HTMLInputElement | null>;
  choose(person: string): void;
  setPresent(present: boolean): void;
}

/**
 * Holds the selected operator and the passphrase field. The previous operator, or the only candidate, is preselected.
 */
export function useOperatorChoice(people: readonly Person[], before: string | null = null): OperatorChoice {
  const [chosen, choose] = useState<string | null>(null);
  const [present, setPresent] = useState(false);
  const passphrase = useRef<HTMLInputElement>(null);
  const likely = people.find((person) => person.id === before) ?? (people.length === 1 ? people[0] : undefined);
  return { person: chosen ?? likely?.id ?? '', present, passphrase, choose, setPresent };
}

/** Returns the fields of a start request, and clears the passphrase. */
export function takeOperator({ person, passphrase, setPresent }: OperatorChoice) {
  const typed = takeText(passphrase);
  setPresent(false);
  passphrase.current?.focus(); // Ready for retyping if the passphrase is rejected.
  return { operator: person || undefined, passphrase: typed || undefined };
}

export function OperatorFields({
  operator,
  people,
  required,
}: {
  operator: OperatorChoice;
  people: readonly Person[];
  required: boolean;
}) {
  if (people.length === 0) {
    return required ? (
      <Notice tone="amber">
        <div className="row">
          <span className="grow">{OPERATOR.noneEnrolled}</span>
          <Button to={{ screen: 'laptop' }}>{OPERATOR.enrolPeople}</Button>
        </div>
      </Notice>
    ) : null;
  }
  return (
    <div className="pair2">
      <SelectField
        label={OPERATOR.label}
        value={operator.person}
        onChange={operator.choose}
        options={[
          ...(required && operator.person !== ''
            ? []
            : [{ value: '', label: required ? OPERATOR.choose : OPERATOR.nobody }]),
          ...people.map(personOption),
        ]}
      />
      {operator.person !== '' && (
        <PassphraseField label={FORM.passphrase} source={operator.passphrase} onPresence={operator.setPresent} />
      )}
    </div>
  );
}
