/** The tabletop side panel, with participants, objectives and notes. */
import { SideList } from '../../components/SideSection.tsx';
import { RATING_WORDS } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { Audiences } from '../run/comms/Audiences.tsx';
import { NoteList } from './NoteList.tsx';
import { SIDE_PANEL } from './texts.ts';
import type { NoteProps } from './use-note-editor.ts';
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

export function TabletopSidePanel({ table, editor, onTell }: NoteProps & { onTell(audience: string): void }) {
  const { dead } = table.view;
  const { objectives, people, clock, ended } = table.exercise;
  return (
    <aside className="side" tabIndex={0} aria-label={SIDE_PANEL.peopleAndPlan}>
      <People people={people} ended={ended} />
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
      <NoteList table={table} editor={editor} title={SIDE_PANEL.notes} />
    </aside>
  );
}
