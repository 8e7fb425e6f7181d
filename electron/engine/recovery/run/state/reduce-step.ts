/** The reducer for step events. */
import { startsOver, isEngineStep } from '../../../../contract/step.ts';
import { recordSentMessage } from './cadence.ts';
import type { BlobReference, RunEventOf, RunEvent } from '../../../../contract/run/events.ts';
import { goesByStages, hasAttendedStages, isStageRunning, pauseStage, startStage } from './stage-pace.ts';
import { noteCreatedRoles } from './note-created-roles.ts';
import { restoresService } from './plan.ts';
import {
  type InlineOrBlob,
  type RunState,
  type StepState,
  approvalRequirement,
  approvers,
  addPresentPerson,
  requireStep,
} from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { describeManualCompletion, downServicesOf, stepLabel } from './describe-step.ts';
import { mayRetryByItself, revisionForRetry } from './retry-terms.ts';
import { begin, close, finish, halts, open, rest } from './step-transitions.ts';
import { isWithheld } from './unrestored.ts';
import { applyWalkAnswer } from './walk.ts';

export type StepEvent = Extract<RunEvent, { type: `step.${string}` | 'comms.sent' }>;

export function applyStepEvent(run: RunState, step: StepState, event: StepEvent, at: ClockReading): void {
  moveLine(run, step, event, at);
  switch (event.type) {
    case 'step.inherited':
      step.there = toStepOrigin(event.data);
      return;
    case 'step.called':
      return beginCall(run, step, event.data.params, at);
    case 'step.waiting':
      return waits(run, step, event.data, at);
    case 'step.released':
      rest(run, step, 'pending', at);
      step.released = true;
      step.typed ||= event.data.typed_id;
      return;
    case 'step.entered':
      return applyEnteredValue(run, event.data, at);
    case 'step.intent':
      return applyIntent(run, step, event.data, at);
    case 'step.row-intent':
      step.quietSince = null;
      if (isEngineStep(step.plan.block)) step.rowsBegun = [...step.rowsBegun, event.data];
      return;
    case 'step.row-done':
      step.rowsDone = [...step.rowsDone, event.data.row];
      step.captures = { ...step.captures, ...event.data.captures };
      return noteCreatedRoles(run, step, event.data.captures);
    case 'step.process':
      if (event.data.stage === 0) run.stepCommands += 1;
      step.effect?.processes.push({ stage: event.data.stage, pid: event.data.pid, startTime: event.data.start_time });
      return;
    case 'step.quiet':
      step.quietSince = at;
      return;
    case 'step.result':
      return results(run, step, event.data, at);
    case 'step.retrying':
      rest(run, step, 'running', at);
      step.automatic += 1;
      step.retrying = { since: at, delayMs: event.data.delay_ms };
      return;
    case 'step.held':
      return held(run, step, event.data, at);
    case 'step.halted':
      return haltedBeforeStart(run, step, event.data, at);
    case 'step.unknown':
      return interrupted(run, step, event.data, at);
    case 'step.survivors':
      return event.data.gone ? markProcessesExited(step) : undefined;
    case 'step.simulated':
      begin(run, step, at);
      step.simulated = true;
      if (event.data.outcome === 'ok') finish(run, step, 'succeeded', event.data.reason, at);
      else halts(run, step, event.data.outcome === 'fail' ? 'failed' : 'unknown', event.data.reason, at);
      return;
    case 'step.walked':
      return applyWalkAnswer(run, step, event, at);
    case 'step.confirmed':
      if (step.waitingFor === 'confirmation' && step.plan.block.kind !== 'manual')
        step.byHand = `Done manually because ${downServicesOf(run, step)}`;
      if (step.plan.block.kind === 'manual' && step.plan.block.as !== undefined)
        step.captures = { ...step.captures, [step.plan.block.as]: event.data.note?.trim() ?? '' };
      return completeManualPart(run, step, at, event.data.verify);
    case 'step.decided':
      return applyDecision(run, step, event.data, at);
    case 'step.approved':
      return approves(run, step, event, at);
    case 'step.refused':
      step.approvals.push({ ...event.data, at: event.wall, verdict: 'refused', unattended: false });
      run.approvalHistory.push({ name: event.data.name, at: event.wall, verdict: 'refused', title: step.plan.title });
      return halts(run, step, 'failed', `Rejected by ${event.data.name}: ${event.data.reason}`, at);
    case 'step.secret':
      if (isItsOwnSecret(step, event.data.name) && step.effect === null && step.undoing === null) {
        begin(run, step, at);
        completeManualPart(run, step, at);
      } else if (step.state === 'waiting') {
        rest(run, step, 'pending', at);
        step.released = true;
      }
      return;
    case 'step.done':
      return doneManually(run, step, event.data, at);
    case 'step.skipped':
      step.isSkippedByPerson = event.data.rule === 'person';
      step.offPath = ['when', 'alternate', 'teardown'].includes(event.data.rule) && !isWithheld(run, step);
      return finish(run, step, 'skipped', event.data.reason, at);
    case 'step.deferred':
      return finish(run, step, 'deferred', event.data.reason, at);
    case 'step.overridden':
      run.lookout.push(`Step ${step.plan.number} (${step.plan.title}): overridden. Reason: ${event.data.reason}`);
      return finish(run, step, 'overridden', event.data.reason, at);
    case 'step.goto':
      return abandon(run, step, event.data, at);
    case 'step.retried':
      return retried(run, step, at);
    case 'step.repeated':
      return repeats(run, step, event.data.reason, at);
    case 'step.reconsidered':
      return reconsidered(run, step, event.data.approval_of, at);
    case 'step.looked':
      step.looked = toLook(event.data);
      return;
    case 'step.unreached':
      return finish(run, step, 'not_executed', event.data.reason, at);
    case 'step.undone':
      rest(run, step, 'running', at);
      step.undoing = event.data.reason;
      return;
    case 'step.stopped':
      Object.assign(step, { stopped: true, reason: event.data.reason });
      return;
    case 'step.blocked':
      close(run, step, at);
      step.waitingFor = 'third-party';
      step.waitingSince = at;
      step.waitingDetail = event.data.reason;
      open(run, step, 'blocked', at);
      return;
    case 'step.unblocked':
      return unblocked(run, step, at);
    case 'step.service':
      return applyServiceEvent(run, step, event.data);
    case 'comms.sent':
      recordSentMessage(run, event.data, at);
      return completeManualPart(run, step, at);
  }
}

