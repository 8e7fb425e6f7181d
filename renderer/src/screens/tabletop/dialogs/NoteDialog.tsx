/** Dialogs for recording a note and for correcting one. */
import { useState } from 'react';
import type { NoteKind } from '../../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseNoteView, ExerciseView } from '../../../../../electron/contract/tabletop/view.ts';
import { Day } from '../../../../../electron/contract/scalars.ts';
import { DAY_MS, iso } from '../../../../../electron/contract/wording.ts';
import { useNow } from '../../../use-now.ts';
import { SelectField, TextField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { useDraft } from '../../../drafts.ts';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { CORRECT_NOTE, NOTE, NOTE_TITLES, PLACEHOLDERS } from './texts.ts';

interface NoteDetails {
  who: string;
  owner: string;
  due: string;
}

function missingInNote(text: string, { due }: NoteDetails): string | undefined {
  return firstMissing([text, NOTE.enterNote], [due === '' || Day.safeParse(due).success, NOTE.dateFormat]);
}

function withoutBlanks({ who, owner, due }: NoteDetails): Partial<NoteDetails> {
  return {
    ...(who === '' ? {} : { who }),
    ...(owner.trim() === '' ? {} : { owner: owner.trim() }),
    ...(due === '' ? {} : { due }),
  };
}

interface DetailFieldsProps {
  kind: NoteKind;
  people: ExerciseView['people'];
  /** The speaker to list first, who may not be a participant. */
  speaker: { value: string; label: string };
  details: NoteDetails;
  onChange(details: NoteDetails): void;
}

function DetailFields({ kind, people, speaker, details, onChange }: DetailFieldsProps) {
  const now = useNow();
  if (kind === 'strength') return null;
  if (kind !== 'lesson')
    return (
      <SelectField
        label={NOTE.who}
        value={details.who}
        onChange={(who) => onChange({ ...details, who })}
        options={[
          speaker,
          ...people
            .filter(({ name, presence }) => presence !== 'missing' && name !== speaker.value)
            .map(({ name, role }) => ({ value: name, label: `${name}, ${role}` })),
        ]}
      />
    );
  return (
    <div className="pair2">
      <TextField
        {...NOTE.ownerOptional}
        value={details.owner}
        onChange={(owner) => onChange({ ...details, owner })}
        suggestions={people.map(({ name }) => name)}
      />
      <TextField
        label={NOTE.dueOptional}
        value={details.due}
        onChange={(due) => onChange({ ...details, due })}
        placeholder={PLACEHOLDERS.date}
        suggestions={[7, 14, 30, 90].map((days) => iso(now + days * DAY_MS).slice(0, 10))}
      />
    </div>
  );
}

/** Uses a single-line field so that Enter saves the note quickly during the discussion. */
export function ExerciseNoteDialog({
  table,
  kind,
  inject,
  step,
  onClose,
}: TabletopDialogProps & { kind: NoteKind; inject: string | null; step: string | null }) {
  const [text, setText, forget] = useDraft(`${kind} ${table.view.id}`);
  const speaker =
    kind === 'answer' || kind === 'decision'
      ? { value: NOTE.everybody, label: NOTE.everybody }
      : { value: '', label: NOTE.me };
  const [details, setDetails] = useState<NoteDetails>({ who: speaker.value, owner: '', due: '' });
  const close = (): void => {
    forget();
    onClose();
  };
  const { people, injects } = table.exercise;
  const about = injects.find(({ id }) => id === inject);
  return (
    <FormDialog
      title={NOTE_TITLES[kind]}
      onClose={onClose}
      {...NOTE.dialog}
      id={`note ${kind}`}
      missing={missingInNote(text, details)}
      submit={submission(table, close, {
        act: 'note',
        kind,
        text,
        ...withoutBlanks(details),
        ...(inject === null ? {} : { inject }),
        ...(step === null ? {} : { step }),
      })}
    >
      {about !== undefined && <p className="t2">{NOTE.about(about.title)}</p>}
      <TextField {...NOTE.text} value={text} onChange={setText} autoFocus />
      <DetailFields kind={kind} people={people} speaker={speaker} details={details} onChange={setDetails} />
    </FormDialog>
  );
}

function draftOf(notes: readonly ExerciseNoteView[], index: number) {
  const note = notes[index];
  const details: NoteDetails = { who: note?.who ?? '', owner: note?.owner ?? '', due: note?.due ?? '' };
  return { index, text: note?.text ?? '', details };
}

/** Starts with the latest note, because a mistake is usually noticed at once. */
export function CorrectNoteDialog({ table, onClose }: TabletopDialogProps) {
  const { notes, people } = table.exercise;
  const [draft, setDraft] = useState(() => draftOf(notes, notes.length - 1));
  const { index, text, details } = draft;
  const note = notes[index];
  if (note === undefined) return null;
  const isChanged = JSON.stringify(draft) !== JSON.stringify(draftOf(notes, index));
  return (
    <FormDialog
      {...CORRECT_NOTE.dialog}
      onClose={onClose}
      id={`correct ${index}`}
      missing={isChanged ? missingInNote(text, details) : CORRECT_NOTE.needChange}
      submit={submission(table, onClose, { act: 'correct', note: index, text, ...withoutBlanks(details) })}
    >
      <SelectField
        label={CORRECT_NOTE.note}
        value={String(index)}
        onChange={(chosen) => setDraft(draftOf(notes, Number(chosen)))}
        options={notes.map((one, at) => ({ value: String(at), label: CORRECT_NOTE.option(one) })).reverse()}
      />
      <TextField
        {...CORRECT_NOTE.text}
        value={text}
        onChange={(typed) => setDraft({ ...draft, text: typed })}
        autoFocus
      />
      <DetailFields
        kind={note.kind}
        people={people}
        speaker={{ value: note.who, label: note.who }}
        details={details}
        onChange={(changed) => setDraft({ ...draft, details: changed })}
      />
    </FormDialog>
  );
}
