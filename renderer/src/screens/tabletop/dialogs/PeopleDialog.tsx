/** Edits the participants, their roles and their attendance, including simulated absences. */
import { useState } from 'react';
import { Presence } from '../../../../../electron/contract/tabletop/plan.ts';
import { Button } from '../../../components/Buttons.tsx';
import { SelectField, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { CONTROLS } from '../../../components/texts.ts';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { PEOPLE, PRESENCE } from './texts.ts';

export function PeopleDialog({ table, onClose }: TabletopDialogProps) {
  const [name, setName] = useState('');
  const [role, setRole] = useState('');
  const [presence, setPresence] = useState('here');
  const [reason, setReason] = useState('');
  const roles = [
    ...new Set(
      table.view.steps.flatMap((step) => [
        ...(step.role === null ? [] : [step.role]),
        ...(step.approvals_needed?.by ?? []),
      ]),
    ),
  ].sort();
  const missing = firstMissing([name, PEOPLE.enterName], [role, PEOPLE.enterRole]);
  const clear = (): void => {
    setName('');
    setReason('');
  };
  const take = (person: (typeof table.exercise.people)[number]): void => {
    setName(person.name);
    setRole(person.role);
    setPresence(person.presence);
    setReason(person.reason ?? '');
  };
  const toggle = (person: (typeof table.exercise.people)[number]) =>
    table.act({
      act: 'person',
      name: person.name,
      role: person.role,
      ...(person.organisation !== null && { organisation: person.organisation }),
      presence: person.presence === 'here' ? 'missing' : 'here',
    });
  return (
    <FormDialog
      {...PEOPLE.dialog}
      wide
      escape={CONTROLS.escapeCloses}
      onClose={onClose}
      id={`person ${name}`}
      missing={missing}
      submit={submission(table, clear, {
        act: 'person',
        name,
        role,
        presence: Presence.parse(presence),
        ...(reason === '' ? {} : { reason }),
      })}
    >
      <div className="pair2">
        <TextField label={PEOPLE.name} value={name} onChange={setName} autoFocus />
        <TextField
          label={PEOPLE.role}
          value={role}
          onChange={setRole}
          suggestions={roles}
          hint={roles.length === 0 ? undefined : PEOPLE.rolesHint(roles.join(', '))}
        />
      </div>
      <div className="pair2">
        <SelectField label={PEOPLE.presence} value={presence} onChange={setPresence} options={PRESENCE} />
        <TextField {...PEOPLE.reasonOptional} value={reason} onChange={setReason} />
      </div>
      <table className="table">
        <tbody>
          {table.exercise.people.map((person) => (
            <tr key={person.id}>
              <td className="med">{person.name}</td>
              <td>{person.role}</td>
              <td>
                {PRESENCE.find(({ value }) => value === person.presence)?.label}
                {person.reason === null ? '' : `: ${person.reason}`}
              </td>
              <td>
                {(person.presence === 'here' || person.presence === 'missing') && (
                  <Button
                    look="quiet"
                    onPress={() => toggle(person)}
                    label={PEOPLE.named(PEOPLE.didNotCome(person.presence === 'here'), person.name)}
                  >
                    {PEOPLE.didNotCome(person.presence === 'here')}
                  </Button>
                )}
              </td>
              <td>
                <Button look="quiet" onPress={() => take(person)} label={PEOPLE.changeNamed(person.name)}>
                  {PEOPLE.change}
                </Button>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </FormDialog>
  );
}
