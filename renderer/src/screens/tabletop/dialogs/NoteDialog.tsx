import { useState } from 'react';
import type { NoteKind } from '../../../../../electron/contract/tabletop/plan.ts';
import { Day } from '../../../../../electron/contract/scalars.ts';
import { DAY_MS, iso } from '../../../../../electron/contract/wording.ts';
import { useNow } from '../../../use-now.ts';
import { SelectField, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { useDraft } from '../../../drafts.ts';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { NOTE, NOTE_TITLES, PLACEHOLDERS } from './texts.ts';

/** Uses a single-line field so that Enter saves the note quickly during the discussion. */
export function ExerciseNoteDialog({
  table,
  kind,
  inject,
  step,
  onClose,
}: TabletopDialogProps & { kind: NoteKind; inject: string | null; step: string | null }) {
  const [text, setText, forget] = useDraft(`${kind} ${table.view.id}`);
  const [who, setWho] = useState('');
  const [owner, setOwner] = useState('');
  const [due, setDue] = useState('');
  const close = (): void => {
    forget();
    onClose();
  };
  const now = useNow();
  const wrongDay = due !== '' && !Day.safeParse(due).success;
  const { people, injects } = table.exercise;
  const about = injects.find(({ id }) => id === inject);
  const isOfTable = kind === 'answer' || kind === 'decision';
  const author = who === '' && isOfTable ? NOTE.everybody : who;
  const missing = firstMissing([text, NOTE.enterNote], [!wrongDay, NOTE.dateFormat]);
  return (
    <FormDialog
      title={NOTE_TITLES[kind]}
      onClose={onClose}
      {...NOTE.dialog}
      id={`note ${kind}`}
      missing={missing}
      submit={submission(table, close, {
        act: 'note',
        kind,
        text,
        ...(author === '' ? {} : { who: author }),
        ...(inject === null ? {} : { inject }),
        ...(step === null ? {} : { step }),
        ...(kind === 'lesson' && owner.trim() !== '' ? { owner: owner.trim() } : {}),
        ...(kind === 'lesson' && due !== '' ? { due } : {}),
      })}
    >
      {about !== undefined && <p className="t2">{NOTE.about(about.title)}</p>}
      <TextField {...NOTE.text} value={text} onChange={setText} autoFocus />
      {kind !== 'lesson' && kind !== 'strength' && (
        <SelectField
          label={NOTE.who}
          value={who}
          onChange={setWho}
          options={[
            { value: '', label: isOfTable ? NOTE.everybody : NOTE.me },
            ...people
              .filter(({ presence }) => presence !== 'missing')
              .map(({ name, role }) => ({
                value: name,
                label: `${name}, ${role}`,
              })),
          ]}
        />
      )}
      {kind === 'lesson' && (
        <div className="pair2">
          <TextField
            {...NOTE.ownerOptional}
            value={owner}
            onChange={setOwner}
            suggestions={people.map(({ name }) => name)}
          />
          <TextField
            label={NOTE.dueOptional}
            value={due}
            onChange={setDue}
            placeholder={PLACEHOLDERS.date}
            suggestions={[7, 14, 30, 90].map((days) => iso(now + days * DAY_MS).slice(0, 10))}
          />
        </div>
      )}
    </FormDialog>
  );
}
