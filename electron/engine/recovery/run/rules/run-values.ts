/** Pure functions that list a run's parameters, the steps that use them and whether they can be changed. */
import type { Param } from '../../../../contract/front-matter.ts';
import { pathInScope, runbookOf, type RunPlan } from '../state/plan.ts';
import { approvalRequirement, type RunState, type StepState, stepAndCallers, valueInScope } from '../state/state.ts';
import type { ValueView } from '../../../../contract/run/unplanned.ts';
import { findRestorePointParams } from '../../point-selection/restore-point-params.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { findStaleSteps, whyBusy } from './dependent-steps.ts';
import { inputsOf, wordsIn } from '../state/step-inputs.ts';
import { templatesForCall } from './passed-values.ts';
import { findFrozenRunbook } from './template-variables.ts';
import { hostsFollowed, HEALTH_CHECK_ADDRESS } from '../../../runbooks/system-file/health-check-address.ts';
import { siteParamsOf } from '../../../runbooks/system-file/rebuild/host-params.ts';

export interface RunValue {
  scope: string;
  name: string;
  path: string;
  param: Param;
  isCopy: boolean;
  /** The parameter's own name and the names derived from it in called runbooks, keyed by scope. */
  reach: ReadonlyMap<string, ReadonlySet<string>>;
  users: readonly string[];
}

function followCalls(runState: RunState, scope: string, name: string): RunValue['reach'] {
  const followers = hostsFollowed(runbookOf(runState.plan, scope)).includes(name) ? [HEALTH_CHECK_ADDRESS] : [];
  const reach = new Map([[scope, new Set([name, ...followers])]]);
  for (const call of runState.order) {
    const outer = reach.get(call.plan.scope);
    if (call.plan.block.kind !== 'call' || outer === undefined) continue;
    const passed = Object.entries(templatesForCall(runState, call));
    reach.set(
      call.plan.path,
      new Set(passed.flatMap(([inner, text]) => (valuesFilledInto(text).some((one) => outer.has(one)) ? [inner] : []))),
    );
  }
  return reach;
}

/** Cached because the result depends only on the plan and the view is rebuilt on every event. */
const BY_PLAN = new WeakMap<RunPlan, RunValue[]>();

/** A parameter that is passed to a called runbook is listed only once, under the caller. */
export function listRunValues(runState: RunState): RunValue[] {
  const known = BY_PLAN.get(runState.plan) ?? findRunValues(runState);
  BY_PLAN.set(runState.plan, known);
  return known;
}

function findRunValues(runState: RunState): RunValue[] {
  const uses = runState.order.map((step) => ({ ...step.plan, names: inputsOf(runState.plan, step.plan) }));
  const calls = runState.order.filter(
    ({ plan }) => plan.block.kind === 'call' && plan.path in runState.plan.snapshot.calls,
  );
  return [null, ...calls].flatMap((call) => {
    const scope = call?.plan.path ?? '';
    const { runbook, open } = findFrozenRunbook(runState, scope);
    const passed = call === null ? {} : templatesForCall(runState, call);
    const copies = findRestorePointParams(runbook).map(({ name }) => name);
    return Object.entries(runbook.front.params ?? {})
      .filter(([name]) => !open.includes(name) && !Object.hasOwn(passed, name))
      .map(([name, param]) => {
        const reach = followCalls(runState, scope, name);
        const users = uses
          .filter((step) => step.names.some((one) => reach.get(step.scope)?.has(one)))
          .map(({ path }) => path);
        return { scope, name, path: pathInScope(scope, name), param, isCopy: copies.includes(name), reach, users };
      })
      .filter(({ users }) => users.length > 0);
  });
}

/** Returns the reason why the parameter cannot be changed now, or null if it can. */
export function whyUnchangeable(runState: RunState, { param, reach, users }: RunValue): string | null {
  const { mode } = runState;
  if (mode !== 'live' && param[mode] !== undefined) return `The runbook sets this parameter for a ${mode}.`;
  const decidesOn = ({ plan }: StepState): boolean =>
    wordsIn(plan.block.when).some((word) => reach.get(plan.scope)?.has(word));
  const gate = runState.order.find(
    (step) =>
      approvalRequirement(step) !== null && step.askedAgain === null && stepAndCallers(runState, step).some(decidesOn),
  );
  if (gate !== undefined)
    return `It determines whether step ${gate.plan.number} requires approval, so it is fixed for the whole run.`;
  const busy = runState.order.find(
    ({ plan, effect, retrying }) => (effect ?? retrying) !== null && users.includes(plan.path),
  );
  return busy === undefined
    ? null
    : `Step ${busy.plan.number} is currently using it. Wait for that step to finish, or stop it.`;
}

export const labelOf = ({ name, param }: Pick<RunValue, 'name' | 'param'>): string => param.prompt ?? name;

export function viewRunValues(runState: RunState): ValueView[] {
  if (runState.finished !== null || runState.mode === 'tabletop') return [];
  const server = siteParamsOf(runbookOf(runState.plan, '')).host?.login;
  return listRunValues(runState).map((value) => {
    const { scope, name, path, param, isCopy, users } = value;
    const stale = findStaleSteps(runState, value);
    const certain = stale.filter(({ only_with }) => only_with === null);
    const opened = runbookOf(runState.plan, scope).system?.opened?.[name];
    return {
      name: path,
      label: labelOf(value),
      value: presentValue(runState, scope, name),
      choices: param.type === 'enum' ? [...param.values] : param.type === 'bool' ? ['true', 'false'] : null,
      is_copy: isCopy,
      is_target: opened !== undefined && 'place' in opened && opened.field !== 'user',
      ...(path === server && { is_server: true }),
      used_by: [...users],
      dependents: stale
        .filter(({ step }) => isSettled(step) || step.state === 'running')
        .map(({ step, only_with }) => ({ step: step.plan.path, only_with })),
      refusal: whyUnchangeable(runState, value) ?? whyBusy(runState, certain),
    };
  });
}

/** A called runbook uses its defaults until the call starts. */
export function presentValue(runState: RunState, scope: string, name: string): string {
  return valueInScope(runState, scope, name) ?? findFrozenRunbook(runState, scope).params[name] ?? '';
}
