/**
 * Pure rules for automatic progress. They derive from the run state the events that need no user input (a false `when`,
 * a gate, an automatic retry, the end of the run) and the effects that can start. The executor journals the events,
 * starts the effects and repeats until nothing is left.
 */
import type { ExecutionPurpose, RunEventBody, RunEventOf } from '../../../../contract/run/events.ts';
import { type RunState, type StepState, approvalRequirement, approvers, requireStep } from '../state/state.ts';
import { attestationOf } from '../state/plan.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { WHY_NOT_NEEDED } from '../../../../contract/rebuild.ts';
import { isPartOfRebuild, isRebuild, stageRequestOf } from '../../../../contract/step.ts';
import { isExerciseRunning } from '../state/tabletop/state.ts';
import {
  downWithAlternate,
  findDownRequirements,
  isUnneededFallback,
  modeRule,
  findSimulatedOutcome,
} from './mode-rules.ts';
import { isStepOver } from '../../../../contract/run/final-status.ts';
import { hasAttendedStages, isStageRunning, goesByStages } from '../state/stage-pace.ts';
import { waitsForStageStart } from './stage-gate.ts';
import { isTransferring, isUnopened, repeatDelayMs, MAX_TRANSFER_REPEATS } from './interrupted-transfer.ts';
import { emptyResult } from './common-events.ts';
import type { ConditionResult } from './template-variables.ts';
import { awaitsRepeatedStep, reopenSteps } from './reopen-steps.ts';
import { injectAfterStep, injectBeforeStep } from '../../tabletop/step-injects.ts';
import { findBlockingRestore } from './joint-restores.ts';
import { isWithheld } from '../state/unrestored.ts';
import { confirmsFirst, findBlank } from '../state/step-parameters.ts';
import { isWalked } from '../state/walk.ts';

export interface StepEvaluator {
  condition(step: StepState): ConditionResult;
  /** Returns the reason why the step must not run regardless of user input, or null if it may run. */
  refusal(step: StepState): string | null;
  /** Returns why a person must agree to the step's command in this rehearsal, or null if nobody has to. */
  missingAgreement(step: StepState): string | null;
}

export interface StepLaunch {
  step: string;
  purpose: ExecutionPurpose | 'call' | 'look';
  delayMs: number;
}
export interface NextActions {
  events: RunEventBody[];
  launch: StepLaunch[];
}

const NOTHING: NextActions = { events: [], launch: [] };

/** Returns true if the step has ended in a state that lets its dependents start. */
function unblocksDependents(step: StepState): boolean {
  return step.state === 'succeeded' || step.state === 'skipped' || step.state === 'overridden' || step.bypassed;
}

/** A restore can fail before its turn. If the operator then skips it, later steps still wait for the earlier ones. */
export function areNeedsMet(runState: RunState, { plan, jumpedTo }: StepState): boolean {
  if (jumpedTo) return true;
  return plan.needs.every((path) => {
    const need = requireStep(runState, path);
    const isByOperator = need.isSkippedByPerson || need.state === 'overridden' || need.byHand !== null;
    const mayBeEarly = isByOperator && stageRequestOf(need.plan.block) !== undefined;
    return unblocksDependents(need) && (!mayBeEarly || areNeedsMet(runState, need));
  });
}

export function findNextActions(runState: RunState, rules: StepEvaluator): NextActions {
  if (runState.finished !== null) return NOTHING;
  if (runState.aborted !== null && !runState.teardown) return afterAbort(runState);
  if (runState.exercise?.ended != null) return markRestUnreached(runState, 'The exercise ended before this step');
  const inject = injectAfterStep(runState);
  if (inject.length > 0) return emit(...inject);
  const mine = runState.teardown ? [] : runState.order.filter((step) => !isTeardownStep(runState, step));
  const reopened = reopenSteps(runState, mine);
  if (reopened.length > 0) return emit(...reopened);
  const steps = runState.order
    .map((step) => nextActionsOfStep(runState, step, rules))
    .filter((actions) => actions !== NOTHING);
  // Parallel steps can request the same inject, but it must fire only once.
  const announcing = steps.find(({ events }) => events[0]?.type === 'inject.fired');
  if (announcing !== undefined) return announcing;
  const merged: NextActions = {
    events: steps.flatMap(({ events }) => events),
    launch: steps.flatMap(({ launch }) => launch),
  };
  return merged.events.length > 0 || merged.launch.length > 0 ? merged : atRest(runState);
}

