/** Pure rules for a live rebuild's premises: its target was unused, and the run still owns it. */
import { CUTOVER_STEP } from '../../../../contract/cutover.ts';
import type { RunEventBody } from '../../../../contract/run/events.ts';
import { isStepOver } from '../../../../contract/run/final-status.ts';
import { isPartOfRebuild } from '../../../../contract/step.ts';
import { accept, type CommandDecision, reject } from '../state/command-decision.ts';
import type { RunState, StepState } from '../state/state.ts';
import { findStaleSteps, whyBusy } from './dependent-steps.ts';

const verbOf = ({ plan }: StepState) => plan.block.at?.verb;
export const isCutover = ({ plan }: StepState): boolean => plan.block.id === CUTOVER_STEP;
export const handsOver = (step: StepState): boolean => isCutover(step) || verbOf(step) === 'hand-over';

/** Returns the finished `check-target` that the step relies on. */
export function findTargetCheck({ mode, order }: RunState, step: StepState): StepState | undefined {
  const verb = verbOf(step);
  if (mode !== 'live' || verb === 'check-target' || verb === 'check-old-site') return undefined;
  if (!isPartOfRebuild(step.plan.block) && !isCutover(step)) return undefined;
  const check = order.find((one) => one.plan.scope === step.plan.scope && verbOf(one) === 'check-target');
  // A check that was done manually has selected no snapshot.
  return check !== undefined && isStepOver(check) && 'snapshot_id' in check.captures ? check : undefined;
}

/** A retry after the target has changed starts the rebuild again, with its check and its questions. */
export function repeatRebuild(runState: RunState, failed: StepState, by: string): CommandDecision {
  const users = [findTargetCheck(runState, failed) ?? failed].map(({ plan }) => plan.path);
  const stale = findStaleSteps(runState, { users, isCopy: false });
  const busy = whyBusy(runState, stale);
  if (busy !== null) return reject(busy);
  const reason = 'Repeated because the target has changed';
  const events = stale.flatMap(({ step }): RunEventBody[] => {
    const data = { step: step.plan.path, reason };
    if (step.state === 'failed' || step.state === 'unknown') return [{ type: 'step.retried', data: { ...data, by } }];
    return isStepOver(step) ? [{ type: 'step.repeated', data }] : [];
  });
  return accept(...events);
}

/** The operator switches DNS before confirming, so a resumed run verifies the new site before it asks again. */
export function repeatHandOver(runState: RunState): RunEventBody[] {
  if (runState.aborted !== null) return [];
  const scopes = runState.order
    .filter((step) => isCutover(step) && !isStepOver(step) && findTargetCheck(runState, step) !== undefined)
    .map(({ plan }) => plan.scope);
  return runState.order
    .filter((step) => verbOf(step) === 'hand-over' && step.state === 'succeeded' && scopes.includes(step.plan.scope))
    .map(({ plan }) => ({ type: 'step.repeated', data: { step: plan.path, reason: 'Repeated after a pause' } }));
}
