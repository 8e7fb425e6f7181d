/** The main slide of the projector view: the opening, the latest inject or the debrief. */
import type { ReactNode } from 'react';
import { formatElapsed, RATING_WORDS } from '../../../electron/contract/tabletop/plan.ts';
import type { DebriefView } from '../../../electron/contract/tabletop/view.ts';
import type { ParticipantsView } from '../../../electron/contract/tabletop/participants.ts';
import { Glyph } from '../components/Glyph.tsx';
import { RATING_TONES } from '../wording.ts';
import { FitText } from './FitText.tsx';
import { DEBRIEF, WALL } from './texts.ts';

function SlideLabel({ children }: { children: string }) {
  return (
    <div className="kicker">
      <Glyph tone="violet" size={24} />
      {children}
    </div>
  );
}

interface Point {
  text: string;
  detail?: ReactNode;
}

function Points({ title, points, empty }: { title: string; points: readonly Point[]; empty?: string }) {
  if (points.length === 0 && empty === undefined) return null;
  return (
    <section>
      <h2>{title}</h2>
      {points.length === 0 && <p className="ask">{empty}</p>}
      <ul>
        {points.map(({ text, detail }, index) => (
          <li key={index}>
            {text}
            {detail !== undefined && <span className="detail-line">{detail}</span>}
          </li>
        ))}
      </ul>
    </section>
  );
}

const asPoints = (texts: readonly string[]): Point[] => texts.map((text) => ({ text }));

function Opening({ view }: { view: ParticipantsView }) {
  return (
    <>
      <SlideLabel>{WALL.situation(view.clock.state === 'planned')}</SlideLabel>
      <h1>{view.exercise}</h1>
      <p>{view.scenario}</p>
      <div className="halves">
        <Points title={WALL.objectives} points={asPoints(view.objectives)} />
        <Points title={WALL.rules} points={asPoints(view.rules)} />
      </div>
    </>
  );
}

function Inject({ inject }: { inject: ParticipantsView['injects'][number] }) {
  return (
    <>
      <SlideLabel>{WALL.newAt(formatElapsed(inject.h_ms, 'never'), inject.for)}</SlideLabel>
      <h1>{inject.heading}</h1>
      {inject.text !== null && <p>{inject.text}</p>}
      {inject.questions.length === 0 ? (
        <p className="ask">{WALL.question}</p>
      ) : (
        <ol className="ask">
          {inject.questions.map((question, index) => (
            <li key={index}>{question}</li>
          ))}
        </ol>
      )}
    </>
  );
}

function Debrief({ objectives, decisions, strengths, lessons }: DebriefView) {
  return (
    <>
      <h1>{DEBRIEF.title}</h1>
      <div className="halves">
        <Points
          title={WALL.objectives}
          points={objectives.map(({ text, rating }) => ({
            text,
            detail:
              rating === null ? (
                <span className="t2">{DEBRIEF.notRated}</span>
              ) : (
                <span className={`tx c-${RATING_TONES[rating]}`}>{RATING_WORDS[rating]}</span>
              ),
          }))}
        />
        <Points title={DEBRIEF.decisions} points={asPoints(decisions)} />
        <Points title={DEBRIEF.strengths} points={asPoints(strengths)} empty={DEBRIEF.askStrengths} />
        <Points
          title={DEBRIEF.lessons}
          points={lessons.map(({ text, owner, due }) => ({ text, detail: DEBRIEF.owner(owner, due) }))}
          empty={DEBRIEF.askLessons}
        />
      </div>
    </>
  );
}

export function Slide({ view }: { view: ParticipantsView }) {
  if (view.debrief !== null)
    return (
      <FitText key="debrief">
        <Debrief {...view.debrief} />
      </FitText>
    );
  const newest = view.injects.at(-1);
  const shown = view.injects.findLast(({ withdrawn }) => !withdrawn);
  return (
    <FitText key={view.injects.length}>
      {shown === undefined ? <Opening view={view} /> : <Inject inject={shown} />}
      {newest?.withdrawn === true && <p className="ask">{WALL.withdrawn(newest.heading)}</p>}
    </FitText>
  );
}