function beginCall(run: RunState, step: StepState, params: StepState['called'], at: ClockReading): void {
  step.called = params;
  begin(run, step, at);
  step.attempts += 1;
  step.state = 'running';
}

function applyDecision(
  run: RunState,
  step: StepState,
  data: RunEventOf<'step.decided'>['data'],
  at: ClockReading,
): void {
  step.option = data.option;
  step.captures = { ...step.captures, [data.as]: data.option };
  completeManualPart(run, step, at);
  if (data.goto !== null) jump(run, step, data.goto, at);
}

/** Other steps may wait for the same value. No earlier start covers a command that still had a blank. */
function applyEnteredValue(run: RunState, { name, value }: RunEventOf<'step.entered'>['data'], at: ClockReading): void {
  run.ownValues.set(name, value);
  for (const step of run.order.filter(({ waitingFor }) => waitingFor === 'parameter')) {
    rest(run, step, 'pending', at);
    step.released = false;
  }
}

function held(run: RunState, step: StepState, data: RunEventOf<'step.held'>['data'], at: ClockReading): void {
  rest(run, step, 'pending', at);
  step.reason = data.reason;
  step.output = data.output;
  step.rowsDone = [];
}

function haltedBeforeStart(
  run: RunState,
  step: StepState,
  data: RunEventOf<'step.halted'>['data'],
  at: ClockReading,
): void {
  step.fault = data.fault ?? step.fault;
  step.acceptedRevision = revisionForRetry(data);
  step.acceptedCorruption = data.corrupt_files;
  step.survivors = data.survivors ?? [];
  step.undoing = null;
  halts(run, step, 'failed', data.reason, at);
  step.isTargetChanged = data.is_target_changed === true;
}

function toLook({ step: _, ...found }: RunEventOf<'step.looked'>['data']): StepState['looked'] {
  return found;
}

/**
 * Starting or answering a step continues its stage. Skipping a step does not, and stopping or undoing one pauses the
 * stage.
 */
function moveLine(run: RunState, step: StepState, { type }: StepEvent, at: ClockReading): void {
  if (type === 'step.stopped' || type === 'step.undone' || type === 'step.refused') pauseStage(run, step);
  const isAnswer =
    type === 'step.confirmed' || type === 'step.decided' || (type === 'step.secret' && step.state === 'waiting');
  if (
    isAnswer ||
    type === 'step.walked' ||
    type === 'step.entered' ||
    type === 'step.released' ||
    type === 'step.retried'
  )
    continueLine(run, step, at);
}

/**
 * A `secret` step may first need another secret, such as a token for its program. Providing that one does not complete
 * the step.
 */
