/**
 * Tracks which stages the operator has started. This is derived from step events, so there is no separate event for it.
 */
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import type { RunState, StepState } from './state.ts';
import { isPartOfRebuild, isRebuild } from '../../../../contract/step.ts';

/** Cleanup steps belong to no stage but start together like one. This id cannot collide with a stage id. */
export const CLEANUP_STAGE = '(cleanup)';
/** Stands for the start of an incident, which covers all stages of a continuous run. */
export const INCIDENT_STAGE = '(incident)';

/** The root runbook sets the pace, including for called runbooks. A tabletop exercise always runs step by step. */
export function hasStages({ plan, mode }: RunState): boolean {
  return plan.snapshot.root.runbook.front.pace === 'lines' && mode !== 'tabletop';
}

export function hasAttendedStages(run: RunState): boolean {
  return run.pace === 'step' && hasStages(run);
}

export function goesByStages(run: RunState): boolean {
  return hasAttendedStages(run) && !run.stepByStep;
}

function stageIdOf({ plan }: StepState): string {
  return plan.block.teardown === true ? CLEANUP_STAGE : plan.phase;
}

export function isStageRunning(run: RunState, step: StepState): boolean {
  // The stages of a rebuild overlap, and it has its own confirmations, so one start covers them all.
  const isCovered = run.runningLines.size > 0 && (run.created.continuous === true || isPartOfRebuild(step.plan.block));
  return goesByStages(run) && (isCovered || run.runningLines.has(stageIdOf(step)));
}

/** Returns true if this call started the stage running automatically. */
export function startStage(run: RunState, step: StepState, at: ClockReading): boolean {
  if (!hasAttendedStages(run) || step.plan.block.kind === 'notify') return false;
  const line = stageIdOf(step);
  const hasBegun = (other: StepState): boolean =>
    other !== step && stageIdOf(other) === line && other.attempts > 0 && other.plan.block.kind === 'run';
  // Time spent on a manual step or a decision counts toward the stage, but waiting for a start does not.
  if (step.waitingFor === 'start' && !run.lineStarts.has(line) && !run.order.some(hasBegun))
    run.lineStarts.set(line, at);
  if (!run.lineStarts.has(line)) run.lineStarts.set(line, null);
  if (run.stepByStep || run.runningLines.has(line)) return false;
  run.runningLines.add(line);
  return true;
}

export function pauseStage(run: RunState, step: StepState): void {
  if (run.created.continuous === true || isRebuild(run.plan)) run.runningLines.clear();
  else run.runningLines.delete(stageIdOf(step));
}

/** Revokes earlier starts after a resume, takeover or runbook edit, because the systems may have changed since. */
export function holdStages(run: RunState): void {
  run.runningLines.clear();
  if (!hasAttendedStages(run)) return;
  for (const step of run.order) {
    step.released = false;
    step.retryable = false;
    if (step.retrying !== null) Object.assign(step, { state: 'pending', retrying: null });
    if (step.undoing !== null && step.effect === null)
      Object.assign(step, { state: 'unknown', reason: `An undo was in progress: ${step.undoing}`, undoing: null });
  }
}
