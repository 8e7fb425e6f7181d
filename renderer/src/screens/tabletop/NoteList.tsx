/** Lists notes, latest first. Each can be corrected until the exercise ends. */
import { formatExerciseTime } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseNoteView } from '../../../../electron/contract/tabletop/view.ts';
import { Button } from '../../components/Buttons.tsx';
import { NOTE } from './texts.ts';
import type { NoteProps } from './use-note-editor.ts';

interface NoteListProps extends NoteProps {
  title: string;
  only?: (note: ExerciseNoteView) => boolean;
}

export function NoteList({ table: { exercise }, editor, title, only = () => true }: NoteListProps) {
  const notes = exercise.notes.filter(only).reverse();
  return (
    <section>
      <h2>{title}</h2>
      {notes.length === 0 && <p className="s13 t3">{NOTE.none}</p>}
      <ul className="log">
        {notes.map((note, index) => (
          <li key={index}>
            <span className="t3" title={note.at}>
              {formatExerciseTime(note.h_ms, 'never')}
            </span>
            <span>
              {note.text}
              <span className="block s12 t3">{NOTE.details(note)}</span>
            </span>
            {exercise.ended === null && (
              <Button look="quiet" label={NOTE.editNamed(note.text)} onPress={() => editor.correct(note)}>
                {NOTE.edit}
              </Button>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}
