/**
 * Pure rules that find the steps to repeat when a rehearsal resumes. Work is lost when a sandbox resource is recreated
 * or when the teardown ran after a failure. The affected steps are identified by the variables that they reference.
 */
import type { RunEventBody } from '../../../../contract/run/events.ts';
import type { RunState, StepState } from '../state/state.ts';
import { variablesIn } from '../../../base/shell/template.ts';
import { isTeardownStep } from './next-actions.ts';
import { findFrozenRunbook } from './template-variables.ts';
import { faultEvent } from './common-events.ts';

/** @param renewed The sandbox resources that were recreated empty. */
export function repeatLostSteps(runState: RunState, renewed: readonly string[]): RunEventBody[] {
  if (renewed.length === 0 || runState.aborted !== null) return [];
  const lost = stepsIn(runState, renewed);
  if (lost.length === 0) return [];
  const what = renewed.join(' and ');
  const titles = lost.map(({ plan: { path } }) => path).join(', ');
  return [
    faultEvent(
      `Sandbox resource ${what} was recreated empty when the run resumed, so these steps are repeated: ${titles}`,
    ),
    ...lost.map(({ plan: { path } }): RunEventBody => ({
      type: 'step.repeated',
      data: { step: path, reason: `Repeated: sandbox resource ${what} was lost when the run was suspended` },
    })),
  ];
}

/**
 * Must be called before resuming, while the teardown state is still visible. What the teardown removed is unknown, so
 * all work is repeated.
 */
export function repeatTornDownSteps(runState: RunState): RunEventBody[] {
  const took = runState.order.filter(
    (step) => isTeardownStep(runState, step) && step.attempts > 0 && !step.simulated && !onlySandbox(runState, step),
  );
  if (!runState.teardown || runState.aborted !== null || took.length === 0) return [];
  const done = runState.order.filter((step) => isWork(step) && !isTeardownStep(runState, step));
  if (done.length === 0) return [];
  const names = took.map(({ plan: { path } }) => path).join(', ');
  return [
    faultEvent(
      `The teardown (${names}) has already run, so the steps before it are repeated: ${done.map(({ plan: { path } }) => path).join(', ')}`,
    ),
    ...done.map(({ plan: { path } }): RunEventBody => ({
      type: 'step.repeated',
      data: { step: path, reason: `Repeated: the teardown (${names}) ran after this step` },
    })),
  ];
}

/** Returns true if the step did work that can be lost. Decisions and approvals remain valid. */
function isWork({ state, simulated, plan: { block } }: StepState): boolean {
  return (
    state === 'succeeded' && !simulated && (block.kind === 'run' || block.kind === 'call' || block.kind === 'manual')
  );
}

/**
 * Finds the affected steps by tracking, per scope, the variables that derive from sandbox resources directly, through a
 * parameter or through a capture.
 */
function stepsIn(runState: RunState, renewed: readonly string[]): StepState[] {
  const known = new Map<string, Set<string>>();
  const namesIn = (scope: string): Set<string> => {
    const names =
      known.get(scope) ??
      new Set(
        findFrozenRunbook(runState, scope).open.filter((name) =>
          refers(findFrozenRunbook(runState, scope).params[name] ?? '', new Set(), renewed),
        ),
      );
    known.set(scope, names);
    return names;
  };
  return runState.order.filter((step) => {
    const { block, scope, path } = step.plan;
    const names = namesIn(scope);
    if (block.kind === 'call')
      for (const [name, text] of Object.entries(block.params ?? {}))
        if (refers(text, names, renewed)) namesIn(path).add(name);
    const isLost =
      refers(JSON.stringify(block), names, renewed) &&
      (isWork(step) ||
        (step.state === 'succeeded' && (block.kind === 'check' || block.kind === 'wait')) ||
        wasCutOff(step));
    if (isLost) for (const name of Object.keys(step.captures)) names.add(name);
    return isLost;
  });
}

/** Returns true if the step was interrupted. It will be repeated, so its outcome no longer matters. */
function wasCutOff({ state, abandonedByGoto, survivors, there }: StepState): boolean {
  return state === 'unknown' && !abandonedByGoto && survivors.length === 0 && there === null; // The operator decides about steps that ran on another laptop.
}

function refers(text: string, names: ReadonlySet<string>, resources: readonly string[]): boolean {
  return variablesIn(text).some(
    (name) => names.has(name) || resources.some((resource) => name.startsWith(`scratch.${resource}.`)),
  );
}

/** A teardown step that only touches sandbox resources cannot have removed anything else. */
function onlySandbox(runState: RunState, { plan }: StepState): boolean {
  const { open } = findFrozenRunbook(runState, plan.scope);
  return variablesIn(JSON.stringify(plan.block)).some((name) => name.startsWith('scratch.') || open.includes(name));
}