function isItsOwnSecret({ plan: { block } }: StepState, name: string): boolean {
  return block.kind === 'secret' && block.secret === name;
}

/** Re-evaluates parallel steps that were waiting for the same start. */
function continueLine(run: RunState, step: StepState, at: ClockReading): void {
  if (!startStage(run, step, at)) return;
  for (const other of run.order)
    if (other.waitingFor === 'start' && isStageRunning(run, other)) rest(run, other, 'pending', at);
}

/** Updates a step after all of its processes have exited. */
function markProcessesExited(step: StepState): void {
  if (step.state === 'unknown' && step.survivors.length > 0)
    step.reason = 'Blackstart stopped during this step; the step’s processes have exited';
  step.survivors = [];
}

function toStepOrigin({ device, run, head, state }: RunEventOf<'step.inherited'>['data']): StepState['there'] {
  return { device, run, head, state };
}

/** Unblocks steps whose required services are all up again. */
export function unblockAfterOutage(run: RunState, at: ClockReading): void {
  for (const step of run.order)
    if (step.lacks.length > 0 && !step.lacks.some((name) => run.dead.includes(name))) rest(run, step, 'pending', at);
}

/**
 * Resumes all steps that were waiting for this host key. They were already started, so the operator is not prompted
 * again.
 */
export function continueAfterHostKey(run: RunState, data: RunEventOf<'host.accepted'>['data'], at: ClockReading): void {
  const { host, fingerprint, former, by, unattended } = data;
  run.lookout.push(
    `The ${former === null ? 'new' : 'changed'} host key for ${host} was accepted ${unattended ? 'unattended on behalf of' : 'by'} ${by}: ${fingerprint}`,
  );
  for (const step of run.order) {
    if (step.waitingFor !== 'host-key' || step.hostKey?.host !== host) continue;
    rest(run, step, 'pending', at);
    step.released = true;
  }
}

function waits(run: RunState, step: StepState, data: RunEventOf<'step.waiting'>['data'], at: ClockReading): void {
  if (step.state === 'deferred') step.reoffered = true;
  rest(run, step, 'waiting', at);
  step.startedAt ??= at;
  step.finishedAt = null;
  step.waitingFor = data.for;
  step.waitingSince = at;
  step.waitingDetail = data.detail ?? null;
  step.lacks = data.lacks ?? [];
  step.hostKey = data.host_key;
  open(run, step, data.for === 'approval' ? 'approval' : data.for === 'third-party' ? 'blocked' : 'human', at);
}

function applyServiceEvent(
  run: RunState,
  step: StepState,
  { state, left, detail }: RunEventOf<'step.service'>['data'],
): void {
  Object.assign(step, { service: state, leftRunning: left ?? null });
  if (state === 'died')
    run.lookout.push(
      `The service started by step ${step.plan.number} (${step.plan.title}) exited unexpectedly: ${detail}`,
    );
}

function interrupted(run: RunState, step: StepState, data: RunEventOf<'step.unknown'>['data'], at: ClockReading): void {
  close(run, step, run.before); // it is unknown how long the step kept running
  step.survivors = data.survivors;
  step.isLinkLost = data.is_link_lost === true;
  step.output = data.output ?? step.output;
  step.undoing = null;
  halts(run, step, 'unknown', data.reason, at);
}

function applyIntent(run: RunState, step: StepState, data: RunEventOf<'step.intent'>['data'], at: ClockReading): void {
  begin(run, step, at);
  rest(run, step, 'running', at);
  if (data.purpose === 'work') {
    step.looked = null;
    delete run.healthChecked?.[data.step];
    step.attempts = Math.max(step.attempts, data.attempt);
    if (startsOver(step.plan.block)) step.rowsDone = [];
    Object.assign(step, {
      rowsBegun: [],
      exitCodes: [],
      said: null,
      fault: null,
      assertions: null,
      output: null,
      captures: step.rowsDone.length > 0 ? step.captures : {},
      stopped: false,
      hasFailed: false,
    });
  }
  if (data.purpose === 'work') {
    step.commands = kept(data.argv, data.commands) ?? step.commands;
    const names = data.what.split(' | ');
    step.missing = data.tools.flatMap(({ program }, stage) => (program === null ? (names[stage] ?? []) : []));
    step.searched = data.tools.find(({ program }) => program === null)?.searched;
  }
  step.effect = {
    attempt: data.attempt,
    purpose: data.purpose,
    since: at,
    processes: [],
  };
  open(run, step, 'tool', at);
}

