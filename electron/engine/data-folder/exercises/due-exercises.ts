/** Computes exercise due dates from the runbooks' `drills` field and the finished runs. No side effects. */
import type { Runbook } from '../../../contract/runbook.ts';
import { withParts } from '../../audit-log/action-items/runbook-parts.ts';
import { optionalSeconds, addPeriod } from '../../../contract/scalars.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import type { ScheduledExercise } from '../../../contract/exercises.ts';
import { movesDueDate } from '../../../contract/tabletop/result.ts';

type Drill = NonNullable<Runbook['front']['drills']>[number];

/** The run modes that satisfy each kind of exercise. A live recovery tests at least as much as a rehearsal. */
const COUNTS_AS: Readonly<Record<Drill['kind'], readonly RunSummary['mode'][]>> = {
  rehearsal: ['rehearsal', 'live'],
  'restore-test': ['rehearsal', 'live'],
  tabletop: ['tabletop'],
  escrow: [], // Satisfied by key verifications, not by runs.
};

/** Returns the first recurring exercise that a rehearsal satisfies. `index` is its position in `drills`. */
export function findPlannedRehearsal<Entry extends { runbook: Runbook }>(
  entries: readonly Entry[],
): { entry: Entry; index: number; every: string } | undefined {
  return entries.flatMap((entry) =>
    (entry.runbook.front.drills ?? []).flatMap(({ kind, every }, index) =>
      every !== undefined && COUNTS_AS[kind].includes('rehearsal') ? [{ entry, index, every }] : [],
    ),
  )[0];
}

/** Earlier imports emulate their own steps. In an attended rehearsal, people do those steps. */
export function emulates({ rehearsal_emulates: emulated }: Runbook['front'], isAttended: boolean): boolean {
  return emulated !== undefined && !(isAttended && emulated === 'the imported steps');
}

/** `rehearsal_emulates` is set if a rehearsal would normally satisfy this exercise, and explains why it does not. */
export function describeExercise({ front }: Runbook, { title, kind }: Drill, last: string | null) {
  const { id: runbook, title: runbook_title, system, rehearsal_emulates } = front;
  const isEmulated = emulates(front, true) && COUNTS_AS[kind].includes('rehearsal');
  return { runbook, runbook_title, system, title, kind, last, ...(isEmulated ? { rehearsal_emulates } : {}) };
}

export function isEmulatedRun({ front }: Runbook, run: RunSummary): boolean {
  return run.mode === 'rehearsal' && emulates(front, run.coverage?.walk !== undefined);
}

/**
 * A scenario exercise satisfies the recurring tabletop exercise of each system it covered. It does not satisfy an
 * exercise that defines its own objective or scope.
 */
export function isHeldByScenario({ front }: Runbook, drill: Drill, systems: readonly string[] = []): boolean {
  const hasOwnGoal = drill.objective !== undefined || drill.scope !== undefined || (drill.success ?? []).length > 0;
  return drill.kind === 'tabletop' && drill.every !== undefined && !hasOwnGoal && systems.includes(front.system);
}

/** Lists recurring exercises, most overdue first. Event-triggered exercises (`after: EVENT`) have no due date. */
export function listDueExercises(
  runbooks: readonly Runbook[],
  runs: readonly RunSummary[],
  now: number,
): ScheduledExercise[] {
  return withParts(runbooks)
    .flatMap((runbook) =>
      (runbook.front.drills ?? []).flatMap((drill) => findDueExercise(runbook, drill, runs, now) ?? []),
    )
    .sort(
      (a, b) =>
        compareCodeUnits(a.at, b.at) ||
        compareCodeUnits(a.runbook, b.runbook) ||
        compareCodeUnits(a.title.toLowerCase(), b.title.toLowerCase()),
    );
}

/** Returns null if the exercise is not recurring. */
function findDueExercise(
  runbook: Runbook,
  drill: Drill,
  runs: readonly RunSummary[],
  now: number,
): ScheduledExercise | null {
  if (drill.every === undefined) return null;
  const last = findLastExercise(runbook, drill, runs);
  // An exercise that has never been held is due one period after the runbook's review date.
  const from = last ?? `${runbook.front.reviewed}T00:00:00.000Z`;
  const at = addPeriod(new Date(from), drill.every);
  return {
    ...describeExercise(runbook, drill, last),
    every: drill.every,
    at: at.toISOString(),
    overdue_days: Math.max(0, Math.floor((now - at.getTime()) / DAY_MS)),
    duration_s: optionalSeconds(drill.duration),
    scope: drill.scope ?? null,
    objective: drill.objective ?? null,
    success: drill.success ?? [],
  };
}

/** Returns the finish time of the latest qualifying run or test, or null. */
export function findLastExercise(runbook: Runbook, drill: Drill, runs: readonly RunSummary[]): string | null {
  const finished = runs
    .filter(
      (run) =>
        (run.runbook.id === runbook.front.id || isHeldByScenario(runbook, drill, run.tabletop?.systems)) &&
        (run.tabletop === undefined || movesDueDate(run.tabletop.outcome)) &&
        run.state === 'succeeded' &&
        run.left_behind === undefined &&
        run.coverage?.walk?.has_failed !== true &&
        !isEmulatedRun(runbook, run) &&
        COUNTS_AS[drill.kind].includes(run.mode),
    )
    .flatMap((run) => run.finished_at ?? []);
  const recorded = (runbook.front.history ?? [])
    .filter(({ test }) => test === drill.title)
    .map(({ date }) => `${date}T00:00:00.000Z`);
  const times = [...finished, ...recorded].map((text) => Date.parse(text));
  return times.length === 0 ? null : new Date(Math.max(...times)).toISOString();
}
