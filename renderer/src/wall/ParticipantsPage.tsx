/**
 * The participants' view: the latest inject, services that are down, the elapsed time and the current step. It never
 * shows answers or notes.
 */
import { type CSSProperties, useEffect, useState } from 'react';
import type { ConnectionState, ParticipantsBridge } from '../../../electron/contract/bridge.ts';
import { EventBatch } from '../../../electron/contract/rpc.ts';
import { formatExerciseTime } from '../../../electron/contract/tabletop/plan.ts';
import { ParticipantsView } from '../../../electron/contract/tabletop/participants.ts';
import { formatClock, formatDuration, formatUtcTime } from '../../../electron/contract/wording.ts';
import { ThemeSwitch } from '../app/TopBar.tsx';
import { Glyph, type GlyphShape, type GlyphTone } from '../components/Glyph.tsx';
import { exerciseNow, useNow } from '../use-now.ts';
import { formatLongDay, systemName } from '../wording.ts';
import { FitText } from './FitText.tsx';
import { Slide } from './Slides.tsx';
import { ENDED, FACTS, REHEARSAL, WALL } from './texts.ts';
import { RehearsalPage } from './RehearsalPage.tsx';
import { ProjectedRehearsal } from '../../../electron/contract/run/checklist.ts';
import { StepSlide } from './Checklist.tsx';

interface Seen {
  view: ParticipantsView;
  received: number;
}

function useSeen(bridge: ParticipantsBridge) {
  const [seen, setSeen] = useState<Seen | null>(null);
  const [rehearsal, setRehearsal] = useState<ProjectedRehearsal>();
  const [engine, setEngine] = useState<ConnectionState>('starting');
  useEffect(() => {
    bridge.onFrame((frame) => {
      const batch = EventBatch.safeParse(frame);
      const view = ParticipantsView.safeParse(batch.data?.events.at(-1));
      if (view.success) setSeen({ view: view.data, received: Date.now() });
      else setRehearsal(ProjectedRehearsal.safeParse(batch.data?.events.at(-1)).data);
    });
    bridge.onEngine(setEngine);
  }, [bridge]);
  return { seen, rehearsal, engine };
}

export function ParticipantsPage({ bridge }: { bridge: ParticipantsBridge }) {
  const { seen, rehearsal, engine } = useSeen(bridge);
  return (
    <>
      <header className="bar">
        <span className="mode">
          {rehearsal === undefined ? WALL.mode(seen?.view.ended?.why === 'real-emergency') : REHEARSAL.mode}
        </span>
        <b className="semi cut">{rehearsal?.rehearsal ?? seen?.view.exercise}</b>
        <span className="grow" />
        {engine === 'lost' && (
          <span className="st c-amber">
            <Glyph shape="unknown" tone="amber" />
            {WALL.outdated}
          </span>
        )}
        {seen !== null && <span className="t2">{WALL.day(formatLongDay(Date.parse(seen.view.day)))}</span>}
        <ThemeSwitch />
      </header>
      {rehearsal !== undefined ? (
        <RehearsalPage view={rehearsal} />
      ) : seen === null ? (
        <main className="stage alone">
          <section className="inject">
            <h1>{WALL.aboutToBegin}</h1>
          </section>
        </main>
      ) : (
        <Situation seen={seen} />
      )}
    </>
  );
}

function Situation({ seen: { view, received } }: { seen: Seen }) {
  const now = useNow();
  const h_ms = exerciseNow(view.clock, received, now);
  // After the exercise, hide the simulated service status and clock so that they are not mistaken for a real or ongoing
  // incident.
  if (view.ended !== null)
    return (
      <main className="stage alone">
        <section className="inject" aria-live="assertive">
          <Ended ended={view.ended} />
        </section>
      </main>
    );
  return (
    <>
      <main className="stage">
        <section className="inject" aria-live="polite">
          <Slide view={view} />
        </section>
        {view.debrief === null && view.step !== null && (
          <section className="inject beside" aria-live="polite">
            <StepSlide step={view.step} />
          </section>
        )}
        {view.debrief === null && <KnownFacts view={view} />}
      </main>
      <footer className="floor">
        <div>
          <div className="label">{WALL.clock(view.clock.state === 'held')}</div>
          <div className="v">{formatExerciseTime(h_ms, 'always')}</div>
        </div>
        {view.phases.some(({ steps }) => steps > 0) ? <Progress view={view} /> : <div className="walk" />}
        <TimeLeft
          until_ms={view.debrief === null ? view.target_ms : null}
          h_ms={h_ms}
          label={(isOver) => FACTS.targetLeft(isOver, formatDuration((view.target_ms ?? 0) / 1000))}
        />
        <TimeLeft until_ms={view.end_ms} h_ms={h_ms} label={FACTS.timeLeft} />
      </footer>
    </>
  );
}

