/**
 * Pure rules that turn a user command into events or a rejection message. The actor is already authenticated, and
 * secrets have been moved to the secret store, so they never reach this module.
 */
import { digestOfOwnCommand } from './own-commands.ts';
import { runbookOf } from '../state/plan.ts';
import { findProductionValueIn } from '../../../runbooks/format/drafts/unsafe-rehearsals.ts';
import type { PastedOutput } from '../../../../contract/run/events.ts';
import { type RunState, type StepState, approvalRequirement, approvers, siblingPath } from '../state/state.ts';
import { canBeDoneManually, takesPastedOutput } from '../../../../contract/run/by-hand.ts';
import { hasStages } from '../state/stage-pace.ts';
import { applyExerciseAct } from '../../tabletop/exercise-rules.ts';
import { areNeedsMet, isTeardownStep } from './next-actions.ts';
import { isStepOver, isSettled } from '../../../../contract/run/final-status.ts';
import { handoverRefusal } from './handover-refusal.ts';
import { modeRule } from './mode-rules.ts';
import { exerciseRefusal } from './template-variables.ts';
import { type ApprovalProof, type ResolvedCommand, describeState, notAsked } from './resolved-command.ts';
import {
  recordNotification,
  recordStatusUpdate,
  recordFailedContact,
  recordStepNotification,
} from './notification-rules.ts';
import { type CommandDecision, accept, reject } from '../state/command-decision.ts';
import { type RunEventBody, type RunEventOf } from '../../../../contract/run/events.ts';
import { findTargetCheck, isCutover, repeatRebuild } from './target-premises.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import { stageRequestOf } from '../../../../contract/step.ts';

/** The user who issues a command. `role` is the role in which an approval is given. */
export interface Actor {
  id: string; // A person ID, or `unattended`.
  name: string;
}

export function decideCommand(runState: RunState, command: ResolvedCommand, actor: Actor): CommandDecision {
  if (runState.finished !== null)
    return reject(`This run has ended (${runState.finished.state}) and cannot be changed.`, 'Start a new run.');
  switch (command.do) {
    case 'abort':
      return runState.aborted === null
        ? accept({ type: 'run.aborted', data: { reason: command.reason, by: command.by } })
        : reject('The run is already being aborted.');
    case 'note':
      return ifStepExists(runState, command.step, () =>
        accept({ type: 'run.noted', data: { step: command.step, text: command.text, by: actor.name } }),
      );
    case 'attach':
      return ifStepExists(runState, command.step, () =>
        accept({
          type: 'run.attached',
          data: { step: command.step, name: command.name, blob: command.blob, by: actor.name },
        }),
      );
    case 'attest-time':
      return accept({
        type: 'time.attested',
        data: { time: command.time, source: command.source, offset_ms: command.offset_ms, by: actor.name },
      });
    case 'mark-dead':
      return accept({ type: 'outage.marked', data: { dead: [...new Set(command.names)].sort(), by: actor.name } });
    case 'pace':
      return hasStages(runState)
        ? accept({ type: 'run.paced', data: { pace: command.pace, by: actor.name } })
        : reject(
            'This run advances one step at a time.',
            'Stages are only available in a live run or rehearsal of a runbook with "pace: lines".',
          );
    case 'tell':
      return recordNotification(runState, command, actor.name);
    case 'not-reached':
      return recordFailedContact(runState, command, actor.name);
    case 'status':
      return recordStatusUpdate(command, actor.name);
    case 'handover':
      return handOver(runState, command);
    case 'exercise':
      return applyExerciseAct(runState, command.act, actor, command.now);
    default: {
      const step = runState.steps.get(command.step);
      if (step === undefined) return reject(`Step "${command.step}" not found in this run.`);
      if (runState.aborted !== null && step.plan.block.teardown !== true)
        return reject('The run was aborted. Only cleanup steps can still run.');
      return decideStepCommand(runState, step, command, actor);
    }
  }
}

function ifStepExists(runState: RunState, path: string | null, then: () => CommandDecision): CommandDecision {
  return path === null || runState.steps.has(path) ? then() : reject(`Step "${path}" not found in this run.`);
}

type StepCommand = Exclude<
  ResolvedCommand,
  {
    do:
      | 'abort'
      | 'pace'
      | 'note'
      | 'attach'
      | 'attest-time'
      | 'mark-dead'
      | 'exercise'
      | 'tell'
      | 'not-reached'
      | 'status'
      | 'handover';
  }