function results(run: RunState, step: StepState, data: RunEventOf<'step.result'>['data'], at: ClockReading): void {
  step.effect = null;
  if (data.purpose === 'undo') {
    const why = step.undoing ?? '';
    step.undoing = null;
    return halts(
      run,
      step,
      'failed',
      data.ok ? `Undone: ${why}` : `Undo failed: ${data.reason ?? 'no reason given'}`,
      at,
    );
  }
  step.assertions = kept(data.judged, data.assertions) ?? (data.purpose === 'verify' ? null : step.assertions);
  step.unjudged = data.unjudged ?? [];
  step.captures = { ...step.captures, ...data.captures };
  if (data.purpose === 'work' || step.pasted !== null) {
    step.exitCodes = data.exit_codes;
    step.output = data.output;
  }
  step.fault = data.fault ?? null;
  step.acceptedRevision = revisionForRetry(data);
  step.acceptedCorruption = data.corrupt_files;
  step.said = data.said ?? null;
  if (step.byHand !== null) step.searched = undefined; // The program ran elsewhere, so its absence here is not the cause.
  step.survivors = data.survivors.map((pid) => ({ pid, what: 'could not be killed' }));
  step.hasFailed ||= isOwnFailure(step, data);
  if (!data.ok && step.byHand !== null)
    return halts(run, step, 'failed', `${step.byHand}; verification failed: ${data.reason ?? 'no reason given'}`, at);
  if (!data.ok) {
    halts(run, step, 'failed', step.stopped ? `Stopped: ${step.reason ?? ''}` : (data.reason ?? 'The step failed'), at);
    step.retryable = !step.stopped && mayRetryByItself(data);
    return;
  }
  step.isLinkLost = false;
  if (step.byHand !== null) run.lookout.push(describeManualCompletion(step));
  finish(run, step, 'succeeded', step.byHand, at);
}

/** A program that was stopped or never started says nothing about the system. */
function isOwnFailure(step: StepState, { ok, how }: RunEventOf<'step.result'>['data']): boolean {
  const hasStarted = step.pasted !== null || (how !== 'not-started' && step.missing.length === 0);
  return !ok && hasStarted && how !== 'killed' && !step.stopped;
}

function kept<T>(inline: T | null, blob: BlobReference | null): InlineOrBlob<T> | null {
  if (inline !== null) return { inline };
  return blob === null ? null : { blob };
}

/** Completes the operator's part of a step. Any `verify` assertions still have to run. */
function completeManualPart(
  run: RunState,
  step: StepState,
  at: ClockReading,
  isVerified = step.plan.block.verify !== undefined,
): void {
  if (step.attempts === 0 || step.confirmed === false) step.attempts += 1;
  if (!isVerified || step.simulated) return finish(run, step, 'succeeded', step.byHand, at);
  toVerify(run, step, at);
}

function doneManually(
  run: RunState,
  step: StepState,
  { reason, pasted, verify, by_itself }: RunEventOf<'step.done'>['data'],
  at: ClockReading,
): void {
  if (by_itself === true)
    return finish(
      run,
      step,
      'succeeded',
      `The step finished while Blackstart was not running. ${step.looked?.words ?? ''}`,
      at,
    );
  step.byHand = `Done manually: ${reason}`;
  step.undoing = null;
  step.pasted = pasted ?? null;
  if (verify === true) return toVerify(run, step, at);
  step.confirmed = false;
  run.lookout.push(describeManualCompletion(step));
  finish(run, step, 'succeeded', step.byHand, at);
}

function toVerify(run: RunState, step: StepState, at: ClockReading): void {
  rest(run, step, 'pending', at);
  step.confirmed = true;
}

function approves(run: RunState, step: StepState, event: RunEvent & { type: 'step.approved' }, at: ClockReading): void {
  const { by, name, role, unattended, enrolled_late } = event.data;
  step.approvals.push({ by, name, role, unattended, at: event.wall, verdict: 'approved' });
  run.approvalHistory.push({ name, at: event.wall, verdict: 'approved', title: step.plan.title });
  addPresentPerson(run, { id: by, name, role });
  if (unattended)
    run.lookout.push(`Step ${step.plan.number} (${step.plan.title}): approved unattended on behalf of ${name}`);
  if (enrolled_late === true)
    run.lookout.push(
      `${stepLabel(step)}: approved by ${name}, who was registered after the incident started. No one was registered before it`,
    );
  const wanted = approvalRequirement(step);
  if (wanted === null || approvers(step).length < wanted.quorum) return;
  if (step.askedAgain !== null) freeOthers(run, step, at);
  continueLine(run, step, at);
  step.released ||= goesByStages(run);
  if (step.plan.block.kind === 'approve') completeManualPart(run, step, at);
  else rest(run, step, 'pending', at);
}

