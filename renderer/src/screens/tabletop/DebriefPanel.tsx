/** The debrief panel, where the facilitator rates each objective and records strengths and lessons for the report. */
import { useState } from 'react';
import {
  type FacilitatorAction,
  type NoteKind,
  Rating,
  RATING_LABELS,
  RATING_WORDS,
} from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { RATING_TONES } from '../../wording.ts';
import type { TabletopDialog } from './dialogs/TabletopDialogs.tsx';
import { DEBRIEF } from './texts.ts';
import type { TabletopSession } from './use-exercise.ts';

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
      <div className="seg" role="group" aria-label={text}>
        {Rating.options.map((value) => (
          <button
            key={value}
            type="button"
            className={`c-${RATING_TONES[value]}`}
            title={RATING_LABELS[value]}
            aria-pressed={rating === value}
            aria-disabled={!isOpen}
            onClick={() => {
              if (isOpen) void table.act(rated(value));
            }}
          >
            {RATING_WORDS[value]}
          </button>
        ))}
      </div>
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

interface DebriefProps {
  table: TabletopSession;
  onDialog(dialog: TabletopDialog): void;
}

function Findings({ table, onDialog, kind }: DebriefProps & { kind: Extract<NoteKind, 'strength' | 'lesson'> }) {
  const { title, add, letter, none } = DEBRIEF[kind];
  const notes = table.exercise.notes.filter((note) => note.kind === kind);
  return (
    <section className="debrief-notes">
      <div className="row">
        <h2 className="grow">{title}</h2>
        {table.exercise.ended === null && (
          <Button letter={letter} onPress={() => onDialog({ kind: 'note', note: kind, inject: null, step: null })}>
            {add}
          </Button>
        )}
      </div>
      {notes.length === 0 && <p className="s13 t3">{none}</p>}
      <ul>
        {notes.map(({ text, owner, due }, index) => (
          <li key={index}>
            {text}
            {kind === 'lesson' && <span className="block s12 t3">{DEBRIEF.owner(owner, due)}</span>}
          </li>
        ))}
      </ul>
    </section>
  );
}

export function DebriefPanel({ table, onDialog }: DebriefProps) {
  const { objectives, clock, ended, in_debrief } = table.exercise;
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
      <Findings table={table} onDialog={onDialog} kind="strength" />
      <Findings table={table} onDialog={onDialog} kind="lesson" />
    </>
  );
}
