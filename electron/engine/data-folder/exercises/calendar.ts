/** Builds the exercise schedule and past results from runbooks, runs and recovery keys. No side effects. */
import { capitalize, DAY_MS } from '../../../contract/wording.ts';
import {
  type CalendarEntry,
  type ExerciseCalendar,
  type ExerciseEntry,
  type TriggeredExercise,
  type ScheduledExercise,
  sortByDueDate,
} from '../../../contract/exercises.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { addPeriod, optionalSeconds } from '../../../contract/scalars.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { judgeExercise, type RunSummary } from '../../../contract/run/summary.ts';
import { type KeySchedule, listDueCeremonies } from './due-ceremonies.ts';
import { describeExercise, listDueExercises, findLastExercise, isEmulatedRun } from './due-exercises.ts';
import { withParts } from '../../audit-log/action-items/runbook-parts.ts';
import { isPassed } from '../../../contract/tabletop/result.ts';
import {
  hasFailedComparison,
  describeCoverage,
  isComplete,
  describeUploadForecast,
  recoveryTimeOf,
  hasUnrestored,
} from '../../../contract/recovery-time.ts';

type History = NonNullable<Runbook['front']['history']>[number];

export function createExerciseCalendar(
  runbooks: readonly Runbook[],
  runs: readonly RunSummary[],
  now: number,
  keys: KeySchedule = { keys: [], history: [] },
): ExerciseCalendar {
  const all = withParts(runbooks);
  return {
    drills: listDueExercises(runbooks, runs, now),
    ceremonies: listDueCeremonies(keys),
    after_events: all.flatMap((runbook) => eventExercises(runbook, runs)),
    results: [...all.flatMap((runbook) => results(runbook, runs)), ...runs.flatMap(ofTabletop)].sort((a, b) =>
      compareCodeUnits(b.at, a.at),
    ),
  };
}

export const DEFAULT_DAYS_AHEAD = 365;

/**
 * Repeats each exercise for all its due dates in the next `days`, in order. An overdue exercise is listed on its missed
 * date and again one period after `now`, because it cannot be held before `now`. A ceremony is not repeated, because
 * its next date depends on who attends.
 */
export function listCalendarDates(
  { drills, ceremonies }: ExerciseCalendar,
  now: number,
  days = DEFAULT_DAYS_AHEAD,
): CalendarEntry[] {
  const until = now + days * DAY_MS;
  return sortByDueDate(
    drills.flatMap((drill) => datesOf(drill, now, until)),
    // A yearly ceremony can be 366 days ahead, and the default period must not drop it.
    ceremonies.filter(({ at }) => days >= DEFAULT_DAYS_AHEAD || Date.parse(at) <= until),
  );
}

function datesOf(drill: ScheduledExercise, now: number, until: number): ScheduledExercise[] {
  const dates: ScheduledExercise[] = [];
  let at = new Date(drill.at);
  while (at.getTime() <= until) {
    dates.push({ ...drill, at: at.toISOString() });
    at = addPeriod(at.getTime() < now ? new Date(now) : at, drill.every);
  }
  return dates;
}

function eventExercises(runbook: Runbook, runs: readonly RunSummary[]): TriggeredExercise[] {
  return (runbook.front.drills ?? []).flatMap((drill) =>
    drill.after === undefined
      ? []
      : { ...describeExercise(runbook, drill, findLastExercise(runbook, drill, runs)), after: drill.after },
  );
}

function results(runbook: Runbook, runs: readonly RunSummary[]): ExerciseEntry[] {
  const { id, title: runbook_title } = runbook.front;
  const held = runs.flatMap((run) =>
    run.runbook.id === id && run.tabletop === undefined && run.state === 'succeeded' && run.finished_at !== null
      ? [ofRun(run, run.finished_at, runbook)]
      : [],
  );
  return [...held, ...(runbook.front.history ?? []).map((row) => ofHistory(row, runbook))].map((result) => ({
    runbook: id,
    runbook_title,
    ...result,
  }));
}

type Measured = Omit<ExerciseEntry, 'runbook' | 'runbook_title'>;

function ofRun(run: RunSummary, at: string, runbook: Runbook): Measured {
  const isEmulated = isEmulatedRun(runbook, run);
  const time = recoveryTimeOf(run);
  const upload = time && describeUploadForecast(time);
  // Timings from an emulation do not reflect the real system, so exclude them from the trend.
  const figures = {
    rto_s: isEmulated ? null : run.rto.achieved_s,
    rto_target_s: run.rto.target_s,
    rpo_s: isEmulated ? null : run.rpo.achieved_s,
    rpo_target_s: run.rpo.target_s,
  };
  const isPartial = time !== null && !isEmulated && !isComplete(time);
  const status = judgeExercise(run);
  const notes = [
    ...(isPartial ? [capitalize(describeCoverage(time))] : []),
    ...(hasUnrestored(run.coverage) ? ['Data was not restored'] : []),
    ...(hasFailedComparison(run.coverage) ? ['The rebuild differed from production'] : []),
    ...(upload === null ? [] : [upload]),
    ...(run.rpo.stated_by === undefined ? [] : [`Data loss as stated by ${run.rpo.stated_by}`]),
    ...(isEmulated ? ['Emulated, not counted'] : []),
    ...(run.left_behind === undefined ? [] : [`Not cleaned up: ${run.left_behind.join('; ')}`]),
  ];
  return {
    test: run.title,
    run: run.id,
    mode: run.mode,
    at,
    ...figures,
    status: status === 'met' ? against(figures) : status,
    said: null,
    note: notes.length === 0 ? null : notes.join('. '),
  };
}

/** Also handles scenarios, which have no runbook. The length of a discussion is not reported as recovery time. */
function ofTabletop({ id, runbook, title, mode, state, finished_at, rto, rpo, tabletop }: RunSummary): ExerciseEntry[] {
  if (tabletop === undefined || state !== 'succeeded' || finished_at === null) return [];
  const passed = isPassed(tabletop.outcome);
  return [
    {
      runbook: runbook.id,
      runbook_title: title,
      test: tabletop.title,
      run: id,
      mode,
      at: finished_at,
      rto_s: null,
      rto_target_s: rto.target_s,
      rpo_s: null,
      rpo_target_s: rpo.target_s,
      status: passed === null ? 'unmeasured' : passed ? 'met' : 'missed',
      said: null,
      note: null,
      tabletop,
    },
  ];
}

/** History entries do not store an RTO or RPO, so they are compared with the current objectives. */
function ofHistory(row: History, { front }: Runbook): Measured {
  const figures = {
    rto_s: optionalSeconds(row.rto),
    rto_target_s: optionalSeconds(front.targets?.rto),
    rpo_s: optionalSeconds(row.rpo),
    rpo_target_s: optionalSeconds(front.targets?.rpo),
  };
  return {
    test: row.test,
    run: null,
    mode: null,
    at: `${row.date}T00:00:00.000Z`,
    ...figures,
    status: against(figures),
    said: row.status,
    note: row.note ?? null,
  };
}

function against(
  figures: Pick<ExerciseEntry, 'rto_s' | 'rto_target_s' | 'rpo_s' | 'rpo_target_s'>,
): ExerciseEntry['status'] {
  const pairs = [
    [figures.rto_s, figures.rto_target_s],
    [figures.rpo_s, figures.rpo_target_s],
  ] as const;
  const measured = pairs.flatMap(([value, target]) => (value === null || target === null ? [] : [value <= target]));
  if (measured.length === 0) return 'unmeasured';
  return measured.every(Boolean) ? 'met' : 'missed';
}
