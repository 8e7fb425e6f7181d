/** Shows an inject: the text to read aloud, the expected actions, and the recorded answers and notes. */
import { formatExerciseTime, type ExpectationVerdict } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExpectationView, InjectView } from '../../../../electron/contract/tabletop/view.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { PANEL, VERDICTS, dueWords, describeInjectState } from './texts.ts';
import type { TabletopSession } from './use-exercise.ts';

type OfInject = { table: TabletopSession; inject: InjectView };

function Expectation({ table, inject, index, row }: OfInject & { index: number; row: ExpectationView }) {
  const judge = (verdict: ExpectationVerdict): void => {
    void table.act({
      act: 'score',
      inject: inject.id,
      expectation: index,
      verdict: row.verdict === verdict ? null : verdict,
    });
  };
  const closed = inject.state !== 'fired' || table.exercise.ended !== null;
  return (
    <tr>
      <td>
        <span className="med">{row.action}</span>
        <div className="s12 t3">{dueWords(row)}</div>
      </td>
      <td>
        <div className="seg" role="group" aria-label={row.action}>
          {VERDICTS.map(({ verdict, word, tone, shape }) => (
            <button
              key={verdict}
              type="button"
              className={`c-${tone}`}
              aria-pressed={row.verdict === verdict}
              aria-disabled={closed}
              onClick={() => {
                if (!closed) judge(verdict);
              }}
            >
              {row.verdict === verdict && <Glyph shape={shape} tone="grey" />}
              {word}
            </button>
          ))}
        </div>
      </td>
    </tr>
  );
}

function NotesOfInject({ table, inject }: OfInject) {
  const notes = table.exercise.notes.filter((note) => note.inject === inject.id).reverse();
  return (
    <section>
      <h2>{PANEL.answersAndNotes}</h2>
      {notes.length === 0 ? (
        <p className="s13 t3">{PANEL.noNotesYet}</p>
      ) : (
        <ul className="log">
          {notes.map((note, index) => (
            <li key={index}>
              <span className="t3" title={note.at}>
                {formatExerciseTime(note.h_ms, 'never')}
              </span>
              <span>
                <b>{note.who}</b> {note.kind !== 'answer' && <span className="tag">{note.kind}</span>} {note.text}
              </span>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}

export function Sentences({ title, items }: { title: string; items: readonly string[] }) {
  if (items.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      <ol className="sentences">
        {items.map((item, index) => (
          <li key={index}>{item}</li>
        ))}
      </ol>
    </section>
  );
}

export function FacilitatorNote({ note }: { note: string | null }) {
  if (note === null) return null;
  return (
    <section>
      <h2>{PANEL.note}</h2>
      <p className="own-note s13 t2">{note}</p>
    </section>
  );
}

export function InjectPanel({ table, inject }: OfInject) {
  const number = inject.fired?.order;
  const aloud = [inject.see, inject.text].filter((part) => part !== null);
  return (
    <>
      <div className="step-head">
        <Glyph shape={inject.state === 'withdrawn' ? 'out' : 'sim'} tone="violet" size={24} />
        <div className="grow">
          <h1>
            {number !== undefined && <>{number}&ensp;</>}
            {inject.title}
          </h1>
          <span className="s13 t2">{describeInjectState(inject)}</span>
        </div>
      </div>
      {aloud.length > 0 && (
        <div className="say">
          <span className="label">{PANEL.readAloud}</span>
          {aloud.join(' ')}
        </div>
      )}
      <Sentences title={PANEL.questions(inject.for)} items={inject.questions} />
      {inject.expectations.length > 0 && (
        <section>
          <h2 className="gap">
            {PANEL.expected} <span className="t3 med s12">{PANEL.points(inject.possible)}</span>
          </h2>
          <table className="score">
            <tbody>
              {inject.expectations.map((row, index) => (
                <Expectation key={index} table={table} inject={inject} index={index} row={row} />
              ))}
            </tbody>
          </table>
        </section>
      )}
      <NotesOfInject table={table} inject={inject} />
      <Sentences title={PANEL.hints} items={inject.hints} />
      <FacilitatorNote note={inject.note} />
    </>
  );
}
