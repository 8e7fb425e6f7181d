/** Drafts a status update with the operator's own estimate, and records who received it. */
import { useState } from 'react';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { describeDueAudiences, draftStatus } from '../../../../../electron/contract/run/status-text.ts';
import { CheckField, memberOf, TextArea, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing, useForm } from '../../../components/FormDialog.tsx';
import { useNow } from '../../../use-now.ts';
import { type RunSession, submission } from '../use-run.ts';
import { STATUS } from './texts.ts';
import { useQuery } from '../../../engine-context.ts';
import { listContacts } from '../../../../../electron/contract/comms.ts';
import { durationSeconds } from '../../../../../electron/contract/scalars.ts';
import { parseTypedDuration } from '../../../../../electron/contract/typed-duration.ts';

export function StatusDialog({ run, view, onClose }: { run: RunSession; view: RunView; onClose(): void }) {
  const [opened] = useState(useNow());
  const { form, field } = useForm({ back: '', next: '30', whom: view.status_updates.at(-1)?.whom ?? '' });
  const books = useQuery('contacts.view', {}).result?.books ?? [];
  const contacts = listContacts(
    books.filter(({ system, runbooks }) => system === view.system || runbooks.some(({ id }) => id === view.runbook.id)),
  );
  const [ticked, setTicked] = useState<readonly string[]>([]);
  // The last update's recipients are already in the field.
  const added = ticked.filter((name) => !form.whom.split(', ').includes(name));
  const whom = [...added, form.whom.trim()].filter((part) => part !== '').join(', ');
  const [edited, setEdited] = useState<string | null>(null);
  const after = (typed: string): string | null => {
    const duration = parseTypedDuration(typed, 'min');
    return duration === null ? null : new Date(opened + durationSeconds(duration) * 1000).toISOString();
  };
  const times = { expected_at: after(form.back), next_at: after(form.next) };
  const text = edited ?? draftStatus(view, times);
  const due = describeDueAudiences(view);
  return (
    <FormDialog
      title={STATUS.title}
      wide
      onClose={onClose}
      id={`status ${view.status_updates.length}`}
      label={STATUS.submit}
      missing={firstMissing(
        [[form.back, form.next].every((typed) => typed.trim() === '' || after(typed) !== null), STATUS.needMinutes],
        [whom, STATUS.needWhom],
      )}
      submit={submission(run, { do: 'status', whom, text, ...times }, onClose)}
    >
      <div className="pair2">
        <TextField {...STATUS.back} {...field('back')} autoFocus />
        <TextField {...STATUS.next} {...field('next')} />
      </div>
      <TextArea {...STATUS.text} rows={5} value={text} onChange={setEdited} />
      {contacts.length > 0 && (
        <fieldset className="row wrap">
          <legend className="label">{STATUS.contacts}</legend>
          {contacts.map((contact) => (
            <CheckField
              key={contact.name}
              label={STATUS.contact(contact)}
              {...memberOf(ticked, contact.name, setTicked)}
            />
          ))}
        </fieldset>
      )}
      <TextField {...STATUS.whom} {...field('whom')} />
      {due !== null && <p className="s13 t2">{due}</p>}
    </FormDialog>
  );
}