/** Waits for running effects to stop, then marks the remaining steps as not reached and starts the teardown. */
function afterAbort(runState: RunState): NextActions {
  if (runState.order.some(({ effect }) => effect !== null)) return NOTHING;
  return markRestUnreached(runState, 'The run was aborted');
}

function markRestUnreached(runState: RunState, reason: string): NextActions {
  const left = runState.order.filter(
    (step) =>
      !isStepOver(step) && step.state !== 'failed' && step.state !== 'unknown' && !isTeardownStep(runState, step),
  );
  if (left.length > 0)
    return emit(
      ...left.map((step): RunEventBody => ({ type: 'step.unreached', data: { step: step.plan.path, reason } })),
    );
  return tearDownOrFinish(runState, reason);
}

/** In a rehearsal, teardown steps are postponed until the end. */
export function isTeardownStep(runState: RunState, { plan }: StepState): boolean {
  return runState.mode === 'rehearsal' && plan.block.teardown === true;
}

function tearDownOrFinish(runState: RunState, reason: string): NextActions {
  const some = runState.order.some((step) => isTeardownStep(runState, step) && !isStepOver(step));
  return some && !runState.teardown ? emit({ type: 'run.teardown', data: { reason } }) : finishRun(runState);
}

function finishRun(runState: RunState): NextActions {
  return emit({ type: 'run.finished', data: { state: runState.aborted === null ? 'succeeded' : 'aborted' } });
}

function nextActionsOfStep(runState: RunState, step: StepState, rules: StepEvaluator): NextActions {
  if (isTeardownStep(runState, step) !== runState.teardown) return NOTHING;
  if (step.effect !== null || step.waitingFor === 'host-key') return NOTHING;
  if (step.undoing !== null) return launch(step, 'undo');
  if (step.retrying !== null)
    return awaitsRepeatedStep(runState, step) ? NOTHING : launch(step, 'work', step.retrying.delayMs);
  if (step.state === 'failed') return retry(step);
  if (repeatsByItself(runState, step)) return repeat(step);
  if (needsInspection(runState, step)) return launch(step, 'look');
  if (step.state === 'running' && step.plan.block.kind === 'call') return closeCall(runState, step);
  if (step.state !== 'pending') return NOTHING;
  const unmade = unmadeCall(runState, step);
  if (unmade !== null) return emit({ type: 'step.unreached', data: { step: step.plan.path, reason: unmade } });
  return isReady(runState, step) ? startOrSkip(runState, step, rules) : NOTHING;
}

const MAX_REPEATS = 3;

/**
 * The steps of a rebuild are safe to repeat, so nobody has to find out how far an interrupted one got. So is any
 * restore that lost its connection during the transfer.
 */
function repeatsByItself({ mode, aborted }: RunState, step: StepState): boolean {
  const isOpen = step.state === 'unknown' && !step.abandonedByGoto && !step.stopped;
  const isOwn = step.there === null && mode !== 'tabletop' && aborted === null;
  if (!isOpen || !isOwn) return false;
  const isRebuilding = isPartOfRebuild(step.plan.block);
  if (isTransferring(step) || (step.isLinkLost && isUnopened(step)))
    return (isRebuilding || step.isLinkLost) && step.automatic < MAX_TRANSFER_REPEATS;
  // The target keeps the packages and images that have arrived, so each attempt gets further.
  const isResuming = step.isLinkLost && step.plan.block.at?.verb === 'load-images';
  const limit = isResuming ? MAX_TRANSFER_REPEATS : MAX_REPEATS;
  return isRebuilding && step.survivors.length === 0 && step.automatic < limit;
}

function repeat({ plan, attempts, automatic, isLinkLost }: StepState): NextActions {
  const delay_ms = isLinkLost ? repeatDelayMs(automatic) : 1000;
  return emit({ type: 'step.retrying', data: { step: plan.path, attempt: attempts + 1, delay_ms } });
}

