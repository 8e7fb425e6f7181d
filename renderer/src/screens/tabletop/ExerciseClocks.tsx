/** The tabletop clocks: exercise time (separate from real time), the next inject and the response time. */
import { formatElapsed, formatExerciseTime } from '../../../../electron/contract/tabletop/plan.ts';
import { formatClock } from '../../../../electron/contract/wording.ts';
import { Clock } from '../../components/Clock.tsx';
import { formatStepClock } from '../../wording.ts';
import { CLOCKS, speedWords } from './texts.ts';
import { latestInject, nextInject, useExerciseClock, type TabletopSession } from './use-exercise.ts';
import { describeResult } from '../../../../electron/contract/tabletop/result.ts';

function NextInject({ table, now }: { table: TabletopSession; now: number }) {
  const next = nextInject(table.exercise);
  if (next === undefined)
    return (
      <Clock
        className="next-up grow"
        label={CLOCKS.next}
        {...CLOCKS.noInject(table.exercise.in_debrief, table.view.current !== null)}
      />
    );
  const value = next.due_ms === null ? CLOCKS.untimed(next.after !== null) : CLOCKS.dueIn((next.due_ms - now) / 1000);
  return (
    <Clock
      className="next-up grow"
      label={next.due_ms === null ? CLOCKS.nextInject : CLOCKS.timedInject}
      value={value}
      note={next.title}
    />
  );
}

/** The remaining time turns amber below this threshold, which is roughly the length of a debrief. */
const DEBRIEF_S = 10 * 60;

function TimeLeft({ table: { exercise }, now }: { table: TabletopSession; now: number }) {
  if (exercise.end_ms === null) return null;
  const left = Math.ceil((exercise.end_ms - now) / 1000);
  const isShort = left <= Math.min(DEBRIEF_S, exercise.end_ms / 4000) && !exercise.in_debrief;
  const { label, note } = CLOCKS.timeLeft(left <= 0, isShort, exercise.end_ms / 1000);
  return (
    <Clock
      className="time-left"
      alert={left <= 0 ? 'red' : isShort && 'amber'}
      label={label}
      value={formatClock(Math.abs(left))}
      note={<span role="status">{note}</span>}
    />
  );
}

function ThisAnswer({ table, now }: { table: TabletopSession; now: number }) {
  const newest = latestInject(table.exercise);
  if (newest?.fired == null) return null;
  const limit = Math.max(0, ...newest.expectations.map(({ within_s }) => within_s ?? 0));
  const isScored = newest.expectations.every(({ verdict }) => verdict !== null);
  if (isScored || limit === 0 || table.exercise.in_debrief) return null;
  const spent = (now - newest.fired.h_ms) / 1000;
  const late = spent > limit;
  const note = CLOCKS.limit(limit);
  return <Clock alert={late && 'amber'} label={CLOCKS.answerTime} value={formatStepClock(spent)} note={note} />;
}

export function ExerciseClocks({ table }: { table: TabletopSession }) {
  const now = useExerciseClock(table);
  const { ended, target_ms, forecast_ms } = table.exercise;
  const { tabletop } = table.view;
  const slack = target_ms === null || forecast_ms === null ? null : (target_ms - forecast_ms) / 1000;
  return (
    <section className="clocks" aria-label={CLOCKS.clocks}>
      <Clock
        className="big"
        label={CLOCKS.exerciseTime}
        value={formatExerciseTime(now, 'always')}
        note={speedWords(table)}
      />
      {ended === null && <TimeLeft table={table} now={now} />}
      {ended === null ? (
        <NextInject table={table} now={now} />
      ) : (
        <Clock className="exercise-result grow" {...CLOCKS.over} note={tabletop && describeResult(tabletop)} />
      )}
      {ended === null && <ThisAnswer table={table} now={now} />}
      {ended === null && table.view.steps.length > 0 && (
        <Clock
          alert={slack !== null && slack < 0 && 'red'}
          label={CLOCKS.forecastSimulated}
          value={forecast_ms === null ? '–' : formatElapsed(forecast_ms, 'never')}
          note={CLOCKS.target(target_ms, slack)}
        />
      )}
    </section>
  );
}
