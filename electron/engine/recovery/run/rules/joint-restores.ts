/** Pure rules that keep a system from being half restored: no data is replaced until all its backups are verified. */
import { isStepOver } from '../../../../contract/run/final-status.ts';
import { actionsOf, type StepAction, stageRequestOf } from '../../../../contract/step.ts';
import { runbookOf } from '../state/plan.ts';
import { requireStep, type RunState, type StepState, valueInScope } from '../state/state.ts';
import { loadsBeside, readsData } from './interrupted-transfer.ts';
import { downWithAlternate, isUnneededFallback, modeRule } from './mode-rules.ts';
import { evaluateCondition } from './template-variables.ts';

function replacesLiveData(runState: RunState, { plan }: StepState): boolean {
  const request = stageRequestOf(plan.block);
  if (runState.mode !== 'live' || request === undefined || request.replace === false || request.is_new) return false;
  return request.was_occupied === undefined || valueInScope(runState, plan.scope, 'target_occupied') !== 'false';
}

/** A step whose condition is still open may never run, and a call that has not started has no parameters. */
export function willRestore(runState: RunState, step: StepState): boolean {
  const { block, parent } = step.plan;
  if (stageRequestOf(block) === undefined || isStepOver(step) || block.teardown === true) return false;
  if (step.state === 'deferred' || step.reoffered || step.byHand !== null) return false;
  if (parent !== null && requireStep(runState, parent).state !== 'running') return false;
  if (modeRule(runState, step).do !== 'run' || isUnneededFallback(runState, step)) return false;
  if (downWithAlternate(runState, step).length > 0) return false;
  const condition = block.when === undefined ? { value: true } : evaluateCondition(runState, step);
  return 'value' in condition && condition.value;
}

/** Returns the other steps whose backups must be verified before this step changes live data. */
export function listJointRestores(runState: RunState, step: StepState): StepState[] {
  if (!replacesLiveData(runState, step)) return [];
  const systemOf = ({ plan }: StepState): string => runbookOf(runState.plan, plan.scope).front.system;
  return runState.order.filter(
    (other) => other.plan.path !== step.plan.path && willRestore(runState, other) && systemOf(other) === systemOf(step),
  );
}

/** Only a step that is asking the operator can block another, so two steps never wait for each other. */
export function findBlockingRestore(runState: RunState, step: StepState): StepState | undefined {
  return listJointRestores(runState, step).find(
    ({ state, waitingFor }) => state === 'failed' || state === 'unknown' || waitingFor === 'secret',
  );
}

const WITHOUT_PREPARATION: ReadonlySet<string> = new Set(['restore', 'rebuild', 'stop', 'start', 'approve', 'notify']);

/** Returns true if a step that has yet to finish may mount the backup's drive, download it or supply its key. */
export function awaitsPreparation(runState: RunState, step: StepState): boolean {
  const before = new Set(step.plan.needs.map((need) => requireStep(runState, need)));
  for (const one of before) for (const need of one.plan.needs) before.add(requireStep(runState, need));
  return [...before]
    .filter((one) => !isStepOver(one))
    .some(
      ({ plan: { block } }) => stageRequestOf(block)?.is_new || !WITHOUT_PREPARATION.has(block.at?.does ?? block.kind),
    );
}

/**
 * Returns the first actions of a restore, which load the data beside the live data and count it. It relies on no marker,
 * because a run keeps the actions that its release compiled.
 */
export function listStagingActions({ plan: { block }, captures }: StepState): readonly StepAction[] {
  const request = stageRequestOf(block);
  if (request === undefined || !loadsBeside(block) || captures[`${request.prefix}_cron`] === 'true') return [];
  const actions = actionsOf(block);
  const load = actions.findIndex((action) => readsData(action, request));
  const count = actions.findIndex(({ verify }, index) => index >= load && verify !== undefined);
  return actions.slice(0, count + 1);
}