/**
 * Returns true if an interrupted step should be inspected before the operator is asked. Steps that ran on another
 * laptop cannot be inspected.
 */
export function needsInspection({ pace, mode, aborted }: RunState, step: StepState): boolean {
  const isOpen = step.state === 'unknown' && !step.abandonedByGoto && step.looked === null;
  return (
    isOpen &&
    step.survivors.length === 0 &&
    step.there === null &&
    pace === 'step' &&
    mode === 'live' &&
    aborted === null
  );
}

/** Returns the reason why the step's parent call ended without running, or null if it ran or may still run. */
function unmadeCall(runState: RunState, { plan }: StepState): string | null {
  const call = plan.parent === null ? null : requireStep(runState, plan.parent);
  if (call === null || call.called !== null || !isStepOver(call)) return null;
  if (call.state === 'skipped' || call.state === 'overridden')
    return `Call ${call.plan.path} was ${call.state}: ${call.reason ?? ''}`;
  return call.state === 'succeeded'
    ? `Call ${call.plan.path} was done manually`
    : (call.reason ?? `Call ${call.plan.path} did not run`);
}

function launch(step: StepState, purpose: StepLaunch['purpose'], delayMs = 0): NextActions {
  return { events: [], launch: [{ step: step.plan.path, purpose, delayMs }] };
}

function emit(...events: RunEventBody[]): NextActions {
  return { events, launch: [] };
}

function waitFor({ plan }: StepState, what: RunEventOf<'step.waiting'>['data']['for']): NextActions {
  return emit({ type: 'step.waiting', data: { step: plan.path, for: what } });
}

function skipStep({ plan }: StepState, rule: RunEventOf<'step.skipped'>['data']['rule'], reason: string): NextActions {
  return emit({ type: 'step.skipped', data: { step: plan.path, rule, by: 'engine', reason } });
}

function retry(step: StepState): NextActions {
  const rule = step.plan.block.on_fail;
  if (!step.retryable || step.abandonedByGoto || step.automatic >= (rule?.retry ?? 0)) return NOTHING;
  const delay_ms = rule?.delay === undefined ? 0 : durationSeconds(rule.delay) * 1000;
  return emit({ type: 'step.retrying', data: { step: step.plan.path, attempt: step.attempts + 1, delay_ms } });
}

/**
 * A call ends when all steps of the called runbook have ended. Its teardown runs with the teardown of the whole run.
 */
function closeCall(runState: RunState, step: StepState): NextActions {
  const children = runState.order.filter(
    (child) => child.plan.parent === step.plan.path && !isTeardownStep(runState, child),
  );
  if (!children.every(isStepOver)) return NOTHING;
  if (step.plan.block.verify !== undefined) return launch(step, 'verify');
  return emit({ type: 'step.result', data: emptyResult(step, step.attempts, 'work') });
}

function isReady(runState: RunState, step: StepState): boolean {
  const { plan, jumpedTo } = step;
  const call = plan.parent === null ? null : requireStep(runState, plan.parent);
  // During teardown, a call that started must be cleaned up regardless of how it ended.
  if (call !== null && (runState.teardown ? call.called === null : call.state !== 'running')) return false;
  if (jumpedTo) return true;
  if (!runState.teardown) return areNeedsMet(runState, step) && !awaitsRepeatedStep(runState, step);
  // During teardown, earlier steps that did not complete must not block the remaining cleanup.
  return plan.needs
    .map((need) => requireStep(runState, need))
    .filter((need) => isTeardownStep(runState, need))
    .every((need) => isStepOver(need) || (runState.aborted !== null && need.state === 'failed'));
}