>;

function decideStepCommand(runState: RunState, step: StepState, command: StepCommand, actor: Actor): CommandDecision {
  const path = step.plan.path;
  const by = actor.name;
  switch (command.do) {
    case 'start':
      return start(runState, step, command.typed_id);
    case 'confirm':
      return refuseEnteredValue(runState, step, command.note ?? '') ?? confirm(runState, step, command, by);
    case 'attest':
      return step.waitingFor !== 'attestation'
        ? notAsked(step, 'a statement')
        : accept({ type: 'step.confirmed', data: { step: path, note: command.note, checklist: [], evidence: [], by } });
    case 'accept-host-key':
      return acceptHostKey(step, command.fingerprint, actor);
    case 'decide':
      return step.waitingFor === 'decision'
        ? chooseOption(runState, step, command.option, by)
        : notAsked(step, 'a decision');
    case 'walk':
      return walk(runState, step, command, by);
    case 'approve':
      return approve(runState, step, command.proof);
    case 'refuse':
      return refuse(step, command.proof, command.reason);
    case 'secret':
      return step.waitingFor !== 'secret'
        ? notAsked(step, 'a secret')
        : accept({
            type: 'step.secret',
            data: {
              step: path,
              name: command.name,
              source: command.source,
              length: command.length,
              fingerprint: command.fingerprint,
            },
          });
    case 'sent':
      return recordStepNotification(runState, step, command, by);
    case 'retry':
      return retry(runState, step, command.reason ?? defaultRetryReason(step), by);
    case 'done':
    case 'skip':
    case 'defer':
    case 'override':
      return markManual(runState, step, command, by);
    case 'goto':
      return goTo(runState, step, command.to, command.reason, by);
    case 'undo':
      return undo(step, command.reason, by);
    case 'stop-step':
      return step.effect === null
        ? reject(`Step ${path} is not running.`)
        : accept({ type: 'step.stopped', data: { step: path, by, reason: command.reason } });
    case 'block':
      return step.waitingFor === 'third-party' || isSettled(step)
        ? reject(`Step ${path} cannot be marked as blocked: it is ${describeState(step)}.`)
        : accept({ type: 'step.blocked', data: { step: path, by, reason: command.reason } });
    case 'unblock':
      return step.waitingFor === 'third-party'
        ? accept({ type: 'step.unblocked', data: { step: path, by } })
        : reject(`Step ${path} is not blocked.`);
  }
}

function start(runState: RunState, step: StepState, typed: string | undefined): CommandDecision {
  const { path, block } = step.plan;
  if (step.waitingFor === 'point-of-no-return') {
    if (typed !== path && typed !== block.id)
      return reject(`Step ${path} cannot be undone. To start it, type its ID.`, `Type ${block.id}.`);
    const agreement = step.waitingDetail === null ? {} : { agreed: digestOfOwnCommand(runState, step) };
    return accept({ type: 'step.released', data: { step: path, typed_id: true, ...agreement } });
  }
  if (step.waitingFor === 'confirm-first')
    return typed === undefined || typed === path || typed === block.id
      ? accept({ type: 'step.released', data: { step: path, typed_id: false } })
      : reject(`"${typed}" is not the ID of step ${path}.`, `Use ${block.id}.`);
  // A step that waits for a secret tries its sources again, for example after the credential file was unlocked.
  return step.waitingFor === 'start' || step.waitingFor === 'secret'
    ? accept({ type: 'step.released', data: { step: path, typed_id: false } })
    : reject(`Step ${path} cannot be started: it is ${describeState(step)}.`);
}

function acceptHostKey(step: StepState, fingerprint: string, { id, name }: Actor): CommandDecision {
  const { hostKey } = step;
  if (step.waitingFor !== 'host-key' || hostKey === undefined) return notAsked(step, 'a host key');
  if (hostKey.fingerprint !== fingerprint)
    return reject(
      `${hostKey.host} presented key ${hostKey.fingerprint}, not ${fingerprint}.`,
      'Verify which key is correct before you accept it.',
    );
  return accept({ type: 'host.accepted', data: { ...hostKey, by: name, unattended: id === 'unattended' } });
}

