/** Forms for common system edits. Each has a list of text fields and records who made the change. */
import { useState } from 'react';
import type { ContactCard } from '../../../../electron/contract/comms.ts';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import type { SystemEdit, SystemPlace } from '../../../../electron/contract/system-view.ts';
import { formatDuration } from '../../../../electron/contract/wording.ts';
import { TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NameField, usePeopleNames, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { EDIT } from './texts.ts';
import type { Prerequisite } from '../../../../electron/contract/prerequisites.ts';
import { formatLinkSpeed } from '../../../../electron/contract/link-speed.ts';

export type Editing =
  | { kind: 'targets' }
  | { kind: 'drill'; every: string | null }
  | { kind: 'place'; place: SystemPlace }
  | { kind: 'contact'; card: ContactCard | null }
  | Exemption;

/** `reason` is the current one, or empty. */
type Exemption = { reason: string } & (
  | { kind: 'not-needed'; prerequisite: Prerequisite }
  | { kind: 'exclude'; item: string }
  | { kind: 'master-key' }
);

type Values = Record<string, string>;

interface Form {
  title: string;
  fields: { name: string; label: string; value: string; hint?: string }[];
  /** @param changed Only the fields that were modified. */
  toEdit(all: Values, changed: Values): SystemEdit;
  missing?(all: Values): string | undefined;
}

function contactForm(card: ContactCard | null): Form {
  return {
    title: card === null ? EDIT.newContact : EDIT.contact(card.name),
    fields: [
      ...(card === null ? [{ name: 'name', label: EDIT.name, value: '' }] : []),
      { name: 'phone', label: EDIT.phone, value: card?.phone ?? '' },
      {
        name: 'email',
        label: EDIT.email,
        value: card?.email ?? '',
        ...(card === null ? {} : { hint: EDIT.removeHint }),
      },
    ],
    toEdit: ({ name = card?.name ?? '', phone = '', email = '' }) => ({ contact: { name, phone, email } }),
    missing: ({ name = '', phone = '', email = '' }) =>
      card === null ? firstMissing([name, EDIT.needName], [phone + email, EDIT.needWay]) : undefined,
  };
}

function exemptionForm(of: Exemption): Form {
  const hint = of.reason === '' ? EDIT.reasonHints[of.kind] : EDIT.withdraw;
  const form = (title: string, toEdit: (reason: string) => SystemEdit): Form => ({
    title,
    fields: [{ name: 'reason', label: EDIT.reason, value: of.reason, hint }],
    toEdit: ({ reason = '' }) => toEdit(reason),
  });
  if (of.kind === 'master-key') return form(EDIT.noMasterKey, (reason) => ({ no_master_key: reason }));
  return of.kind === 'exclude'
    ? form(EDIT.exclude(of.item), (reason) => ({ exclude: { item: of.item, reason } }))
    : form(EDIT.notNeeded(of.prerequisite), (reason) => ({ not_needed: { prerequisite: of.prerequisite, reason } }));
}

function formOf(editing: Editing, { rto_s, rpo_s, transfer }: SystemRow): Form {
  if ('reason' in editing) return exemptionForm(editing);
  if (editing.kind === 'contact') return contactForm(editing.card);
  if (editing.kind === 'drill')
    return {
      title: EDIT.drill,
      fields: [{ name: 'every', ...EDIT.every, value: editing.every ?? '' }],
      toEdit: ({ every = '' }) => ({ drill_every: every }),
      missing: ({ every = '' }) => firstMissing([every, EDIT.needTarget]),
    };
  if (editing.kind === 'place')
    return {
      title: EDIT.place(editing.place.name),
      fields: editing.place.fields,
      toEdit: (_, values) => ({ values }),
    };
  const entered = transfer?.speed?.source === 'entered' ? formatLinkSpeed(transfer.speed.bits_per_s) : '';
  const typed = (seconds: number | null): string => (seconds === null ? '' : formatDuration(seconds));
  return {
    title: EDIT.targets,
    fields: [
      { name: 'rto', ...EDIT.rto, value: typed(rto_s) },
      { name: 'rpo', ...EDIT.rpo, value: typed(rpo_s) },
      ...(transfer === undefined ? [] : [{ name: 'link_speed', ...EDIT.linkSpeed, value: entered }]),
    ],
    toEdit: (_, { link_speed, ...targets }) => ({ targets, ...(link_speed !== undefined && { link_speed }) }),
    missing: ({ rto = '', rpo = '' }) =>
      firstMissing(
        [rto_s === null || rto.trim() !== '', EDIT.needTarget],
        [rpo_s === null || rpo.trim() !== '', EDIT.needTarget],
      ),
  };
}

interface EditDialogProps {
  editing: Editing;
  row: SystemRow;
  onSaved(result: { signed: boolean }): void;
  onClose(): void;
}

export function EditDialog({ editing, row, onSaved, onClose }: EditDialogProps) {
  const form = formOf(editing, row);
  const [typed, setTyped] = useState<Values>({});
  const people = usePeopleNames();
  const [by, setName] = useYourName(people.length === 1 ? people.join('') : '');
  const before = Object.fromEntries(form.fields.map(({ name, value }) => [name, value]));
  const all = { ...before, ...typed };
  const changed = Object.fromEntries(Object.entries(typed).filter(([name, value]) => value !== before[name]));
  const save = useCall('system.edit', { system: row.system, by, edit: form.toEdit(all, changed) }, onSaved);
  const missing =
    form.missing?.(all) ?? firstMissing([Object.keys(changed).length > 0, EDIT.unchanged], [by, FORM.needName]);
  return (
    <FormDialog
      title={form.title}
      id={`edit ${editing.kind}`}
      label={EDIT.save}
      missing={missing}
      submit={save}
      onClose={onClose}
    >
      {form.fields.map(({ name, label, ...field }, index) => (
        <TextField
          key={name}
          {...field}
          label={label}
          value={all[name] ?? ''}
          onChange={(value) => setTyped({ ...typed, [name]: value })}
          autoFocus={index === 0}
        />
      ))}
      <NameField value={by} onChange={setName} hint={EDIT.signing} />
    </FormDialog>
  );
}
