/** Pure rules that preserve runbook order when a resumed run has pending steps that precede finished ones. */
import type { RunEventBody } from '../../../../contract/run/events.ts';
import { isStepOver } from '../../../../contract/run/final-status.ts';
import { requireStep, type RunState, type StepState } from '../state/state.ts';

/**
 * Reopens a finished call if one of its steps is new or must be repeated. A step that is waiting for user input is
 * reset until the repeated steps before it have finished.
 * @param steps The steps that may run now, excluding teardown steps.
 */
export function reopenSteps(runState: RunState, steps: readonly StepState[]): RunEventBody[] {
  const calls = new Set(steps.flatMap((step) => closedCallOf(runState, step) ?? []));
  const early = steps.filter(
    (step) => step.state === 'waiting' && !step.reoffered && awaitsRepeatedStep(runState, step),
  );
  return [
    ...[...calls].map(({ plan: { path } }): RunEventBody => ({
      type: 'step.repeated',
      data: { step: path, reason: 'Repeated: the called runbook has pending steps' },
    })),
    ...early.map(({ plan: { path } }): RunEventBody => ({
      type: 'step.unblocked',
      data: { step: path, by: 'engine' },
    })),
  ];
}

function closedCallOf(runState: RunState, step: StepState): StepState | null {
  const { state, plan, repeated } = step;
  if (state !== 'pending' || isStepOver(step) || plan.parent === null) return null;
  const call = requireStep(runState, plan.parent);
  if (call.called === null) return null;
  if (call.state === 'succeeded' && call.byHand === null) return call;
  return repeated && ['succeeded', 'overridden', 'skipped'].includes(call.state) ? call : null;
}

/** Returns true if the step depends, directly or transitively, on a step that is being repeated. */
export function awaitsRepeatedStep(runState: RunState, step: StepState): boolean {
  const isOpen = (one: StepState): boolean => one.repeated && !isStepOver(one);
  if (!runState.order.some(isOpen)) return false;
  const before = new Set<StepState>();
  for (let inner: StepState | null = step; inner !== null; inner = callOf(runState, inner))
    for (const need of inner.plan.needs) before.add(requireStep(runState, need));
  // Iterating over a Set also visits the entries added during the loop.
  for (const one of before) for (const need of one.plan.needs) before.add(requireStep(runState, need));
  return [...before].some(isOpen);
}

function callOf(runState: RunState, { plan }: StepState): StepState | null {
  return plan.parent === null ? null : requireStep(runState, plan.parent);
}