/** Handles a step whose dependencies are satisfied. */
function startOrSkip(runState: RunState, step: StepState, rules: StepEvaluator): NextActions {
  if (step.confirmed) return launch(step, 'verify');
  const skip = whySkipped(runState, step);
  if (skip !== null) return skipStep(step, skip.rule, skip.reason);
  if (step.plan.block.when !== undefined && !step.jumpedTo && !step.released) {
    const condition = rules.condition(step);
    // If the decision was never made, its branch created nothing to clean up.
    if ('problem' in condition && runState.teardown && condition.undecided)
      return skipStep(step, 'when', `Not needed: no decision was made for ${step.plan.block.when}`);
    if ('problem' in condition)
      return emit({ type: 'step.halted', data: { step: step.plan.path, reason: condition.problem } });
    if (!condition.value) return skipStep(step, 'when', describeFalseCondition(runState, step.plan.block.when));
  }
  const down = findDownRequirements(runState, step);
  if (down.length > 0)
    return emit({
      type: 'step.waiting',
      data: {
        step: step.plan.path,
        for: 'third-party',
        detail: `Requires ${down.join(' and ')}, which ${down.length === 1 ? 'is' : 'are'} down`,
        lacks: [...down],
      },
    });
  if (isWalked(runState, step)) return waitFor(step, 'walk');
  if (modeRule(runState, step).do === 'simulate') return simulate(runState, step);
  const refused = rules.refusal(step);
  if (refused !== null) return emit({ type: 'step.halted', data: { step: step.plan.path, reason: refused } });
  if (findBlockingRestore(runState, step) !== undefined) return NOTHING;
  if (!isManual(runState, step) && findBlank(runState, step) !== undefined) return waitFor(step, 'parameter');
  return gate(runState, step, rules) ?? begin(runState, step);
}

function describeFalseCondition({ plan }: RunState, when: string): string {
  return (isRebuild(plan) ? WHY_NOT_NEEDED.get(when) : undefined) ?? `Not needed: condition ${when} is false`;
}

function whySkipped(
  runState: RunState,
  step: StepState,
): { rule: 'mode' | 'teardown' | 'alternate' | 'when'; reason: string } | null {
  const { block } = step.plan;
  const rule = modeRule(runState, step);
  if (block.teardown === true && runState.mode === 'live' && block.modes?.live !== 'run')
    return { rule: 'teardown', reason: 'Cleanup step for rehearsals only' };
  if (rule.do === 'skip') return { rule: 'mode', reason: `Not part of a ${runState.mode} run` };
  if (isWithheld(runState, step)) return { rule: 'when', reason: 'This target only gets the jobs' };
  if (isUnneededFallback(runState, step))
    return {
      rule: 'alternate',
      reason: `Not needed: ${step.plan.standsInFor ?? 'the primary step'} can run normally`,
    };
  const down = downWithAlternate(runState, step);
  if (block.alternate?.step === undefined || down.length === 0) return null;
  return { rule: 'alternate', reason: `${down.join(', ')} is down: step ${block.alternate.step} runs instead` };
}

function simulate(runState: RunState, step: StepState): NextActions {
  if (needsApprovalAtTable(runState, step)) return waitFor(step, 'approval');
  const passes = step.plan.block.kind === 'notify' ? goesByStages(runState) : isStageRunning(runState, step);
  if ((runState.pace === 'step' || runState.exercise !== null) && !step.released && !passes)
    return waitFor(step, 'start');
  const simulated = findSimulatedOutcome(runState, step);
  const inject = simulated.outcome === 'ok' ? injectBeforeStep(runState, step) : [];
  return inject.length > 0
    ? emit(...inject)
    : emit({ type: 'step.simulated', data: { step: step.plan.path, ...simulated } });
}

/**
 * In a tabletop exercise with participants, one of them must approve, unless an inject determines the step's outcome.
 */
function needsApprovalAtTable(runState: RunState, step: StepState): boolean {
  const wanted = approvalRequirement(step);
  return (
    runState.exercise !== null &&
    runState.exercise.people.size > 0 &&
    wanted !== null &&
    approvers(step).length < wanted.quorum &&
    findSimulatedOutcome(runState, step).outcome === 'ok'
  );
}

