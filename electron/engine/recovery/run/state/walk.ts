/** Derives which steps of an attended rehearsal people walk through, and what their answers mean for its time. */
import { WALK_LABELS, type WalkSummary } from '../../../../contract/run/walk.ts';
import { optionalSeconds } from '../../../../contract/scalars.ts';
import { sum } from '../../../../contract/sum.ts';
import { coveredMs, type RunState, type StepState } from './state.ts';
import type { StepBlock } from '../../../../contract/step.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import type { RunEventOf } from '../../../../contract/run/events.ts';
import { judgeChecksOfStep } from './health-results.ts';
import { finish } from './step-transitions.ts';

export const isWalked = ({ created }: RunState, { plan }: StepState): boolean =>
  created.attended === true && isForPeople(plan.block);

export function isForPeople(block: StepBlock): boolean {
  const rule = block.modes?.rehearsal ?? 'run';
  const isPartOfRecovery = block.teardown !== true && (block.modes?.live ?? 'run') === 'run';
  if (rule === 'skip' || !isPartOfRecovery) return false;
  const isSimulated = rule === 'simulate';
  switch (block.kind) {
    case 'run':
    case 'wait':
      // The steps that Blackstart generates for a target are not written for people.
      return isSimulated && block.at?.does === undefined && block.at?.verb === undefined;
    case 'manual':
      // A step that collects a value or evidence keeps its own form.
      return isSimulated || [block.as, block.evidence, block.verify].every((field) => field === undefined);
    case 'approve':
    case 'notify':
    case 'decide':
      return isSimulated || block.verify === undefined;
    case 'check':
    case 'secret':
    case 'call':
      return false;
  }
}

/** Returns undefined unless the run is an attended rehearsal with steps for people. */
export function summariseWalk(run: RunState): WalkSummary | undefined {
  if (!run.order.some((step) => isWalked(run, step))) return undefined;
  const end = run.restoredAt?.wall ?? Infinity;
  const notDone = run.order.filter(
    ({ walked, finishedAt }) => walked !== null && walked.answer !== 'done' && (finishedAt?.wall ?? 0) <= end,
  );
  const planned = notDone.filter(({ plan }) => plan.block.budget !== undefined);
  const paths = new Set(planned.map(({ plan }) => plan.path));
  // Work that went on beside a discussion still counts.
  const all = run.stretches.filter(({ from }) => from.wall <= end);
  const others = all.filter(({ step }) => !paths.has(step));
  return {
    has_failed: run.order.some((step) => step.walked?.answer === 'failed' || judgeChecksOfStep(run, step) === 'failed'),
    planned_s: sum(planned.map(({ plan }) => optionalSeconds(plan.block.budget) ?? 0)),
    discussed_s: Math.round(coveredMs(all, run.last) - coveredMs(others, run.last)) / 1000,
    unplanned_steps: notDone.length - planned.length,
  };
}

/** A step that could not be done ends like an overridden one, so that the rehearsal continues. */
export function applyWalkAnswer(
  run: RunState,
  step: StepState,
  { data, wall }: RunEventOf<'step.walked'> & { wall: string },
  at: ClockReading,
): void {
  const { answer, note, is_action_item, by } = data;
  step.walked = { answer, note, is_action_item, by };
  step.simulated = answer === 'talked';
  step.attempts = Math.max(1, step.attempts);
  if (note !== null) run.notes.push({ at: wall, by, text: note, step: data.step });
  const reason = answer === 'done' ? null : WALK_LABELS[answer];
  finish(run, step, answer === 'failed' ? 'overridden' : 'succeeded', reason, at);
}

/** Returns how much longer the steps that nobody did would have taken than their discussion. */
export function plannedExtraMs(run: RunState): number {
  const { planned_s = 0, discussed_s = 0 } = summariseWalk(run) ?? {};
  return (planned_s - discussed_s) * 1000;
}
