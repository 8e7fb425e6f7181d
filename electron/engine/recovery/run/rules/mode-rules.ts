/** Determines how a step behaves in each run mode. */
import { type RunState, type StepState, siblingPath } from '../state/state.ts';
import { runbookOf } from '../state/plan.ts';
import { activeInjects } from '../state/tabletop/state.ts';
import { stepsAffectedBy, injectTargetNames } from '../state/tabletop/view-exercise.ts';

export type ModeRule =
  | { do: 'run'; instead: readonly (readonly string[])[] | null }
  | { do: 'simulate' }
  | { do: 'skip' };

/**
 * Returns the runbook's rule for the mode. By default, a tabletop exercise simulates steps and the other modes run
 * them. Decisions are always made by people, and a tabletop exercise steps through called runbooks.
 */
export function modeRule(runState: RunState, { plan }: StepState): ModeRule {
  const rule =
    plan.block.modes?.[runState.mode] ??
    (runState.mode === 'tabletop' && plan.block.kind !== 'call' ? 'simulate' : 'run');
  if (typeof rule === 'object') return { do: 'run', instead: 'run' in rule ? [rule.run] : rule.pipe };
  if (rule === 'simulate') return plan.block.kind === 'decide' ? { do: 'run', instead: null } : { do: 'simulate' };
  return rule === 'run' ? { do: 'run', instead: null } : { do: 'skip' };
}

/**
 * Returns the services that are down and trigger the step's alternate. An empty list means that the step runs normally.
 */
export function downWithAlternate(runState: RunState, step: StepState): readonly string[] {
  return (step.plan.block.alternate?.when_dead ?? []).filter((name) => runState.dead.includes(name));
}

/**
 * Returns the services that the step or its check requires and that are down. The list is empty if the step uses an
 * alternate.
 */
export function findDownRequirements(runState: RunState, step: StepState): readonly string[] {
  const { block, scope } = step.plan;
  const rule = modeRule(runState, step);
  if (downWithAlternate(runState, step).length > 0 || (rule.do === 'run' && rule.instead !== null)) return [];
  const check = block.kind === 'check' && typeof block.check === 'string' ? block.check : null;
  const ofCheck =
    check === null
      ? []
      : (runbookOf(runState.plan, scope).checks.find(({ id }) => id === check)?.block.needs_alive ?? []);
  return [...new Set([...(block.needs_alive ?? []), ...ofCheck])].filter((name) => runState.dead.includes(name));
}

/** Returns true if this is a fallback step and its primary step can run normally. */
export function isUnneededFallback(runState: RunState, { plan }: StepState): boolean {
  if (plan.standsInFor === null) return false;
  const primary = runState.steps.get(plan.standsInFor);
  return (
    primary !== undefined &&
    siblingPath(primary.plan, primary.plan.block.alternate?.step ?? '') === plan.path &&
    downWithAlternate(runState, primary).length === 0
  );
}

/** Returns the outcome of a simulated step. If several fired injects affect it, the latest one wins. */
export function findSimulatedOutcome(
  runState: RunState,
  { plan }: StepState,
): { outcome: 'ok' | 'fail' | 'unknown'; reason: string } {
  const inject =
    runState.exercise === null
      ? undefined
      : activeInjects(runState.exercise).findLast(
          (one) =>
            one.inject.outcome !== undefined &&
            stepsAffectedBy(runState, one).some(({ id }) => injectTargetNames(plan).includes(id)),
        )?.inject;
  return inject?.outcome === undefined
    ? { outcome: 'ok', reason: 'Simulated' }
    : { outcome: inject.outcome, reason: `Inject: ${inject.title}` };
}