/** Waits for approval or for confirmation of a point of no return. Returns null if the step can proceed. */
function gate(runState: RunState, step: StepState, rules: StepEvaluator): NextActions | null {
  const wanted = approvalRequirement(step);
  if (wanted !== null && approvers(step).length < wanted.quorum) return waitFor(step, 'approval');
  if (wanted === null && !step.typed) {
    const { path, block } = step.plan;
    const detail = rules.missingAgreement(step);
    if (detail !== null) return emit({ type: 'step.waiting', data: { step: path, for: 'point-of-no-return', detail } });
    if (block.point_of_no_return === true) return waitFor(step, 'point-of-no-return');
    if (confirmsFirst(runState, step) && !step.released) return waitFor(step, 'confirm-first');
  }
  return startsManually(runState, step) && !step.released ? waitFor(step, 'start') : null;
}

/** In a run without stages, the operator starts each command. Checks and prompts start automatically. */
function startsManually(runState: RunState, step: StepState): boolean {
  const { block } = step.plan;
  if (runState.pace !== 'step' || isManual(runState, step)) return false;
  if (hasAttendedStages(runState)) return waitsForStageStart(runState, step);
  return block.kind === 'run' || (block.kind === 'secret' && block.run !== undefined);
}

function isManual(runState: RunState, step: StepState): boolean {
  return step.plan.block.alternate?.manual !== undefined && downWithAlternate(runState, step).length > 0;
}

function begin(runState: RunState, step: StepState): NextActions {
  const { block } = step.plan;
  if (isManual(runState, step)) return waitFor(step, 'confirmation');
  switch (block.kind) {
    case 'decide':
      return waitFor(step, 'decision');
    case 'manual':
      return waitFor(step, 'confirmation');
    case 'notify':
      return waitFor(step, 'message');
    case 'check':
      return attestationOf(runState.plan, step.plan) === null ? launch(step, 'work') : waitFor(step, 'attestation');
    case 'call':
      return launch(step, 'call');
    case 'approve':
      return NOTHING; // The step completes when the approval quorum is reached.
    case 'run':
    case 'secret':
    case 'wait':
      return launch(step, 'work');
  }
}

/** Called when nothing is running or can start. The run either waits for user input or ends. */
function atRest(runState: RunState): NextActions {
  // A scenario exercise has no steps and must not finish immediately.
  if (runState.order.length === 0 && runState.exercise !== null) return NOTHING;
  const over = closeRemainingSteps(runState);
  // Only the facilitator ends an exercise, because responses may still need scoring and objectives rating.
  return isExerciseRunning(runState.exercise) && over.events.some(({ type }) => type === 'run.finished')
    ? NOTHING
    : over;
}

function closeRemainingSteps(runState: RunState): NextActions {
  const mine = runState.order.filter((step) => isTeardownStep(runState, step) === runState.teardown);
  const busy = (step: StepState): boolean =>
    step.effect !== null || step.state === 'waiting' || (step.state === 'running' && step.plan.block.kind !== 'call');
  const needsDecision = (step: StepState): boolean =>
    (step.state === 'failed' || step.state === 'unknown') &&
    !step.abandonedByGoto &&
    !(runState.aborted !== null && runState.teardown && step.state === 'failed');
  if (
    runState.order.some((step) => busy(step) || (needsDecision(step) && runState.aborted === null)) ||
    mine.some(needsDecision)
  )
    return NOTHING;
  const deferred = mine.filter(({ state }) => state === 'deferred');
  if (deferred.length > 0)
    return emit(
      ...deferred.map((step): RunEventBody => ({
        type: 'step.waiting',
        data: { step: step.plan.path, for: 'answer', detail: step.reason ?? '' },
      })),
    );
  const unreached = mine.filter(({ state }) => state === 'pending');
  if (unreached.length > 0)
    return emit(
      ...unreached.map((step): RunEventBody => ({
        type: 'step.unreached',
        data: { step: step.plan.path, reason: whyUnreached(runState, step) },
      })),
    );
  return tearDownOrFinish(runState, 'All steps have ended');
}

function whyUnreached(runState: RunState, { plan }: StepState): string {
  const missing = plan.needs.map((need) => requireStep(runState, need)).filter((need) => !unblocksDependents(need));
  return missing.length === 0
    ? 'Not reached'
    : `Depends on ${missing.map((need) => need.plan.path).join(', ')}, which did not succeed`;
}