function refuseEnteredValue(runState: RunState, { plan }: StepState, note: string): CommandDecision | undefined {
  const { mode } = runState.created;
  if (plan.block.kind !== 'manual' || plan.block.as === undefined || mode === 'tabletop') return undefined;
  if (!/^[^\s-][^\p{Cc}]{0,999}$/u.test(note.trim()))
    return reject(`Step ${plan.path} requires a value on one line, which does not start with "-".`);
  const { params = {} } = runbookOf(runState.plan, plan.scope).front;
  const production = mode === 'rehearsal' ? findProductionValueIn(note, params) : undefined;
  return production === undefined
    ? undefined
    : reject(`The value contains the production value of ${production}.`, 'Enter a value from the sandbox.');
}

function confirm(
  runState: RunState,
  step: StepState,
  command: Extract<ResolvedCommand, { do: 'confirm' }>,
  by: string,
): CommandDecision {
  const { path, block } = step.plan;
  if (step.waitingFor === 'attestation')
    return acceptConfirmation({
      step: path,
      note: command.note ?? null,
      checklist: [],
      evidence: [...command.evidence],
      by,
    });
  if (step.waitingFor !== 'confirmation') return notAsked(step, 'a confirmation');
  const wanted = block.kind === 'manual' ? (block.checklist ?? []).length : 0;
  const checklist = command.checklist ?? [];
  if (wanted > 0 && (checklist.length !== wanted || checklist.includes(false)))
    return reject(
      `Step ${path} requires all checklist items to be ticked (${wanted} in total).`,
      'Tick the completed items, or defer the step.',
    );
  if (block.kind === 'manual' && block.evidence === 'note' && (command.note ?? '').trim() === '')
    return reject(`Step ${path} requires a note as evidence.`);
  if (
    block.kind === 'manual' &&
    (block.evidence === 'file' || block.evidence === 'photo') &&
    command.evidence.length === 0
  )
    return reject(`Step ${path} requires a ${block.evidence} as evidence.`);
  return acceptConfirmation({
    step: path,
    note: command.note ?? null,
    checklist: [...checklist],
    evidence: [...command.evidence],
    by,
    ...(findTargetCheck(runState, step) !== undefined && isCutover(step) && { verify: true }),
  });
}

/** A journal entry is limited to 16 KiB, including its envelope. */
const CONFIRMATION_BYTES = 12 * 1024;

/** A few hundred attachments exceed the entry size limit. In that case, each file is attached in a separate entry. */
function acceptConfirmation(data: RunEventOf<'step.confirmed'>['data']): CommandDecision {
  if (Buffer.byteLength(JSON.stringify(data)) <= CONFIRMATION_BYTES) return accept({ type: 'step.confirmed', data });
  const { step, evidence, by } = data;
  return accept(
    ...evidence.map(({ name, ...blob }): RunEventBody => ({ type: 'run.attached', data: { step, name, blob, by } })),
    { type: 'step.confirmed', data: { ...data, evidence: [] } },
  );
}

function chooseOption(runState: RunState, step: StepState, option: string, by: string): CommandDecision {
  const { path, block } = step.plan;
  if (block.kind !== 'decide') return notAsked(step, 'a decision');
  const chosen = Object.hasOwn(block.options, option) ? block.options[option] : undefined;
  if (chosen === undefined)
    return reject(
      `"${option}" is not a valid option for ${path}.`,
      `Valid options: ${Object.keys(block.options).join(', ')}.`,
    );
  const target = chosen.goto === undefined ? null : siblingPath(step.plan, chosen.goto);
  const problem = target === null ? null : jumpProblem(runState, step, target);
  return problem === null
    ? accept({ type: 'step.decided', data: { step: path, option, as: block.as, goto: target, by } })
    : reject(problem);
}

function walk(
  runState: RunState,
  step: StepState,
  { answer, option = '', note = '', is_action_item = false }: Extract<ResolvedCommand, { do: 'walk' }>,
  by: string,
): CommandDecision {
  const { path, block } = step.plan;
  if (step.waitingFor !== 'walk') return notAsked(step, 'an answer');
  const text = note.trim() || null;
  if (is_action_item && text === null) return reject('An action item requires a note.', 'Write what has to be done.');
  const data = { step: path, answer, note: text, is_action_item, by, owner: block.role ?? null };
  const decided = block.kind === 'decide' ? chooseOption(runState, step, option, by) : accept();
  return decided.ok ? accept(...decided.events, { type: 'step.walked', data }) : decided;
}

