/** The exercise clock first, and apart from the real one: what comes next, how long the table takes, what it was worth. */
import { formatExerciseTime } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { Clock } from '../../components/Clock.tsx';
import { escapeInvisible } from '../../escape-invisible.ts';
import { formatStepClock } from '../../wording.ts';
import { CLOCKS, speedWords } from './texts.ts';
import { newestInject, nextInject, useExerciseClock, type TabletopSession } from './use-exercise.ts';

function NextInject({ table, now }: { table: TabletopSession; now: number }) {
  const next = nextInject(table.exercise);
  if (next?.due_ms == null)
    return (
      <Clock label={CLOCKS.nextInject} value={<span className="t3">{CLOCKS.none}</span>} note={CLOCKS.noneTimed} />
    );
  const value = CLOCKS.dueIn((next.due_ms - now) / 1000);
  const note = `${formatExerciseTime(next.due_ms)}, ${escapeInvisible(next.title)}`;
  return <Clock className="next-inject" label={CLOCKS.nextInject} value={value} note={note} />;
}

function ThisAnswer({ table, now }: { table: TabletopSession; now: number }) {
  const newest = newestInject(table.exercise);
  if (newest?.fired == null) return null;
  const limit = Math.max(0, ...newest.expectations.map(({ within_s }) => within_s ?? 0));
  const isScored = newest.expectations.every(({ verdict }) => verdict !== null);
  if (isScored) return null;
  const spent = (now - newest.fired.h_ms) / 1000;
  const late = limit > 0 && spent > limit;
  const note = CLOCKS.limit(limit);
  return <Clock alert={late && 'amber'} label={CLOCKS.answerTime} value={formatStepClock(spent)} note={note} />;
}

function Score({ score, ended }: Pick<ExerciseView, 'score' | 'ended'>) {
  const { points, come, possible, pass, open, passed } = score;
  if (ended === null)
    return (
      <Clock
        label={CLOCKS.score(open)}
        value={points}
        unit={CLOCKS.ofPointsSoFar(come)}
        note={CLOCKS.toPass(pass, possible)}
      />
    );
  const isStopped = ended.why === 'real-emergency';
  const met = isStopped || come === 0 ? null : passed;
  const note = met === null ? CLOCKS.noResult(isStopped) : CLOCKS.result(met, pass);
  return (
    <Clock
      label={CLOCKS.finalScore}
      value={come === 0 ? '–' : points}
      unit={come > 0 && CLOCKS.ofPoints(come)}
      met={met}
      note={note}
    />
  );
}

export function ExerciseClocks({ table }: { table: TabletopSession }) {
  const now = useExerciseClock(table);
  const { score, ended, target_ms, forecast_ms } = table.exercise;
  const slack = target_ms === null || forecast_ms === null ? null : (target_ms - forecast_ms) / 1000;
  return (
    <section className="clocks" aria-label={CLOCKS.clocks}>
      <Clock
        className="big"
        label={CLOCKS.exerciseTime}
        value={formatExerciseTime(now, 'always')}
        note={speedWords(table)}
      />
      {ended === null && <NextInject table={table} now={now} />}
      {ended === null && <ThisAnswer table={table} now={now} />}
      <Score score={score} ended={ended} />
      {ended !== null ? (
        <Clock className="grow" {...CLOCKS.over} />
      ) : (
        <Clock
          className="grow"
          alert={slack !== null && slack < 0 && 'red'}
          label={CLOCKS.forecastSimulated}
          value={forecast_ms === null ? '–' : formatExerciseTime(forecast_ms, 'never')}
          note={CLOCKS.target(target_ms, slack)}
        />
      )}
    </section>
  );
}
