/** What the participants see: what is new, what is down, how long it has been, which step they are at. No answers, no notes. */
import { type CSSProperties, useEffect, useState } from 'react';
import type { ConnectionState, ParticipantsBridge } from '../../../electron/contract/bridge.ts';
import { EventBatch } from '../../../electron/contract/rpc.ts';
import { formatExerciseTime } from '../../../electron/contract/tabletop/plan.ts';
import { ParticipantsView } from '../../../electron/contract/tabletop/view.ts';
import { formatClock, formatDuration, formatUtcTime } from '../../../electron/contract/wording.ts';
import { ThemeSwitch } from '../app/TopBar.tsx';
import { Glyph, type GlyphShape, type GlyphTone } from '../components/Glyph.tsx';
import { exerciseNow, useNow } from '../use-now.ts';
import { escapeInvisible } from '../escape-invisible.ts';
import { formatLongDay, systemName } from '../wording.ts';
import { ENDED, FACTS, WALL } from './texts.ts';

interface Seen {
  view: ParticipantsView;
  received: number;
}

function useSeen(bridge: ParticipantsBridge): { seen: Seen | null; engine: ConnectionState } {
  const [seen, setSeen] = useState<Seen | null>(null);
  const [engine, setEngine] = useState<ConnectionState>('starting');
  useEffect(() => {
    bridge.onFrame((frame) => {
      const batch = EventBatch.safeParse(frame);
      const view = ParticipantsView.safeParse(batch.data?.events.at(-1));
      if (view.success) setSeen({ view: view.data, received: Date.now() });
    });
    bridge.onEngine(setEngine);
  }, [bridge]);
  return { seen, engine };
}

export function ParticipantsPage({ bridge }: { bridge: ParticipantsBridge }) {
  const { seen, engine } = useSeen(bridge);
  return (
    <>
      <header className="bar">
        <span className="mode">{WALL.mode(seen?.view.ended?.why === 'real-emergency')}</span>
        <b className="semi cut">{seen === null ? '' : escapeInvisible(seen.view.title)}</b>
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
      {seen === null ? (
        <main className="stage">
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
  // What was down in the exercise, and how late it was there, must not be taken for real or for still going on.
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
          <Newest view={view} />
        </section>
        <KnownFacts view={view} />
      </main>
      <footer className="floor">
        <div>
          <div className="label">{WALL.clock(view.clock.state === 'held')}</div>
          <div className="v">{formatExerciseTime(h_ms, 'always')}</div>
        </div>
        <Progress view={view} />
        <TimeLeft view={view} h_ms={h_ms} />
      </footer>
    </>
  );
}

function Newest({ view }: { view: ParticipantsView }) {
  const shown = view.injects.findLast(({ withdrawn }) => !withdrawn);
  const taken = view.injects.at(-1)?.withdrawn === true ? view.injects.at(-1) : undefined;
  if (shown === undefined) {
    return (
      <>
        <div className="kicker">
          <Glyph tone="violet" size={24} />
          {WALL.situation(view.clock.state === 'planned')}
        </div>
        <h1>{escapeInvisible(view.exercise)}</h1>
        <p>{escapeInvisible(view.scenario)}</p>
      </>
    );
  }
  return (
    <>
      <div className="kicker">
        <Glyph tone="violet" size={24} />
        {WALL.newAt(formatExerciseTime(shown.h_ms))}
      </div>
      <h1>{escapeInvisible(shown.heading)}</h1>
      <p>
        {shown.text !== null && <>{escapeInvisible(shown.text)} </>}
        <span className="ask">{WALL.question}</span>
      </p>
      {taken !== undefined && <p className="ask">{WALL.withdrawn(escapeInvisible(taken.heading))}</p>}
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
        <p>{ENDED.debrief}</p>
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
            {escapeInvisible(shape === 'dead' || shape === 'alive' ? systemName(name) : name)}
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
  return (
    <aside className="known" tabIndex={0} aria-label={FACTS.whatIsKnown}>
      <List title={FACTS.down} names={view.dead} shape="dead" tone="red" />
      <List title={FACTS.stillUp} names={view.alive.slice(0, 8)} shape="alive" tone="green" />
      <List title={FACTS.notKnown} names={view.unknown} shape="unknown" tone="amber" />
      <List title={FACTS.notAvailable} names={view.absent} shape="skipped" tone="grey" />
      {earlier.length > 0 && (
        <section>
          <h2>{FACTS.earlier}</h2>
          <ul>
            {earlier.map(({ heading, h_ms }) => (
              <li key={heading} className="before">
                <span className="t3 tn nw">{formatExerciseTime(h_ms, 'never')}</span>
                {escapeInvisible(heading)}
              </li>
            ))}
          </ul>
        </section>
      )}
    </aside>
  );
}

type Share = CSSProperties & Record<'--done', string>;

/** A phase is as wide as it has steps, and filled as far as they are over. */
function share(steps: number, done: number): Share {
  return { flexGrow: Math.max(1, steps), '--done': `${(done / Math.max(1, steps)) * 100}%` };
}

function Progress({ view }: { view: ParticipantsView }) {
  return (
    <div className="walk">
      <span>
        {view.step === null ? (
          <b>{FACTS.allDone}</b>
        ) : (
          <>
            <b>{FACTS.step(view.step.number, view.step.total)}</b>
            &ensp;{escapeInvisible(view.step.title)}
          </>
        )}
      </span>
      <ol aria-label={FACTS.phases}>
        {view.phases.map(({ title, steps, done, current }) => (
          <li
            key={title}
            className={done === steps ? 'done' : current ? 'cur' : ''}
            style={share(steps, done)}
            title={escapeInvisible(title)}
          >
            <span className="sr">{FACTS.phase(escapeInvisible(title), done, steps)}</span>
          </li>
        ))}
      </ol>
    </div>
  );
}

function TimeLeft({ view, h_ms }: { view: ParticipantsView; h_ms: number }) {
  if (view.target_ms === null) return <div />;
  const left = (view.target_ms - h_ms) / 1000;
  return (
    <div className={`left${left < 0 ? ' c-red' : ''}`}>
      <div className="label">{FACTS.timeLeft(left, formatDuration(view.target_ms / 1000))}</div>
      <div className={`v${left < 0 ? ' tx' : ''}`}>{formatClock(Math.abs(left))}</div>
    </div>
  );
}
