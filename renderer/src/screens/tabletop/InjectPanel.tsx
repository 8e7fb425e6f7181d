/** Shows an inject: the text to read aloud, the expected actions, and the recorded answers and notes. */
import type { ExpectationVerdict } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExpectationView, InjectView } from '../../../../electron/contract/tabletop/view.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { NoteList } from './NoteList.tsx';
import { RatingButtons } from './RatingButtons.tsx';
import { PANEL, dueWords, describeInjectState } from './texts.ts';
import type { TabletopSession } from './use-exercise.ts';
import type { NoteProps } from './use-note-editor.ts';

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
  const isOpen = inject.state === 'fired' && table.exercise.ended === null;
  return (
    <tr>
      <td>
        <span className="med">{row.action}</span>
        <div className="s12 t3">{dueWords(row)}</div>
      </td>
      <td>
        <RatingButtons label={row.action} value={row.verdict} isOpen={isOpen} onPress={judge} />
      </td>
    </tr>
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

export function InjectPanel({ table, editor, inject }: OfInject & NoteProps) {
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
            {PANEL.expected} <span className="t3 med s12">{PANEL.hidden}</span>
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
      <NoteList
        table={table}
        editor={editor}
        title={PANEL.answersAndNotes}
        only={(note) => note.inject === inject.id}
      />
      <Sentences title={PANEL.hints} items={inject.hints} />
      <FacilitatorNote note={inject.note} />
    </>
  );
}
