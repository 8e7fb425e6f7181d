/** Defines which step and run states are final. All other code must use these functions. */
import type { RunView, StepStatus } from '../run.ts';
import type { RunStatus } from '../vocabulary.ts';

const STEP: Readonly<Record<StepStatus, boolean>> = {
  pending: false,
  waiting: false,
  running: false,
  failed: false, // can be retried
  deferred: false,
  unknown: false,
  succeeded: true,
  skipped: true,
  overridden: true,
  not_executed: true,
};

export function isFinalStepStatus(status: StepStatus): boolean {
  return STEP[status];
}

/** Returns true if the step is in a final state or was abandoned by a `goto`. */
export function isSettled({ state, abandonedByGoto }: { state: StepStatus; abandonedByGoto: boolean }): boolean {
  return abandonedByGoto || isFinalStepStatus(state);
}

/** Returns true if the step is settled or the run has bypassed it. */
export function isStepOver(step: { state: StepStatus; abandonedByGoto: boolean; bypassed: boolean }): boolean {
  return isSettled(step) || step.bypassed;
}

/** Returns true if the run has brought its service back, or has reached its end without a step that says so. */
export function hasBroughtBack({
  state,
  restored_at,
  coverage,
}: Pick<RunView, 'state' | 'restored_at' | 'coverage'>): boolean {
  return coverage?.lacks_server !== true && (state === 'succeeded' || restored_at !== null);
}

export function isFinalRunStatus(status: RunStatus): boolean {
  return status === 'succeeded' || status === 'aborted';
}
