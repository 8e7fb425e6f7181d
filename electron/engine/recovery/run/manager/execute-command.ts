/**
 * Prepares user commands for the run rules: stores files as blobs, authenticates approvers and moves secrets to the
 * secret store.
 */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { formatSizeLimit, SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { RunCommand } from '../../../../contract/run.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import { type StepState, approvalRequirement } from '../state/state.ts';
import { type People, mayApprove, signApproval, someoneEnrolledBefore } from '../../../audit-log/people/people.ts';
import { attestationOf } from '../state/plan.ts';
import { attestationRefusal } from '../../../audit-log/people/attestation-refusal.ts';
import type { LiveRun } from './live-run.ts';
import { createSignedHandover } from './handover.ts';
import { storeGivenSecret, obtainFromShares } from '../steps/obtain-secrets.ts';
import { TYPED_BY_PERSON } from '../../../base/secrets/secret.ts';
import { handleSurvivors, findStepSurvivors } from './resume.ts';
import { resolveAct } from '../../tabletop/resolve-act.ts';
import { type Actor, decideCommand } from '../rules/decide-command.ts';
import type { ApprovalProof, ResolvedCommand, AdHocVerb } from '../rules/resolved-command.ts';
import { findTypedSecrets } from './run-view.ts';
import { toSentence, truncate, iso } from '../../../../contract/wording.ts';
import { firstIncidentStart } from '../../../../contract/start-correction.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import type { CommandDecision } from '../state/command-decision.ts';
import { decideChange, decideEnteredValue } from './change-in-run.ts';
import { readAudienceContacts } from '../../comms/contact-cards.ts';
import { findNamedAudiences } from '../../comms/named-audiences.ts';
import { findFrozenRunbook } from '../rules/template-variables.ts';
import { maskTypedFields } from '../../../base/secrets/typed-secrets.ts';

export interface CommandOptions {
  /** Defaults to the run's operator. */
  actor?: Actor;
  /** True if the command comes from an answers file. Approvals and notifications are then recorded as unattended. */
  unattended?: boolean;
  /** The source of a supplied secret. Defaults to user input. */
  source?: string;
}

type RuledCommand = Exclude<RunCommand, { do: 'input' | 'survivors' | AdHocVerb }>;

/** @throws EngineError `refused`, with the reason, if the run state does not allow the command. */
export async function executeCommand(
  live: LiveRun,
  people: People,
  command: RunCommand,
  options: CommandOptions = {},
): Promise<void> {
  const actor = options.actor ?? actorOf(live, command);
  if (command.do === 'input') return sendInput(live, command.step, command.text, actor);
  if (command.do === 'survivors') return handleSurvivors(live, stepFor(live, command.step), command.then);
  if (command.do === 'command') return live.commands.start(command, actor);
  if (command.do === 'stop-command') return live.commands.stop();
  if (command.do === 'keep-output') return live.commands.keep(command.number, actor);
  if (command.do === 'attest' || command.do === 'confirm') requireAllowedAttester(live, people, command.step, actor);
  if (command.do === 'retry' || command.do === 'undo') await lookForSurvivors(live, command.step);
  // These two carry bytes that must be zeroed, so they are not copied.
  const isKey = command.do === 'secret' || command.do === 'quorum';
  const masked = isKey ? command : maskTypedFields(command, (text) => live.redactor().text(text));
  const decision = await decide(live, people, masked, actor, options);
  if (!decision.ok)
    throw new EngineError('refused', decision.reason, {
      hint: decision.hint ?? 'Check the current state of the run, then try again.',
    });
  if (command.do === 'retry' && command.ask_again === true) forgetTyped(live, stepFor(live, command.step));
  live.append(decision.events, actor.id === 'engine' || actor.id === 'unattended' ? actor.id : `person/${actor.id}`);
}

async function decide(
  live: LiveRun,
  people: People,
  command: RuledCommand,
  actor: Actor,
  options: CommandOptions,
): Promise<CommandDecision> {
  if (command.do === 'change') return decideChange(live, command, actor);
  if (command.do === 'enter') return decideEnteredValue(live, command, actor);
  const resolved = await resolveCommand(live, people, command, options);
  return decideCommand(live.runState, resolved, actor);
}

/** Rechecks processes orphaned by a crash. If they have exited, they no longer block the step. */
async function lookForSurvivors(live: LiveRun, path: string): Promise<void> {
  const step = stepFor(live, path);
  if (step.survivors.length > 0 && findStepSurvivors(live, step).length === 0)
    await handleSurvivors(live, step, 'look');
}

function forgetTyped(live: LiveRun, step: StepState): void {
  for (const name of findTypedSecrets(live, step)) live.secrets.forget(name);
  live.secretsChanged();
}

/** Returns the run's operator. Facilitator actions are attributed to the facilitator named in the plan, if any. */
function actorOf({ runState: { operator, exercise } }: LiveRun, command: RunCommand): Actor {
  const id = operator?.id ?? 'engine';
  const leads = exercise !== null && (command.do === 'exercise' || command.do === 'inject');
  return {
    id,
    name: leads
      ? (exercise.plan?.facilitator ?? operator?.name ?? 'the facilitator')
      : (operator?.name ?? 'the operator'),
  };
}

/** Only the people named by the step's check may give its attestation. */
function requireAllowedAttester(live: LiveRun, people: People, path: string, actor: Actor): void {
  const step = stepFor(live, path);
  const wanted = step.waitingFor === 'attestation' ? attestationOf(live.runState.plan, step.plan)?.by : undefined;
  const isOperator = actor.id === live.runState.operator?.id;
  const who = actor.id === 'unattended' || actor.id === 'engine' ? actor.name : actor.id;
  const refusal = attestationRefusal(wanted, who, people.all(), isOperator ? ['operator', actor.name] : []);
  if (refusal !== null)
    throw new EngineError('refused', `Step ${path}: ${toSentence(refusal)}`, {
      hint: 'One of these people must confirm it. Alternatively, override the step with a reason.',
    });
}

function sendInput(live: LiveRun, step: string, text: string, actor: Actor): void {
  live.commands.requireOwnTerminal(step, actor);
  if (!live.type(step, text))
    throw new EngineError(
      'refused',
      `${live.runState.steps.has(step) ? `Step ${step}` : 'This terminal'} is not accepting input.`,
      {
        hint: 'Check its current state.',
      },
    );
}

function stepFor(live: LiveRun, path: string): StepState {
  const step = live.runState.steps.get(path);
  if (step === undefined)
    throw new EngineError('not-found', `Step "${path}" not found in this run.`, {
      hint: 'To list the steps, run: blackstart status RUN --steps',
    });
  return step;
}

async function resolveCommand(
  live: LiveRun,
  people: People,
  command: Exclude<RuledCommand, { do: 'change' | 'enter' }>,
  { unattended = false, source = TYPED_BY_PERSON }: CommandOptions,
): Promise<ResolvedCommand> {
  switch (command.do) {
    case 'approve':
      return {
        do: 'approve',
        step: command.step,
        proof: await authenticateApprover(live, people, command, unattended),
      };
    case 'refuse':
      return {
        do: 'refuse',
        step: command.step,
        proof: await authenticateApprover(live, people, command, unattended),
        reason: command.reason,
      };
    case 'secret':
      return giveSecret(live, command.step, command.value, source);
    case 'quorum':
      return giveQuorum(live, command);
    case 'confirm':
      return {
        ...command,
        evidence: (command.evidence ?? []).map((path) => ({ name: basename(path), ...storeFile(live, path) })),
      };
    case 'attach':
      return { do: 'attach', step: command.step, name: basename(command.path), blob: storeFile(live, command.path) };
    case 'sent':
      return { ...command, text: storeText(live, command.text), unattended };
    case 'tell':
      return {
        ...command,
        reached: truncate(command.reached, 2000),
        text: storeText(live, command.text),
        unattended,
      };
    case 'not-reached':
      return { ...command, whom: truncate(command.whom, 2000) };
    case 'handover':
      return createSignedHandover(live, people, command);
    case 'done':
      return {
        ...command,
        reason: truncate(command.reason, 2000),
        pasted:
          command.pasted === undefined
            ? undefined
            : { output: storeText(live, command.pasted.output), exit_code: command.pasted.exit_code },
      };
    case 'attest-time':
      return { ...command, offset_ms: Math.round(live.clock.now() - Date.parse(command.time)) };
    case 'inject':
      return { do: 'exercise', act: { act: 'fire', inject: command.inject }, now: live.now() };
    case 'exercise':
      return { do: 'exercise', act: resolveAct(command.act, live.exerciseSources), now: live.now() };
    case 'status':
      return resolveStatus(live, command);
    case 'note':
      return { ...command, text: truncate(command.text, 2000) };
    default:
      return 'reason' in command && command.reason !== undefined
        ? { ...command, reason: truncate(command.reason, 2000) }
        : command;
  }
}

/** A status update also counts as a notification for each audience that includes one of its recipients. */
function resolveStatus(live: LiveRun, command: Extract<RunCommand, { do: 'status' }>): ResolvedCommand {
  const { runbook, folder } = findFrozenRunbook(live.runState, '');
  const whom = truncate(command.whom, 2000).slice(0, 300);
  const audiences = runbook.audiences.map((audience) => ({
    id: audience.id,
    title: audience.title ?? audience.id,
    people: readAudienceContacts(runbook, folder, audience, live.clock.now()).people.map(({ name }) => name),
  }));
  const named = findNamedAudiences(whom, audiences);
  const notifies = live
    .view()
    .audiences.filter(({ id }) => named.includes(id))
    .map(({ id }) => ({ audience: id, text: storeText(live, command.text) }));
  return { ...command, whom, text: truncate(command.text, 2000), notifies };
}

/** Unlocks the approver's key with their passphrase and signs the approval statement. */
async function authenticateApprover(
  live: LiveRun,
  people: People,
  command: Extract<RunCommand, { do: 'approve' | 'refuse' }>,
  unattended: boolean,
): Promise<ApprovalProof> {
  const enrolled = people.all();
  const id = people.idOf(command.person);
  const signer = await people.unlock(id, command.passphrase);
  const person = people.require(id);
  const outage_at = firstIncidentStart(live.runState.created.outage_at, live.runState.outageCorrections);
  const isLate = live.runState.mode === 'live' && !mayApprove(enrolled, id, outage_at);
  if (isLate && someoneEnrolledBefore(enrolled, outage_at)) {
    throw new EngineError('refused', `${person.name} was registered after the incident start and cannot approve yet.`, {
      hint: `A person who was registered earlier must confirm their identity, under Settings or with: blackstart people endorse ${id} --by THEIR-ID`,
    });
  }
  const step = stepFor(live, command.step);
  const role = (approvalRequirement(step)?.by ?? []).find((name) => person.roles.includes(name)) ?? '-';
  const seen = live.view().steps[step.plan.index];
  const shown = seen?.rows?.flatMap(({ commands }) => commands) ?? seen?.commands ?? [];
  const statement = live.journal.blobs.put(Buffer.from(JSON.stringify(shown)));
  const at = iso(live.clock.now());
  const approval = {
    run: live.id,
    step: command.step,
    person: id,
    role,
    shown: shown.length === 0 ? '-' : statement.sha256,
    at,
  };
  const note = command.do === 'approve' ? signApproval(approval, signer) : null;
  const signature: BlobReference | null = note === null ? null : live.journal.blobs.put(Buffer.from(note));
  return { id, name: person.name, roles: person.roles, unattended, isLate, statement, signature };
}

/** Stores the secret before the event is journaled. The event contains only its length and source. */
function giveSecret(live: LiveRun, path: string, value: string | Uint8Array, source: string): ResolvedCommand {
  const { step, name } = askedSecret(live, path);
  const bytes = typeof value === 'string' ? Buffer.from(value, 'utf8') : value;
  const handle = storeGivenSecret(live, step, name, bytes, source);
  return { do: 'secret', step: path, name, source, length: handle.length, fingerprint: null };
}

function askedSecret(live: LiveRun, path: string): { step: StepState; name: string } {
  const step = stepFor(live, path);
  if (step.waitingFor !== 'secret')
    throw new EngineError('refused', `Step ${path} is not waiting for a secret.`, {
      hint: 'Select the step that requires the secret.',
    });
  return { step, name: step.waitingDetail ?? (step.plan.block.kind === 'secret' ? step.plan.block.secret : '') };
}

async function giveQuorum(
  live: LiveRun,
  { step: path, shares, typed, passphrase }: Extract<RunCommand, { do: 'quorum' }>,
): Promise<ResolvedCommand> {
  const { step, name } = askedSecret(live, path);
  const { bytes, source } = await obtainFromShares(live, step, name, { files: shares, typed, passphrase });
  try {
    return giveSecret(live, path, bytes, source);
  } finally {
    bytes.fill(0);
  }
}

function storeFile(live: LiveRun, path: string): BlobReference {
  const state = statSync(path, { throwIfNoEntry: false });
  if (state === undefined || !state.isFile())
    throw new EngineError('not-found', `${path} cannot be attached: it is not a regular file.`, {
      hint: 'Select a regular file.',
    });
  if (state.size > SIZE_LIMITS.attachment)
    throw new EngineError(
      'refused',
      `${path} cannot be attached: it is larger than ${formatSizeLimit(SIZE_LIMITS.attachment)}. Store it elsewhere and add its SHA-256 as a note.`,
    );
  return live.journal.blobs.put(readNamedFile(path, SIZE_LIMITS.attachment));
}

function storeText(live: LiveRun, text: string): BlobReference {
  return live.journal.blobs.put(Buffer.from(text));
}
