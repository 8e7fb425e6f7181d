/** Builds the exercise schedule and past results from runbooks and runs. No side effects. */
import { capitalize } from '../../../contract/wording.ts';
import type { ExerciseCalendar, DrillResult, TriggeredExercise, ScheduledExercise } from '../../../contract/drill.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { addPeriod, optionalSeconds } from '../../../contract/scalars.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import { describeExercise, listDueExercises, findLastExercise, isEmulatedRun } from './due-drills.ts';
import { withParts } from '../../audit-log/action-items/runbook-parts.ts';
import { isPassed } from '../../../contract/tabletop/result.ts';
import {
  hasFailedComparison,
  hasFailedResult,
  describeCoverage,
  describeLinkCondition,
  isComplete,
  expectedSeconds,
  recoveryTimeOf,
  hasUnrestored,
} from '../../../contract/recovery-time.ts';

type History = NonNullable<Runbook['front']['history']>[number];

export function createExerciseCalendar(
  runbooks: readonly Runbook[],
  runs: readonly RunSummary[],
  now: number,
): ExerciseCalendar {
  const all = withParts(runbooks);
  return {
    drills: listDueExercises(runbooks, runs, now),
    after_events: all.flatMap((runbook) => eventExercises(runbook, runs)),
    results: [...all.flatMap((runbook) => results(runbook, runs)), ...runs.flatMap(ofTabletop)].sort((a, b) =>
      compareCodeUnits(b.at, a.at),
    ),
  };
}

export interface ExerciseDate {
  at: string;
  drill: ScheduledExercise;
}

/**
 * Returns all due dates up to `until` (Unix time in milliseconds), in order. An overdue exercise is listed on its
 * missed date and again one period after `now`, because it cannot be held before `now`.
 */
export function listExerciseDates(drills: readonly ScheduledExercise[], now: number, until: number): ExerciseDate[] {
  return drills
    .flatMap((drill) => datesOf(drill, now, until))
    .sort((a, b) => compareCodeUnits(a.at, b.at) || compareCodeUnits(a.drill.runbook, b.drill.runbook));
}

function datesOf(drill: ScheduledExercise, now: number, until: number): ExerciseDate[] {
  const dates: ExerciseDate[] = [];
  let at = new Date(drill.at);
  while (at.getTime() <= until) {
    dates.push({ at: at.toISOString(), drill });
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

function results(runbook: Runbook, runs: readonly RunSummary[]): DrillResult[] {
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

type Measured = Omit<DrillResult, 'runbook' | 'runbook_title'>;

function ofRun(run: RunSummary, at: string, runbook: Runbook): Measured {
  const isEmulated = isEmulatedRun(runbook, run);
  const time = recoveryTimeOf(run);
  const expected = time === null ? run.rto.achieved_s : expectedSeconds(time);
  // Timings from an emulation do not reflect the real system, so exclude them from the trend.
  const figures = {
    rto_s: isEmulated ? null : expected,
    rto_target_s: run.rto.target_s,
    rpo_s: isEmulated ? null : run.rpo.achieved_s,
    rpo_target_s: run.rpo.target_s,
  };
  const isPartial = time !== null && !isEmulated && !isComplete(time);
  const verdict = against(figures);
  // A part of the recovery can miss the RTO, but never meet it.
  const status = verdict === 'met' && isPartial && time.rto_s !== null ? 'unmeasured' : verdict;
  const notes = [
    ...(isPartial ? [capitalize(describeCoverage(time))] : []),
    ...(hasUnrestored(run.coverage) ? ['Data was not restored'] : []),
    ...(hasFailedComparison(run.coverage) ? ['The rebuild differed from production'] : []),
    ...(expected === run.rto.achieved_s ? [] : [`Recovery time${describeLinkCondition(time)}`]),
    ...(isEmulated ? ['Emulated, not counted'] : []),
    ...(run.left_behind === undefined ? [] : [`Not cleaned up: ${run.left_behind.join('; ')}`]),
  ];
  return {
    test: run.title,
    run: run.id,
    mode: run.mode,
    at,
    ...figures,
    status: run.left_behind === undefined && !hasFailedResult(run.coverage) ? status : 'missed',
    said: null,
    note: notes.length === 0 ? null : notes.join('. '),
  };
}

/** Also handles scenarios, which have no runbook. The length of a discussion is not reported as recovery time. */
function ofTabletop({ id, runbook, title, mode, state, finished_at, rto, rpo, tabletop }: RunSummary): DrillResult[] {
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
  figures: Pick<DrillResult, 'rto_s' | 'rto_target_s' | 'rpo_s' | 'rpo_target_s'>,
): DrillResult['status'] {
  const pairs = [
    [figures.rto_s, figures.rto_target_s],
    [figures.rpo_s, figures.rpo_target_s],
  ] as const;
  const measured = pairs.flatMap(([value, target]) => (value === null || target === null ? [] : [value <= target]));
  if (measured.length === 0) return 'unmeasured';
  return measured.every(Boolean) ? 'met' : 'missed';
}
