/** Pure rules for changing a parameter during a run. */
import { isDeepStrictEqual } from 'node:util';
import { accept, type CommandDecision, reject } from '../state/command-decision.ts';
import type { RunEventBody, RunEventOf } from '../../../../contract/run/events.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { isRepeated } from '../../../../contract/run/repeated-steps.ts';
import { findStaleSteps, whyBusy } from './dependent-steps.ts';
import { hasStages } from '../state/stage-pace.ts';
import { approvalRequirement, approvers, type RunState, type StepState } from '../state/state.ts';
import { valuesForCall } from './passed-values.ts';
import { labelOf, listRunValues, presentValue, type RunValue, whyUnchangeable } from './run-values.ts';
import { evaluateCondition, type TemplateVariables } from './template-variables.ts';
import { runbookOf } from '../state/plan.ts';
import { followHost, HEALTH_CHECK_ADDRESS } from '../../../runbooks/system-file/health-check-address.ts';

export interface ValueChangeRequest {
  value: RunValue;
  /** The new value, normalised for the parameter type. */
  now: string;
  reason: string;
  step: string | null;
  repeat: readonly string[];
  by: string;
}

export function changeValue(
  runState: RunState,
  { value, now, reason, step, repeat, by }: ValueChangeRequest,
  namesIn: (scope: string) => TemplateVariables,
): CommandDecision {
  const stale = findStaleSteps(runState, value).filter((one) => isRepeated(one, repeat));
  const refusal = whyUnchangeable(runState, value) ?? whyBusy(runState, stale);
  if (refusal !== null) return reject(`${value.path} cannot be changed. ${refusal}`);
  if (reason.trim() === '')
    return reject('A reason is required to change a parameter. It is recorded in the audit log.');
  const was = presentValue(runState, value.scope, value.name);
  if (was === now)
    return reject(`${value.path} already has this value.`, 'Enter a different value, or retry the step unchanged.');
  const users = runState.order.filter(({ plan }) => value.users.includes(plan.path));
  const repeated = new Set(
    stale.map(({ step: one }) => one).filter((one) => isSettled(one) || one.state === 'running'),
  );
  const stranger = repeat.find((path) => ![...repeated].some(({ plan }) => plan.path === path));
  if (stranger !== undefined)
    return reject(`Step ${stranger} cannot be repeated: it has not succeeded with this value.`);
  const followed = followChange(runState, value, was, now);
  const changes = [{ value, was, now }, ...followed];
  const own = Object.fromEntries(changes.map((one) => [one.value.name, one.now]));
  const passed = propagateToCalls(runState, value, own, namesIn);
  const changed = new Map([[value.scope, own], ...passed.map(({ call, params }) => [call, params] as const)]);
  const decided = users.find((one) => isSettled(one) && wouldChangeBranch(runState, one, changed.get(one.plan.scope)));
  if (decided !== undefined)
    return reject(
      `${value.path} cannot be changed to this value. It determined whether step ${decided.plan.number} runs, and the run is already past that step.`,
      'Abort this run and start a new one with that value. The new run joins the same incident.',
    );
  const again = `Repeated because ${value.path} was changed`;
  const reconsidered = new Set([
    ...users.filter((one) => !isSettled(one) && one.state !== 'running'),
    ...stale.filter(({ isUnchanged }) => isUnchanged !== true).map(({ step: one }) => one),
  ]);
  return accept(
    ...changes.map(({ value: one, ...change }): RunEventBody => ({
      type: 'value.changed',
      data: { name: one.path, label: labelOf(one).slice(0, 200), ...change, step, by, reason },
    })),
    ...passed.map((data): RunEventBody => ({ type: 'value.passed', data })),
    ...[...repeated].map(({ plan }): RunEventBody => ({
      type: 'step.repeated',
      data: { step: plan.path, reason: again },
    })),
    ...[...reconsidered].map((one): RunEventBody => ({
      type: 'step.reconsidered',
      data: { step: one.plan.path, approval_of: findCoveringApproval(runState, one)?.plan.path ?? null },
    })),
  );
}

/** Updates the health check address if it refers to the changed host. */
function followChange(runState: RunState, { scope, name }: RunValue, was: string, now: string) {
  const value = listRunValues(runState).find((one) => one.scope === scope && one.name === HEALTH_CHECK_ADDRESS);
  if (value === undefined) return [];
  const address = presentValue(runState, scope, HEALTH_CHECK_ADDRESS);
  const moved = followHost(
    runbookOf(runState.plan, scope),
    { [HEALTH_CHECK_ADDRESS]: address, [name]: was },
    { [name]: now },
  );
  return Object.values(moved).map((to) => ({ value, was: address, now: to }));
}

/** A run must take exactly one of two mutually exclusive branches, so detect changes that would flip a condition. */
function wouldChangeBranch(
  runState: RunState,
  step: StepState,
  changed: Readonly<Record<string, string>> = {},
): boolean {
  return !isDeepStrictEqual(evaluateCondition(runState, step), evaluateCondition(runState, step, changed));
}

/** Propagates the change to calls that have started, outermost first. */
function propagateToCalls(
  runState: RunState,
  { scope, reach }: RunValue,
  own: Record<string, string>,
  namesIn: (scope: string) => TemplateVariables,
): RunEventOf<'value.passed'>['data'][] {
  const changed = new Map([[scope, own]]);
  return runState.order.flatMap((call) => {
    const { path, scope: outer } = call.plan;
    const reached = reach.get(path);
    if (call.called === null || reached === undefined || reached.size === 0 || path === scope) return [];
    const names = namesIn(outer);
    const all = valuesForCall(runState, call, { ...names, values: { ...names.values, ...changed.get(outer) } });
    const params = Object.fromEntries(Object.entries(all).filter(([inner]) => reached.has(inner)));
    changed.set(path, params);
    return [{ call: path, params }];
  });
}

/**
 * Finds the nearest approval that also covered this step: a separate approval step, its call's approval, or the one
 * that started its stage.
 */
function findCoveringApproval(runState: RunState, step: StepState): StepState | undefined {
  const { block, index, path, phase } = step.plan;
  if (block.kind === 'approve' || block.approve !== undefined || block.kind === 'notify') return undefined;
  return runState.order.slice(0, index).findLast((earlier) => {
    const rule = earlier.askedAgain === null ? approvalRequirement(earlier) : null;
    if (rule === null || approvers(earlier).length < rule.quorum) return false;
    const { plan } = earlier;
    return (
      plan.block.kind === 'approve' || path.startsWith(`${plan.path}/`) || (hasStages(runState) && plan.phase === phase)
    );
  });
}
