/** The projector during an attended rehearsal: the current step, the checklist and the clock. */
import type { ProjectedRehearsal } from '../../../electron/contract/run/checklist.ts';
import { formatClock } from '../../../electron/contract/wording.ts';
import { useNow } from '../use-now.ts';
import { ChecklistPane, StepSlide } from './Checklist.tsx';
import { FitText } from './FitText.tsx';
import { REHEARSAL } from './texts.ts';

function Clock({ label, seconds, limit }: { label: string; seconds: number; limit: number | null }) {
  const isOver = limit !== null && seconds > limit;
  return (
    <div className={isOver ? 'c-amber' : undefined}>
      <div className="label">{REHEARSAL.clock(label, limit, isOver)}</div>
      <div className={isOver ? 'v tx' : 'v'}>{formatClock(Math.max(0, Math.floor(seconds)))}</div>
    </div>
  );
}

export function RehearsalPage({ view }: { view: ProjectedRehearsal }) {
  const now = useNow();
  const { checklist, result } = view;
  const step = result === null ? checklist.current : null;
  const seconds = view.recovery_s ?? (result === null ? (now - view.clock_start) / 1000 : null);
  return (
    <>
      <main className="stage">
        <section className="inject" aria-live="polite">
          {step !== null && <StepSlide step={step} />}
          {result !== null && (
            <FitText>
              <h1>{result.title}</h1>
              <p>{result.summary}</p>
            </FitText>
          )}
        </section>
        <ChecklistPane checklist={checklist} />
      </main>
      <footer className="floor">
        {seconds !== null && <Clock label={REHEARSAL.recoveryTime} seconds={seconds} limit={view.rto_s} />}
        <div className="walk" />
        {step?.started_at != null && (
          <Clock
            label={REHEARSAL.thisStep}
            seconds={(now - Date.parse(step.started_at)) / 1000}
            limit={step.planned_s}
          />
        )}
      </footer>
    </>
  );
}