/** One approval originally covered all of these steps, so one new approval releases them all. */
function freeOthers(run: RunState, approved: StepState, at: ClockReading): void {
  for (const step of run.order) {
    if (step === approved || step.askedAgain?.again_of !== approved.askedAgain?.again_of) continue;
    step.askedAgain = null;
    if (step.waitingFor === 'approval') rest(run, step, 'pending', at);
  }
}

function reconsidered(run: RunState, step: StepState, earlier: string | null, at: ClockReading): void {
  Object.assign(step, { approvals: [], typed: false, released: false, commands: null });
  // Table rows are independent, so completed rows stay completed.
  if (!('for_each' in step.plan.block)) step.rowsDone = [];
  const rule = earlier === null ? null : approvalRequirement(requireStep(run, earlier));
  if (rule !== null && earlier !== null) step.askedAgain = { ...rule, again_of: earlier };
  if (step.state === 'waiting' && !step.reoffered && step.waitingFor !== 'third-party') rest(run, step, 'pending', at);
}

function retried(run: RunState, step: StepState, at: ClockReading): void {
  rest(run, step, 'pending', at);
  step.released = true;
  step.reason = null;
  step.said = null;
  step.automatic = 0;
  step.isLinkLost = false;
  step.byHand = null;
  step.pasted = null;
  step.unjudged = [];
  step.finishedAt = null;
  step.abandonedByGoto = false;
  step.survivors = [];
}

/**
 * The original approval or start still applies, so the operator is not prompted again. A stage still never starts by
 * itself.
 */
function repeats(run: RunState, step: StepState, reason: string, at: ClockReading): void {
  // Its condition is evaluated again, which a released step would pass over.
  const wasSkipped = step.state === 'skipped';
  if (wasSkipped) step.offPath = false;
  rest(run, step, 'pending', at);
  Object.assign(step, {
    released: !hasAttendedStages(run) && !wasSkipped,
    confirmed: false,
    repeated: true,
    walked: null,
    called: null,
    rowsDone: [],
    rowsBegun: [],
    hasFailed: false,
    byHand: null,
    pasted: null,
    unjudged: [],
    automatic: 0,
    captures: {},
    survivors: [],
    finishedAt: null,
  });
  step.reason = reason;
  if (step.plan.block.at?.verb === 'check-target') run.targetMarks.delete(step.plan.scope);
  run.restoredCopies.delete(step.plan.path);
  run.rpos.delete(step.plan.path);
  if (restoresService(run.plan, step.plan)) run.restoredAt = null;
}

/** Skips a started step that the edited runbook no longer contains. */
export function dropRemovedStep(run: RunState, step: StepState, at: ClockReading): void {
  finish(run, step, 'skipped', 'This step was removed from the runbook', at);
}

function unblocked(run: RunState, step: StepState, at: ClockReading): void {
  close(run, step, at);
  step.waitingFor = null;
  step.waitingDetail = null;
  step.waitingSince = null;
  if (step.state === 'failed' || step.state === 'unknown') open(run, step, 'halted', at);
  else if (step.effect !== null) open(run, step, 'tool', at);
  else if (step.state === 'waiting') rest(run, step, 'pending', at); // the operator is prompted again
}

/** Abandons a step that did not succeed and continues at a later step. */
function abandon(
  run: RunState,
  step: StepState,
  { to, reason }: { to: string; reason: string },
  at: ClockReading,
): void {
  step.abandonedByGoto = true;
  run.lookout.push(
    `${stepLabel(step)}: did not succeed; continued at step ${requireStep(run, to).plan.number}. Reason: ${reason}`,
  );
  rest(run, step, step.state === 'unknown' ? 'unknown' : 'failed', at);
  step.finishedAt = at;
  step.reason = `${step.reason ?? 'The step failed'}; continued at ${to}: ${reason}`;
  jump(run, step, to, at);
}

/** Jumps forward to `target`. Steps in between that have not started are marked as not executed. */
function jump(run: RunState, from: StepState, target: string, at: ClockReading): void {
  const to = requireStep(run, target);
  to.jumpedTo = true;
  for (const step of run.order.slice(from.plan.index + 1, to.plan.index)) {
    const open = step.state === 'pending' || step.state === 'waiting' || step.state === 'deferred';
    if (!open || step.plan.parent === from.plan.path) continue;
    finish(run, step, 'not_executed', `not run: ${from.plan.path} continued at ${target}`, at);
    step.bypassed = true;
    step.offPath = !from.abandonedByGoto;
  }
}
