/** Drafts a status update with the operator's own estimate, and records who received it. */
import { useState } from 'react';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { describeDueAudiences, draftStatus } from '../../../../../electron/contract/run/status-text.ts';
import { TextArea, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing, useForm } from '../../../components/FormDialog.tsx';
import { useNow } from '../../../use-now.ts';
import { type RunSession, submission } from '../use-run.ts';
import { STATUS } from './texts.ts';

const MINUTES = /^\s*(\d{1,4})?\s*(?:min)?\s*$/u;

export function StatusDialog({ run, view, onClose }: { run: RunSession; view: RunView; onClose(): void }) {
  const [opened] = useState(useNow());
  const { form, field } = useForm({ back: '', next: '30', whom: view.status_updates.at(-1)?.whom ?? '' });
  const [edited, setEdited] = useState<string | null>(null);
  const after = (typed: string): string | null => {
    const minutes = MINUTES.exec(typed)?.[1];
    return minutes === undefined ? null : new Date(opened + Number(minutes) * 60_000).toISOString();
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
        [MINUTES.test(form.back) && MINUTES.test(form.next), STATUS.needMinutes],
        [form.whom, STATUS.needWhom],
      )}
      submit={submission(run, { do: 'status', whom: form.whom.trim(), text, ...times }, onClose)}
    >
      <div className="pair2">
        <TextField {...STATUS.back} {...field('back')} autoFocus />
        <TextField {...STATUS.next} {...field('next')} />
      </div>
      <TextArea {...STATUS.text} rows={5} value={text} onChange={setEdited} />
      <TextField {...STATUS.whom} {...field('whom')} />
      {due !== null && <p className="s13 t2">{due}</p>}
    </FormDialog>
  );
}
