/** Finds what a run was meant to bring back, but has left out. Every result of a run or an incident starts from this. */
import { isSettled } from '../../../../contract/run/final-status.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { pathInScope, runbookOf } from './plan.ts';
import { type RunState, stepAndCallers, type StepState, valuesInScope } from './state.ts';
import { inputsOf } from './step-inputs.ts';
import { evaluateExpression, valueTypes } from '../../../runbooks/format/expression.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

interface Restore {
  step: StepState;
  /** Its target or, for a runbook's own command, its backup. */
  name: string;
}

const NEEDS_SERVER = ['start-database', 'verify-data', 'start', 'health-check'];

const isRestoreStep = ({ plan }: StepState): boolean => plan.block.at?.does === 'restore';

/** Returns the target check if the run has continued on a target that only gets the jobs of a server. */
export function findJobsOnlyCheck({ order }: RunState): StepState | undefined {
  return order.find((step) => readValue(step.captures, 'jobs_only') === 'true' && isSettled(step));
}

const missingServicesOf = (run: RunState): string =>
  readValue(findJobsOnlyCheck(run)?.captures ?? {}, 'missing_services');

/** Such a run recovers nothing. A server without data or services of its own loses neither. */
export function lacksServer(run: RunState): boolean {
  return findJobsOnlyCheck(run) !== undefined && (run.order.some(isRestoreStep) || missingServicesOf(run) !== '');
}

/** The data and services of a whole server need its accounts and software. */
export function isWithheld(run: RunState, step: StepState): boolean {
  const { verb = '' } = step.plan.block.at ?? {};
  // The next refresh would store the empty target as production, and DNS would lead users to it.
  const movesToEmptyHost = (verb === 'update-system-file' || verb === 'switch-dns') && lacksServer(run);
  const needsServer = isRestoreStep(step) || NEEDS_SERVER.includes(verb) || movesToEmptyHost;
  return needsServer && findJobsOnlyCheck(run)?.plan.scope === step.plan.scope;
}

function isNeeded(run: RunState, step: StepState): boolean {
  const { block, scope, standsInFor } = step.plan;
  if (step.offPath || block.teardown === true || block.modes?.[run.mode] === 'skip') return false;
  if (step.state === 'skipped' && !step.isSkippedByPerson) return isWithheld(run, step);
  if (step.startedAt !== null) return true;
  if (standsInFor !== null) return false;
  if (block.when === undefined) return true;
  const judged = evaluateExpression(block.when, valueTypes(runbookOf(run.plan, scope)), valuesInScope(run, scope));
  return judged.kind === 'value' && judged.value;
}

const isOnPath = (run: RunState, step: StepState): boolean =>
  stepAndCallers(run, step).every((one) => isNeeded(run, one));

/** Of a runbook's own commands, the last one that is given a restore point is taken to restore it. */
function listOwnCommands(run: RunState): Restore[] {
  return [...run.chosenCopies.values()].flatMap(({ slot, title }) => {
    const users = run.order
      .filter(({ plan }) => plan.block.kind === 'run' && plan.block.at?.verb === undefined)
      .filter(({ plan }) => inputsOf(run.plan, plan).some((name) => pathInScope(plan.scope, name) === slot))
      .filter((step) => isOnPath(run, step));
    return users.some(isRestoreStep) ? [] : users.slice(-1).map((step) => ({ step, name: title }));
  });
}

function listTargets(run: RunState, { plan: { block, scope } }: StepState): string[] {
  if (block.at?.verb === 'import') return Object.keys(runbookOf(run.plan, scope).system?.definition.imports ?? {});
  return block.at?.does === 'restore' ? [block.at.name] : [];
}

/** A fallback restores the same target from another backup. */
function isReplaced(run: RunState, { step, name }: Restore): boolean {
  const partOf = ({ plan }: StepState): string | undefined => stageRequestOf(plan.block)?.backup.only;
  return run.order
    .slice(step.plan.index + 1)
    .filter((other) => isRestoreStep(other) && other.state === 'succeeded' && other.plan.scope === step.plan.scope)
    .some((other) => other.plan.block.at?.name === name && partOf(other) === partOf(step));
}

export function listRestores(run: RunState): Restore[] {
  if (run.mode === 'tabletop') return [];
  const ofSteps = run.order.flatMap((step) => listTargets(run, step).map((name) => ({ step, name })));
  return [...ofSteps, ...listOwnCommands(run)];
}

/** Lists the restores that are needed and have not succeeded, including those that are yet to run. */
export function listOpenRestores(run: RunState): Restore[] {
  const isDone = (step: StepState): boolean =>
    step.state === 'succeeded' ||
    stepAndCallers(run, step).some((one) => one.simulated || (one.state === 'succeeded' && one.byHand !== null));
  return listRestores(run)
    .filter(({ step }) => !isDone(step) && isOnPath(run, step))
    .filter((restore) => !isReplaced(run, restore));
}

/** Lists the open restores that will not run any more. */
export function listOmittedRestores(run: RunState): Restore[] {
  // An attempt that was aborted before it restored anything claims nothing.
  if (run.aborted !== null && run.restoredCopies.size === 0 && run.rpos.size === 0 && run.restoredAt === null)
    return [];
  return listOpenRestores(run).filter(({ step }) => isSettled(step) || run.aborted !== null || isWithheld(run, step));
}

export function listLeftOut(run: RunState): string[] {
  const names = [...listOmittedRestores(run).map(({ name }) => name), ...missingServicesOf(run).split(' ')];
  return [...new Set(names)].filter((name) => name !== '');
}

/** A restore that has succeeded still lacks what its backup lacks. */
export function listUnrestored(run: RunState): string[] {
  const incomplete = [...run.restoredCopies.values()].filter(({ lacks }) => lacks !== undefined);
  return [...listLeftOut(run), ...new Set(incomplete.map(({ backup }) => `part of backup ${backup}`))];
}