function approve(runState: RunState, step: StepState, proof: ApprovalProof): CommandDecision {
  const wanted = approvalRequirement(step);
  const { path } = step.plan;
  if (wanted === null || step.waitingFor !== 'approval') return notAsked(step, 'an approval');
  const role = wanted.by.find((name) => proof.roles.includes(name));
  if (role === undefined)
    return reject(`${proof.name} is not authorised to approve ${path}. Required role: ${wanted.by.join(' or ')}.`);
  if (wanted.not_self && proof.id === runState.operator?.id)
    return reject(
      `${proof.name} is the operator of this run and cannot also approve ${path}.`,
      'Ask another person to approve.',
    );
  if (approvers(step).includes(proof.id))
    return reject(`${proof.name} has already approved ${path}. Approval from another person is required.`);
  if (proof.unattended && wanted.not_self && runState.mode === 'live')
    return reject(
      `In a live run, step ${path} must be approved in person by a second person. Approvals from an answers file are not accepted.`,
    );
  const { id, name, unattended, isLate, statement, signature } = proof;
  return accept({
    type: 'step.approved',
    data: {
      step: path,
      by: id,
      name,
      role,
      unattended,
      ...(isLate ? { enrolled_late: true } : {}),
      statement,
      signature,
    },
  });
}

function refuse(step: StepState, proof: ApprovalProof, reason: string): CommandDecision {
  const wanted = approvalRequirement(step);
  if (wanted === null || step.waitingFor !== 'approval') return notAsked(step, 'an approval');
  const role = wanted.by.find((name) => proof.roles.includes(name));
  if (role === undefined)
    return reject(
      `${proof.name} is not authorised to refuse ${step.plan.path}. Required role: ${wanted.by.join(' or ')}.`,
    );
  return accept({ type: 'step.refused', data: { step: step.plan.path, by: proof.id, name: proof.name, role, reason } });
}

function handOver(
  runState: RunState,
  { from, to, statement, note }: Extract<ResolvedCommand, { do: 'handover' }>,
): CommandDecision {
  const refusal = handoverRefusal(runState, from, to);
  return refusal === null
    ? accept({ type: 'run.handed-over', data: { from, to, statement, note } })
    : reject(refusal.reason, refusal.hint);
}

/** Returns true if the step failed, has an unknown outcome, was deferred or is offered again at the end. */
function needsOperatorDecision({ state, abandonedByGoto, waitingFor }: StepState): boolean {
  return (
    !abandonedByGoto &&
    (state === 'failed' ||
      state === 'unknown' ||
      state === 'deferred' ||
      (state === 'waiting' && waitingFor === 'answer'))
  );
}

/** If Blackstart found that a retry is safe, its findings become the reason. Otherwise the reason is empty. */
function defaultRetryReason({ state, looked }: StepState): string {
  return state === 'unknown' && looked?.is_safe_to_retry === true ? `Automatic check: ${looked.words}` : '';
}

function retry(runState: RunState, step: StepState, reason: string, by: string): CommandDecision {
  const { path } = step.plan;
  if (!needsOperatorDecision(step)) return reject(`Step ${path} cannot be retried: it is ${describeState(step)}.`);
  if (step.survivors.length > 0)
    return reject(
      `Step ${path} cannot be retried: processes from the previous attempt are still running (PID ${step.survivors.map(({ pid }) => pid).join(', ')}).`,
      'Stop them, or wait for them to exit.',
    );
  if (runState.teardown && step.plan.block.teardown !== true)
    return reject('This step can no longer run because cleanup has started.');
  if (step.isTargetChanged) return repeatRebuild(runState, step, by);
  return accept({ type: 'step.retried', data: { step: path, by, reason } });
}

function markManual(
  runState: RunState,
  step: StepState,
  command: Extract<StepCommand, { do: 'done' | 'skip' | 'defer' | 'override' }>,
  by: string,
): CommandDecision {
  const { path, block } = step.plan;
  const { do: how, reason } = command;
  if (reason.trim() === '') return reject(`A reason is required for step ${path}. It is recorded in the audit log.`);
  if (!needsOperatorDecision(step) && step.state !== 'waiting')
    return reject(`Step ${path} cannot be marked manually: it is ${describeState(step)}.`);
  if (block.kind === 'approve' && how !== 'defer')
    return reject(
      `Step ${path} is an approval and cannot be skipped or marked as done.`,
      'Get the approval, refuse or defer it, continue at another step, or abort the run.',
    );
  if ((how === 'done' || how === 'override') && !canBeDoneManually(block.kind))
    return reject(`Step ${path} is a decision that later steps depend on.`, 'Select an option, or skip the step.');
  if (command.do === 'done' && command.pasted !== undefined && !takesPastedOutput(block.kind, rowsOf(block)))
    return reject(
      `Step ${path} does not run a single command, so there is no output to paste.`,
      'Mark it as done without pasting output.',
    );
  const wanted = approvalRequirement(step);
  if (how === 'done' && wanted !== null && approvers(step).length < wanted.quorum)
    return reject(`Step ${path} requires approval before it can be marked as done.`);
  if (how === 'defer' && (step.state === 'deferred' || step.reoffered))
    return reject(`Step ${path} has already been deferred once. Complete, skip or override it.`);
  const data = { step: path, by, reason };
  switch (command.do) {
    case 'done':
      return doneManually(runState, step, data, command.pasted);
    case 'skip':
      return accept({ type: 'step.skipped', data: { ...data, rule: 'person' } });
    case 'defer':
      return accept({ type: 'step.deferred', data });
    case 'override':
      return accept({ type: 'step.overridden', data });
  }
}

