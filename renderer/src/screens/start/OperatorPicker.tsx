/** Selects the operator. A new user can enroll here without losing the form's state. */
import { useState } from 'react';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { Button } from '../../components/Buttons.tsx';
import { PassphraseField, RadioField } from '../../components/Fields.tsx';
import { FORM } from '../../components/texts.ts';
import { EnrolDialog } from '../people/EnrolDialog.tsx';
import type { OperatorChoice } from './OperatorFields.tsx';
import { OPERATOR } from './texts.ts';

interface OperatorPickerProps {
  operator: OperatorChoice;
  people: readonly Person[];
  required: boolean;
  onEnrolled(): void;
}

export function OperatorPicker({ operator, people, required, onEnrolled }: OperatorPickerProps) {
  const [isEnrolling, setEnrolling] = useState(false);
  const options = [
    ...people.map(({ id, name }) => ({ value: id, label: name })),
    ...(required ? [] : [{ value: '', label: OPERATOR.nobody }]),
  ];
  return (
    <div className="operator-picker">
      {people.length === 0 ? (
        <p className="t2">{required ? OPERATOR.enrolFirst : OPERATOR.nameIsOptional}</p>
      ) : (
        <RadioField
          legend={OPERATOR.label}
          hideLegend
          value={operator.person}
          options={options}
          onChange={operator.choose}
        />
      )}
      {required && people.length > 0 && (
        <PassphraseField label={FORM.passphrase} source={operator.passphrase} onPresence={operator.setPresent} />
      )}
      <Button look={required && people.length === 0 ? 'plain' : 'quiet'} onPress={() => setEnrolling(true)}>
        {people.length === 0 ? OPERATOR.enrolYourself : OPERATOR.someoneElse}
      </Button>
      {isEnrolling && <EnrolDialog people={{ reload: onEnrolled }} onClose={() => setEnrolling(false)} />}
    </div>
  );
}
