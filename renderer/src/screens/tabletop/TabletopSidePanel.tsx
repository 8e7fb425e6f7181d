/** The tabletop side panel, with participants, objectives and lessons. */
import { SideList } from '../../components/SideSection.tsx';
import { RATING_WORDS, formatExerciseTime } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { Audiences } from '../run/comms/Audiences.tsx';
import { DEBRIEF, SIDE_PANEL } from './texts.ts';
import type { TabletopSession } from './use-exercise.ts';
import { Glyph } from '../../components/Glyph.tsx';

function People({ people, ended }: Pick<ExerciseView, 'people' | 'ended'>) {
  return (
    <SideList
      title={SIDE_PANEL.atTable}
      end={people.filter(({ presence }) => presence === 'here').length}
      empty={SIDE_PANEL.nobody(ended !== null)}
    >
      {people.map(({ id, name, role, presence, reason }) => (
        <li key={id} className={presence === 'here' ? '' : 't3'}>
          <span className="name">
            {name}
            {presence !== 'here' && <span className="block s12">{SIDE_PANEL.absence(presence, reason)}</span>}
          </span>
          <span className="end">{role}</span>
        </li>
      ))}
    </SideList>
  );
}

function Noted({ notes, kind }: Pick<ExerciseView, 'notes'> & { kind: 'decision' | 'lesson' }) {
  const noted = notes.filter((note) => note.kind === kind);
  return (
    <SideList title={SIDE_PANEL[kind]} end={noted.length} empty={SIDE_PANEL.noneYet}>
      {noted.map((note, index) => (
        <li key={index}>
          <span className="t3 tn nw">{formatExerciseTime(note.h_ms, 'never')}</span>
          <span className="anywhere">
            {note.text}
            <span className="block s12 t3">{kind === 'lesson' ? DEBRIEF.owner(note.owner, note.due) : note.who}</span>
          </span>
        </li>
      ))}
    </SideList>
  );
}

function Notes({ notes }: Pick<ExerciseView, 'notes'>) {
  const free = notes
    .filter(({ kind, inject }) => (kind === 'answer' || kind === 'observation') && inject === null)
    .slice(-5)
    .reverse();
  return (
    <SideList title={SIDE_PANEL.observed}>
      {free.map((note, index) => (
        <li key={index}>
          <span className="t3 tn">{formatExerciseTime(note.h_ms, 'never')}</span>
          <span>
            <b className="med">{note.who}</b> {note.text}
          </span>
        </li>
      ))}
    </SideList>
  );
}

export function TabletopSidePanel({ table, onTell }: { table: TabletopSession; onTell(audience: string): void }) {
  const { dead } = table.view;
  const { objectives, people, notes, clock, ended } = table.exercise;
  return (
    <aside className="side" tabIndex={0} aria-label={SIDE_PANEL.peopleAndPlan}>
      <People people={people} ended={ended} />
      <Noted notes={notes} kind="decision" />
      <Audiences
        view={table.view}
        received={table.run.received}
        onTell={ended === null && clock.state !== 'planned' ? onTell : null}
      />
      <SideList title={SIDE_PANEL.downInExercise}>
        {dead.map((name) => (
          <li key={name}>
            <Glyph shape="dead" tone="red" size={12} />
            {name}
          </li>
        ))}
      </SideList>
      <SideList
        title={SIDE_PANEL.objectives}
        end={SIDE_PANEL.rated(objectives.filter(({ rating }) => rating !== null).length, objectives.length)}
        empty={SIDE_PANEL.planHasNone}
      >
        {objectives.map(({ id, text, rating }) => (
          <li key={id}>
            <span>
              {text}
              <span className="block s12 t3">{rating === null ? SIDE_PANEL.notRated : RATING_WORDS[rating]}</span>
            </span>
          </li>
        ))}
      </SideList>
      <Noted notes={notes} kind="lesson" />
      <Notes notes={notes} />
    </aside>
  );
}
