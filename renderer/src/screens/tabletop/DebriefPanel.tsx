/** The debrief panel, where the facilitator rates each objective and records strengths and lessons for the report. */
import { useState } from 'react';
import {
  type FacilitatorAction,
  type Rating,
  RATING_OF_VERDICT,
  RATING_WORDS,
} from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { NoteList } from './NoteList.tsx';
import { RatingButtons } from './RatingButtons.tsx';
import { DEBRIEF } from './texts.ts';
import type { TabletopSession } from './use-exercise.ts';
import type { NoteProps } from './use-note-editor.ts';

const VERDICT_OF_RATING = { P: 'met', S: 'met', M: 'partly', U: 'missed', N: null } as const;

interface ObjectiveProps {
  table: TabletopSession;
  objective: ExerciseView['objectives'][number];
  isOpen: boolean;
}

/** The reason is saved with the rating, and again on blur if it has changed. */
function ObjectiveRating({ table, objective: { id, text, rating, reason }, isOpen }: ObjectiveProps) {
  const [typed, setTyped] = useState(reason ?? '');
  const { client } = useEngine();
  const rated = (chosen: Rating): FacilitatorAction => ({
    act: 'rate',
    objective: id,
    rating: chosen,
    ...(typed.trim() !== '' && { reason: typed.trim() }),
  });
  // Use a separate call, so that the session is not busy when the click that caused the blur is handled.
  const saveReason = useAction(async (chosen: Rating) => {
    await client.call('run.command', { run: table.view.id, command: { do: 'exercise', act: rated(chosen) } });
  });
  return (
    <li className="objective">
      <b className="med">{text}</b>
      <RatingButtons
        label={text}
        value={rating && VERDICT_OF_RATING[rating]}
        isOpen={isOpen}
        onPress={(verdict) => table.act(rated(RATING_OF_VERDICT[verdict]))}
      >
        <button
          type="button"
          className="c-amber"
          aria-pressed={rating === 'N'}
          aria-disabled={!isOpen}
          onClick={() => void (isOpen && table.act(rated('N')))}
        >
          {RATING_WORDS.N}
        </button>
      </RatingButtons>
      {isOpen && rating !== null ? (
        <input
          className="input"
          aria-label={DEBRIEF.reasonFor(text)}
          placeholder={DEBRIEF.reason}
          maxLength={2000}
          data-keys="text"
          value={typed}
          onChange={(event) => setTyped(event.target.value)}
          onKeyDown={(event) => event.key === 'Enter' && event.currentTarget.blur()}
          onBlur={() => {
            if (typed.trim() !== (reason ?? '')) void saveReason.run(rating);
          }}
        />
      ) : (
        reason !== null && <span className="s13 t2">{reason}</span>
      )}
      <ErrorMessage error={saveReason.error} />
    </li>
  );
}

export function DebriefPanel({ table, editor }: NoteProps) {
  const { objectives, injects, clock, ended, in_debrief } = table.exercise;
  const expected = injects.flatMap(({ state, expectations }) => (state === 'fired' ? expectations : []));
  const missed = expected.filter(({ verdict }) => verdict === 'missed');
  return (
    <>
      <div>
        <h1>{DEBRIEF.title}</h1>
        <span className="s13 t2">{DEBRIEF.state(ended !== null, in_debrief)}</span>
      </div>
      <section>
        <h2>{DEBRIEF.rate}</h2>
        {objectives.length === 0 && <p className="s13 t3">{DEBRIEF.noObjectives}</p>}
        <ul>
          {objectives.map((objective) => (
            <ObjectiveRating
              key={objective.id}
              table={table}
              objective={objective}
              isOpen={clock.state === 'running' || clock.state === 'held'}
            />
          ))}
        </ul>
      </section>
      {missed.length > 0 && (
        <section>
          <h2>{DEBRIEF.missed}</h2>
          <p className="s13 t2">{DEBRIEF.missedHint}</p>
          <ul className="bullets">
            {missed.map(({ action }, index) => (
              <li key={index}>{action}</li>
            ))}
          </ul>
        </section>
      )}
      <NoteList table={table} editor={editor} title={DEBRIEF.strengths} only={({ kind }) => kind === 'strength'} />
      <NoteList table={table} editor={editor} title={DEBRIEF.lessons} only={({ kind }) => kind === 'lesson'} />
    </>
  );
}
