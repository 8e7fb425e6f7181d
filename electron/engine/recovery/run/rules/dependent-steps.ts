/** Pure rules that find the work that a parameter change makes stale. */
import { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import type { RebuildVerb } from '../../../../contract/rebuild.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { hasHealthActions, isPartOfRebuild, stageRequestOf } from '../../../../contract/step.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { pathInScope } from '../state/plan.ts';
import { type RunState, stepAndCallers, type StepState } from '../state/state.ts';
import { templatesForCall } from './passed-values.ts';
import { inputsOf } from '../state/step-inputs.ts';

export interface StaleStep {
  step: StepState;
  /** It is stale if the operator repeats one of these steps. Null if it always is. */
  only_with: string[] | null;
  /** Its command stays the same, so its approval remains valid. */
  isUnchanged?: true;
}

/** After these, a service may be running on the restored data. */
const STARTS: ReadonlySet<RebuildVerb | undefined> = new Set(['start-database', 'import', 'start']);

const verbOf = ({ plan }: StepState): RebuildVerb | undefined => plan.block.at?.verb;
const hasWorked = ({ state, simulated }: StepState): boolean =>
  (state === 'succeeded' || state === 'running') && !simulated;

/**
 * The steps of a rebuild are safe to repeat, so they always are. Any other command may not be, so the operator decides.
 * A step can be listed for several reasons.
 */
export function findStaleSteps(
  runState: RunState,
  value: { name?: string; users: readonly string[]; isCopy: boolean },
): StaleStep[] {
  const paths = new Set(value.users);
  const users = runState.order.filter(({ plan }) => paths.has(plan.path));
  const rebuilt = findRebuilt(runState, users);
  const optional = users.filter(
    (step) => step.state === 'succeeded' && step.plan.block.kind !== 'call' && !rebuilt.includes(step),
  );
  return [
    ...rebuilt.filter(({ state }) => state !== 'pending').map((step) => ({ step, only_with: null })),
    ...followCaptures(runState, new Set(optional)),
    ...(value.isCopy || value.name === RECOVERY_TIME
      ? optional.flatMap((restore) => findRestart(runState, restore))
      : []),
  ];
}

/** In a rebuild, a step builds on the effects of those that it needs. */
function findRebuilt(runState: RunState, users: readonly StepState[]): StepState[] {
  const own = users.filter(({ plan }) => isPartOfRebuild(plan.block));
  if (own.length === 0) return [];
  const rebuild = runState.order.filter(
    ({ plan }) => isPartOfRebuild(plan.block) && own.some((one) => one.plan.scope === plan.scope),
  );
  // The target check decides which snapshot is used and what may be overwritten.
  if (own.some((step) => verbOf(step) === 'check-target' && isSettled(step)))
    return withLaterSteps(runState, [...users.filter(({ plan }) => plan.block.kind !== 'call'), ...rebuild]);
  const restores = own.filter(({ plan }) => stageRequestOf(plan.block) !== undefined);
  const installs = rebuild.filter((step) => verbOf(step) === 'install');
  const isInUse = withLaterSteps(runState, restores).some(
    (step) => STARTS.has(verbOf(step)) && (step.attempts > 0 || isSettled(step)),
  );
  // Data must not be replaced under a running service, and only `install` stops the services.
  return withLaterSteps(runState, isInUse ? [...own, ...installs] : own);
}

function withLaterSteps(runState: RunState, first: readonly StepState[]): StepState[] {
  const stale = new Set(first.map(({ plan }) => plan.path));
  const withCallers = new Set<string>();
  return runState.order.filter((step) => {
    const { path, scope, needs } = step.plan;
    if (!stale.has(path) && !stale.has(scope) && !needs.some((need) => withCallers.has(need))) return false;
    stale.add(path);
    for (const { plan } of stepAndCallers(runState, step)) withCallers.add(plan.path);
    return true;
  });
}

/** Adds the steps that read a capture of a repeated step, also through a call. Answers and skips remain valid. */
function followCaptures(runState: RunState, optional: ReadonlySet<StepState>): StaleStep[] {
  if (optional.size === 0) return [];
  const sources = new Map<string, string[]>();
  return runState.order.flatMap((step) => {
    const { path, scope, block } = step.plan;
    const sourcesOf = (names: readonly string[]): string[] => [
      ...new Set(names.flatMap((name) => sources.get(pathInScope(scope, name)) ?? [])),
    ];
    const isKept = ['approve', 'decide', 'notify'].includes(block.kind) || (isSettled(step) && !hasWorked(step));
    const only_with = isKept ? [] : sourcesOf(inputsOf(runState.plan, step.plan));
    if (optional.has(step)) only_with.push(path);
    if (only_with.length === 0) return [];
    for (const name of Object.keys(step.captures)) sources.set(pathInScope(scope, name), only_with);
    if (step.called !== null)
      for (const [name, text] of Object.entries(templatesForCall(runState, step)))
        sources.set(pathInScope(path, name), sourcesOf(valuesFilledInto(text)));
    return [{ step, only_with }];
  });
}

/** An application started on the old data would keep serving it, so restart it and repeat its health check. */
function findRestart({ order }: RunState, restore: StepState): StaleStep[] {
  const done = order.filter(hasWorked);
  const later = done.filter(({ plan }) => plan.index > restore.plan.index);
  const starts = later.filter(({ plan }) => plan.block.at?.does === 'start');
  const stops = starts.length === 0 ? [] : done.filter(({ plan }) => plan.block.at?.does === 'stop');
  const checks = later.filter(
    ({ plan: { block } }) => (block.kind === 'wait' || hasHealthActions(block)) && block.restores_service === true,
  );
  return [...stops, ...starts, ...checks].map((step) => ({ step, only_with: [restore.plan.path], isUnchanged: true }));
}

/** Returns the reason to wait if one of the steps, or a step that one of them calls, is running. */
export function whyBusy(runState: RunState, stale: readonly StaleStep[]): string | null {
  const busy = runState.order.find(
    (one) =>
      (one.effect ?? one.retrying) !== null &&
      stepAndCallers(runState, one).some((outer) => stale.some(({ step }) => step === outer)),
  );
  if (busy === undefined) return null;
  return `Step ${busy.plan.number} is running and would have to be repeated. Wait for that step to finish, or stop it.`;
}