function doneManually(
  runState: RunState,
  step: StepState,
  data: { step: string; by: string; reason: string },
  pasted: PastedOutput | undefined,
): CommandDecision {
  const { block, path } = step.plan;
  if (pasted === undefined && step.state === 'unknown' && step.looked?.holds === true)
    return accept({ type: 'step.done', data: { ...data, by_itself: true } });
  if (pasted === undefined)
    return accept({
      type: 'step.done',
      data: { ...data, ...(block.verify !== undefined && mayVerify(runState, step) ? { verify: true } : {}) },
    });
  if (!mayVerify(runState, step))
    return reject(
      `Step ${path} does not run in this ${runState.mode}, so its output cannot be checked.`,
      'Mark it as done without pasting output.',
    );
  return accept({ type: 'step.done', data: { ...data, verify: true, pasted } });
}

/**
 * Returns true if the assertions may run after the step was done manually. They do not if the step is not allowed to
 * run anything.
 */
function mayVerify(runState: RunState, step: StepState): boolean {
  const { block, path } = step.plan;
  if (
    modeRule(runState, step).do !== 'run' ||
    exerciseRefusal(runState, step) !== null ||
    isTeardownStep(runState, step) !== runState.teardown
  )
    return false;
  return block.kind !== 'call' || runState.order.filter(({ plan }) => plan.parent === path).every(isStepOver);
}

function goTo(runState: RunState, step: StepState, to: string, reason: string, by: string): CommandDecision {
  const { path } = step.plan;
  if (step.abandonedByGoto || (step.state !== 'failed' && step.state !== 'unknown'))
    return reject(
      `Continuing at another step is only possible after a failure, but ${path} is ${describeState(step)}.`,
    );
  if (stageRequestOf(step.plan.block) !== undefined && !areNeedsMet(runState, step))
    return reject(`The steps before ${path} have not finished.`, 'Retry, defer or skip the step, or abort the run.');
  const target = runState.steps.has(to) ? to : siblingPath(step.plan, to);
  const problem = jumpProblem(runState, step, target);
  return problem === null
    ? accept({ type: 'step.goto', data: { step: path, to: target, by, reason } })
    : reject(problem);
}

/** Returns the reason why the run cannot jump to `target`, or null if it can. */
function jumpProblem(runState: RunState, from: StepState, target: string): string | null {
  const to = runState.steps.get(target);
  if (to === undefined) return `Step "${target}" not found in this run.`;
  if (to.plan.index <= from.plan.index)
    return `Step ${target} comes before ${from.plan.path}. A run can only move forward.`;
  if (to.plan.scope !== from.plan.scope) return `Steps ${target} and ${from.plan.path} belong to different runbooks.`;
  return to.state === 'pending' || to.state === 'waiting' || to.state === 'deferred'
    ? null
    : `The run cannot continue at step ${target}: it is ${describeState(to)}.`;
}

function undo(step: StepState, reason: string, by: string): CommandDecision {
  const { path, block } = step.plan;
  if (block.undo === undefined) return reject(`Step ${path} has no undo command.`);
  if (step.abandonedByGoto || (step.state !== 'succeeded' && step.state !== 'failed' && step.state !== 'unknown'))
    return reject(`Step ${path} cannot be undone: it is ${describeState(step)}.`);
  if (step.survivors.length > 0)
    return reject(
      `Step ${path} cannot be undone yet: its processes are still running.`,
      'Stop them, or wait for them to exit.',
    );
  return accept({ type: 'step.undone', data: { step: path, by, reason } });
}
