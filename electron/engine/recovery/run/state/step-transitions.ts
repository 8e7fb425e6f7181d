/** The changes of a step's state and time intervals that several events share. */
import type { StepStatus } from '../../../../contract/run.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { restoresService } from './plan.ts';
import type { RunState, StepState, TimeInterval } from './state.ts';

export function open(run: RunState, step: StepState, what: TimeInterval['what'], at: ClockReading): void {
  run.stretches.push({ what, step: step.plan.path, attempt: step.attempts, from: at, to: null });
}

export function close(run: RunState, step: StepState, at: ClockReading): void {
  for (let i = run.stretches.length - 1; i >= 0; i -= 1) {
    const stretch = run.stretches[i];
    if (stretch !== undefined && stretch.step === step.plan.path) {
      if (stretch.to !== null) return; // a step has at most one open interval
      stretch.to = at;
    }
  }
}

export function begin(run: RunState, step: StepState, at: ClockReading): void {
  close(run, step, at);
  step.startedAt ??= at;
  step.finishedAt = null;
  step.reason = null;
}

/** Sets the step to `state`, with no pending prompt and nothing running. */
export function rest(run: RunState, step: StepState, state: StepStatus, at: ClockReading): void {
  close(run, step, at);
  step.state = state;
  step.waitingFor = null;
  step.waitingSince = null;
  step.waitingDetail = null;
  step.lacks = [];
  step.retrying = null;
  step.quietSince = null;
  step.effect = null;
}

export function halts(
  run: RunState,
  step: StepState,
  state: 'failed' | 'unknown',
  reason: string,
  at: ClockReading,
): void {
  step.looked = null;
  rest(run, step, state, at);
  step.startedAt ??= at;
  step.finishedAt = at;
  step.reason = reason;
  step.retryable = false;
  step.released = false;
  step.confirmed = false;
  step.isTargetChanged = false;
  step.byHand = null;
  step.pasted = null;
  open(run, step, 'halted', at);
}

export function finish(
  run: RunState,
  step: StepState,
  state: StepStatus,
  reason: string | null,
  at: ClockReading,
): void {
  if (state === 'overridden' && step.reason !== null) step.failure = step.reason;
  rest(run, step, state, at);
  step.reason = reason;
  step.undoing = null;
  step.finishedAt = at;
  if (state === 'succeeded' && restoresService(run.plan, step.plan)) run.restoredAt ??= at;
}