function Ended({ ended }: { ended: NonNullable<ParticipantsView['ended']> }) {
  if (ended.why === 'over') {
    return (
      <>
        <div className="kicker">
          <Glyph tone="violet" size={24} />
          {ENDED.after(formatDuration(ended.h_ms / 1000))}
        </div>
        <h1>{ENDED.exerciseIsOver}</h1>
        <p>{ENDED.thanks}</p>
      </>
    );
  }
  return (
    <div className="emergency c-red">
      <div className="kicker">
        <Glyph tone="red" size={24} />
        {ENDED.stoppedAt(formatUtcTime(ended.at))}
      </div>
      <h1>{ENDED.emergency}</h1>
      <p>{ENDED.allReal}</p>
    </div>
  );
}

function List({
  title,
  names,
  shape,
  tone,
}: {
  title: string;
  names: readonly string[];
  shape: GlyphShape;
  tone: GlyphTone;
}) {
  if (names.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      <ul>
        {names.map((name) => (
          <li key={name}>
            <Glyph shape={shape} tone={tone} />
            {shape === 'dead' || shape === 'alive' ? systemName(name) : name}
          </li>
        ))}
      </ul>
    </section>
  );
}

function KnownFacts({ view }: { view: ParticipantsView }) {
  const earlier = view.injects
    .filter(({ withdrawn }) => !withdrawn)
    .slice(0, -1)
    .slice(-4)
    .reverse();
  if ([earlier, view.dead, view.alive, view.unknown, view.absent].every(({ length }) => length === 0)) return null;
  return (
    <aside className="known" aria-label={FACTS.whatIsKnown}>
      <FitText>
        <List title={FACTS.down} names={view.dead} shape="dead" tone="red" />
        <List title={FACTS.stillUp} names={view.alive.slice(0, 8)} shape="alive" tone="green" />
        <List title={FACTS.notKnown} names={view.unknown} shape="unknown" tone="amber" />
        <List title={FACTS.notAvailable} names={view.absent} shape="skipped" tone="grey" />
        {earlier.length > 0 && (
          <section>
            <h2>{FACTS.earlier}</h2>
            <ul>
              {earlier.map(({ heading, h_ms }, index) => (
                <li key={index} className="before">
                  <span className="t3 tn nw">{formatExerciseTime(h_ms, 'never')}</span>
                  {heading}
                </li>
              ))}
            </ul>
          </section>
        )}
      </FitText>
    </aside>
  );
}

type Share = CSSProperties & Record<'--done', string>;

/** Sizes a stage in proportion to its step count, and fills it by the fraction of finished steps. */
function share(steps: number, done: number): Share {
  return { flexGrow: Math.max(1, steps), '--done': `${(done / Math.max(1, steps)) * 100}%` };
}

function Progress({ view }: { view: ParticipantsView }) {
  return (
    <div className="walk">
      <span>
        <b>{view.step === null ? FACTS.allDone : FACTS.step(view.step.number, view.step.total)}</b>
      </span>
      <ol aria-label={FACTS.phases}>
        {view.phases.map(({ title, steps, done, current }) => (
          <li
            key={title}
            className={done === steps ? 'done' : current ? 'cur' : ''}
            style={share(steps, done)}
            title={title}
          >
            <span className="sr">{FACTS.phase(title, done, steps)}</span>
          </li>
        ))}
      </ol>
    </div>
  );
}

function TimeLeft({
  until_ms,
  h_ms,
  label,
}: {
  until_ms: number | null;
  h_ms: number;
  label(isOver: boolean): string;
}) {
  if (until_ms === null) return null;
  const left = Math.ceil((until_ms - h_ms) / 1000);
  const isOver = left <= 0;
  return (
    <div className={`left${isOver ? ' over c-red' : ''}`}>
      <div className="label" role="status">
        {label(isOver)}
      </div>
      <div className={`v${isOver ? ' tx' : ''}`}>{formatClock(Math.abs(left))}</div>
    </div>
  );
}
