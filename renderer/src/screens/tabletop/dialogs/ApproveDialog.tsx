import { useState } from 'react';
import { RadioField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { escapeInvisible } from '../../../escape-invisible.ts';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { APPROVE } from './texts.ts';

/** Who at the table approves. Nothing runs, so nobody types a passphrase; who is not to be reached cannot be chosen. */
export function ApproveDialog({ table, step: id, onClose }: TabletopDialogProps & { step: string }) {
  const [person, setPerson] = useState('');
  const step = table.view.steps.find((one) => one.id === id);
  const roles = step?.approvals_needed?.by ?? [];
  const able = table.exercise.people.filter(({ role, presence }) => roles.includes(role) && presence === 'here');
  const away = table.exercise.people.filter(({ role, presence }) => roles.includes(role) && presence !== 'here');
  return (
    <FormDialog
      title={APPROVE.title(step?.number ?? '')}
      onClose={onClose}
      {...APPROVE.dialog}
      id={`approve ${id} ${person}`}
      missing={person === '' ? APPROVE.needApprover(able.length > 0) : undefined}
      submit={submission(table, onClose, { act: 'approve', step: id, person })}
    >
      <p>{APPROVE.needed(roles.map(escapeInvisible).join(', '))}</p>
      {able.length === 0 ? (
        <p>{APPROVE.noApprover}</p>
      ) : (
        <RadioField
          legend={APPROVE.whoApproves}
          value={person}
          onChange={setPerson}
          autoFocus
          options={able.map(({ id: who, name, role }) => ({
            value: who,
            label: escapeInvisible(name),
            detail: escapeInvisible(role),
          }))}
        />
      )}
      {away.length > 0 && <p className="s13 t2 gap-top">{APPROVE.absent(away.map(APPROVE.absentPerson).join(', '))}</p>}
    </FormDialog>
  );
}
