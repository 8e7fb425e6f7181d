/**
 * What a rehearsal does again after it was left: steps whose work went with a scratch resource, or with the teardown that
 * cleaned up behind a failure. Which steps worked there is known from what they refer to. Pure.
 */
import type { RunEventBody } from '../../../../contract/run/events.ts';
import type { RunState, StepState } from '../../../../contract/run/state.ts';
import { variablesIn } from '../../../runbooks/format/template.ts';
import { isTeardownStep } from './next-actions.ts';
import { findFrozenRunbook } from './template-variables.ts';
import { faultEvent } from './common-events.ts';

/** @param renewed scratch resources that are there again, and empty */
export function repeatLostSteps(runState: RunState, renewed: readonly string[]): RunEventBody[] {
  if (renewed.length === 0 || runState.aborted !== null) return [];
  const lost = stepsIn(runState, renewed);
  if (lost.length === 0) return [];
  const what = renewed.join(' and ');
  const titles = lost.map(({ plan: { path } }) => path).join(', ');
  return [
    faultEvent(
      `The scratch resource ${what} is new and empty since the run was resumed, so this is done again: ${titles}`,
    ),
    ...lost.map(({ plan: { path } }): RunEventBody => ({
      type: 'step.repeated',
      data: { step: path, reason: `Done again: the scratch resource ${what} was gone after the run was left` },
    })),
  ];
}

/** Called before the run is resumed, while the teardown can still be seen: what it took down is not known, so everything is done again. */
export function repeatTornDownSteps(runState: RunState): RunEventBody[] {
  const took = runState.order.filter(
    (step) => isTeardownStep(runState, step) && step.attempts > 0 && !step.simulated && !onlyScratch(runState, step),
  );
  if (!runState.teardown || runState.aborted !== null || took.length === 0) return [];
  const done = runState.order.filter((step) => isWork(step) && !isTeardownStep(runState, step));
  if (done.length === 0) return [];
  const names = took.map(({ plan: { path } }) => path).join(', ');
  return [
    faultEvent(
      `The teardown (${names}) has run since, so the steps before it are done again: ${done.map(({ plan: { path } }) => path).join(', ')}`,
    ),
    ...done.map(({ plan: { path } }): RunEventBody => ({
      type: 'step.repeated',
      data: { step: path, reason: `Done again: the teardown (${names}) has run since` },
    })),
  ];
}

/** Whether a step did something that can be lost: a decision or an approval stays what it was. */
function isWork({ state, simulated, plan: { block } }: StepState): boolean {
  return (
    state === 'succeeded' && !simulated && (block.kind === 'run' || block.kind === 'call' || block.kind === 'manual')
  );
}

/** Names by scope whose value comes out of scratch resources, by itself, by a param, or by what a lost step captured. */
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

/** What was under way when the run was interrupted: how it ended does not matter any more. */
function wasCutOff({ state, abandonedByGoto, survivors, there }: StepState): boolean {
  return state === 'unknown' && !abandonedByGoto && survivors.length === 0 && there === null; // of what another laptop did, a person decides
}

function refers(text: string, names: ReadonlySet<string>, resources: readonly string[]): boolean {
  return variablesIn(text).some(
    (name) => names.has(name) || resources.some((resource) => name.startsWith(`scratch.${resource}.`)),
  );
}

/** A teardown step that works in scratch resources alone takes nothing else away. */
function onlyScratch(runState: RunState, { plan }: StepState): boolean {
  const { open } = findFrozenRunbook(runState, plan.scope);
  return variablesIn(JSON.stringify(plan.block)).some((name) => name.startsWith('scratch.') || open.includes(name));
}
