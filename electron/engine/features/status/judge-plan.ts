/** Judges a system that is only a plan by its rehearsals. No side effects. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { ScheduledExercise } from '../../../contract/exercises.ts';
import {
  describeLastRehearsal,
  describeRehearsals,
  type LastRehearsal,
  type PlanOnly,
} from '../../../contract/plan-only.ts';
import { isComplete } from '../../../contract/recovery-time.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import { actionFor, type FindingDraft } from '../../findings/create-finding.ts';
import { gradeOf } from '../../../contract/run/conclusion.ts';

/** Returns null for a run that is still open, or that was aborted before anything had failed. */
function resultOf({ coverage, flaws }: RunSummary): LastRehearsal['result'] | null {
  if (coverage === undefined || flaws === undefined) return null;
  const { failed_step: step, walk, scope } = coverage;
  if (flaws.includes('aborted')) return step !== null || walk?.has_failed ? 'failed' : null;
  if (flaws.includes('incomplete') || flaws.includes('failed-check')) return 'failed';
  if (flaws.includes('missed-objective')) return 'late';
  if (flaws.includes('unverified')) return 'incomplete';
  if (scope === 'attended') return 'confirmed';
  return isComplete(coverage) ? 'completed' : 'incomplete';
}

/** @param runs The runs of this system. The same holds for `schedule`. */
export function viewPlan(runs: readonly RunSummary[], schedule: readonly ScheduledExercise[]): PlanOnly {
  const rehearsals = runs.flatMap((run) => {
    const result = run.mode === 'rehearsal' ? resultOf(run) : null;
    if (result === null) return [];
    const grade = gradeOf(run.flaws ?? []);
    return { run: run.id, at: run.finished_at ?? '', result, grade, seconds: run.rto.achieved_s };
  });
  const [next] = schedule
    .filter(({ kind }) => kind === 'rehearsal' || kind === 'restore-test')
    .toSorted((a, b) => compareCodeUnits(a.at, b.at));
  return {
    last_rehearsal: rehearsals.toSorted((a, b) => compareCodeUnits(a.at, b.at)).at(-1) ?? null,
    next_rehearsal: next === undefined ? null : { at: next.at, overdue_days: next.overdue_days, runbook: next.runbook },
  };
}

export function findPlanGap(system: string, plan: PlanOnly): FindingDraft | null {
  const { last_rehearsal: last, next_rehearsal: next } = plan;
  const about = { subject: 'Rehearsal', action: actionFor(system, 'rehearse') };
  if (last?.result === 'failed' || last?.result === 'late')
    return { ...about, code: 'rehearsal-failed', level: 'at-risk', text: describeLastRehearsal(plan), since: last.at };
  if (last !== null && last.result !== 'incomplete' && (next?.overdue_days ?? 0) === 0) return null;
  return { ...about, code: 'not-rehearsed', level: 'not-rehearsed', text: describeRehearsals(plan) };
}
