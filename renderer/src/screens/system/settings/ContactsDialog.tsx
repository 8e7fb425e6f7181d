/** Adds, changes and removes the people to call in an incident. */
import { useState } from 'react';
import { type ContactBook, listContacts } from '../../../../../electron/contract/comms.ts';
import type { SystemEdit } from '../../../../../electron/contract/system-settings.ts';
import { Button } from '../../../components/Buttons.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { useQuery } from '../../../engine-context.ts';
import { type EditProps, SettingDialog } from './SettingDialog.tsx';
import './settings.css';
import { CONTACT, ROWS } from './texts.ts';

type Contact = NonNullable<SystemEdit['contacts']>[number];

const NOBODY: Contact = { name: '', phone: '', email: '' };

export function contactsIn(books: readonly ContactBook[]): Contact[] {
  return listContacts(books).map(({ name, phone, email }) => ({ name, phone: phone ?? '', email: email ?? '' }));
}

/** Gives several systems the same contacts. */
export function ContactsDialog({ systems, onClose }: Pick<EditProps, 'systems' | 'onClose'>) {
  const { result, error } = useQuery('contacts.view', {});
  if (result === null && error === null) return null;
  const saved = contactsIn(result?.books.filter(({ system }) => systems.includes(system)) ?? []);
  return <ContactsForm title={ROWS.contacts} systems={systems} saved={saved} onSaved={onClose} onClose={onClose} />;
}

export function ContactsForm({ saved: current, ...dialog }: EditProps & { saved: Contact[] }) {
  // A retry must send the same changes, although some systems already have them.
  const [saved] = useState(current);
  const [rows, setRows] = useState(saved.length === 0 ? [NOBODY] : saved);
  const filled = rows.filter((row) => Object.values(row).join('').trim() !== '');
  const edited = filled.filter((row) => !saved.includes(row));
  const isReachable = ({ phone, email }: Contact): boolean => (phone + email).trim() !== '';
  const names = filled.map(({ name }) => name.trim());
  const removed = saved.filter(({ name }) => !names.includes(name)).map(({ name }) => ({ ...NOBODY, name }));
  const contacts = [...(dialog.systems.length > 1 ? filled.filter(isReachable) : edited), ...removed];
  const missing = firstMissing(
    [!names.includes(''), CONTACT.needName],
    [new Set(names).size === names.length, CONTACT.needUnique],
    [edited.every(isReachable), CONTACT.needWay],
  );
  return (
    <SettingDialog {...dialog} isChanged={contacts.length > 0} missing={missing} toEdit={() => ({ contacts })}>
      <p className="t2">{CONTACT.help}</p>
      {rows.map((row, index) => (
        <div key={index} className="contact-row" role="group" aria-label={CONTACT.numbered(index + 1)}>
          {(['name', 'phone', 'email'] as const).map((field) => (
            <TextField
              key={field}
              label={CONTACT[field]}
              autoFocus={field === 'name' && row === NOBODY}
              value={row[field]}
              onChange={(value) => setRows(rows.with(index, { ...row, [field]: value }))}
            />
          ))}
          <Button onPress={() => setRows(rows.toSpliced(index, 1))}>{CONTACT.remove}</Button>
        </div>
      ))}
      <div className="row">
        <Button onPress={() => setRows([...rows, NOBODY])}>{CONTACT.add}</Button>
      </div>
    </SettingDialog>
  );
}
