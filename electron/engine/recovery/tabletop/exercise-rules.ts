/**
 * Pure rules that turn a facilitator action into events or a rejection message, like `decideCommand`. The current time
 * is passed in, so that every event can record its time on the exercise clock.
 */
import { scoreInject } from '../run/state/tabletop/score.ts';
import type { RunEventBody } from '../../../contract/run/events.ts';
import { approvalRequirement, approvers, type RunState } from '../run/state/state.ts';
import type { ClockReading } from '../../../contract/run/clock-reading.ts';
import { expectationsOf } from '../../../contract/runbook.ts';
import { SCHEDULER_ACTOR } from '../run/state/tabletop/reduce-exercise.ts';
import {
  type Assignment,
  type FacilitatorAction,
  type ExerciseInject,
  formatElapsed,
  MAX_PLAN_BYTES,
  type ExercisePlan,
} from '../../../contract/tabletop/plan.ts';
import { type ExerciseState, findInject, pendingTimedInjects, exerciseClockAt } from '../run/state/tabletop/state.ts';
import { defaultExercisePlan } from '../run/state/tabletop/view-exercise.ts';
import { createInjectEvents, InjectEffects, presenceEvent } from './inject-effects.ts';
import { type CommandDecision, reject, accept } from '../run/state/command-decision.ts';
import { toSentence } from '../../../contract/wording.ts';
import { parsePersonName, personIdAmong } from '../../audit-log/people/person-name.ts';

/** An action whose references to a library inject or an earlier exercise have been resolved. */
export type ResolvedAct =
  | Exclude<FacilitatorAction, { act: 'reuse' | 'stock' }>
  | { act: 'take-over'; from: ExerciseState; run: string };

/** The actor as recorded in events. */
export interface Actor {
  name: string;
}

interface ActContext {
  runState: RunState;
  exercise: ExerciseState;
  h_ms: number;
  by: string;
}

/** Actions that are allowed before the exercise starts. */
const BEFORE_THE_START: ReadonlySet<ResolvedAct['act']> = new Set([
  'plan',
  'person',
  'take-over',
  'add',
  'edit',
  'move',
  'withdraw',
  'start',
  'fire',
  'note',
  'correct',
  'approve',
  'end',
  'stop',
]);

export function applyExerciseAct(
  runState: RunState,
  act: ResolvedAct,
  actor: Actor,
  now: ClockReading,
): CommandDecision {
  const { exercise } = runState;
  if (exercise === null) return reject('Injects and the exercise clock are only available in a tabletop exercise.');
  if (exercise.ended !== null)
    return reject(`The exercise ended at ${formatElapsed(exercise.ended.h_ms)} and cannot be changed.`);
  if (runState.aborted !== null) return reject('The exercise is being aborted.');
  if (exercise.started === null && !BEFORE_THE_START.has(act.act))
    return reject('The exercise has not started.', 'Start the exercise first.');
  return rule({ runState, exercise, h_ms: exerciseClockAt(exercise, now), by: actor.name }, act);
}

function rule(context: ActContext, act: ResolvedAct): CommandDecision {
  const { exercise, h_ms, by } = context;
  switch (act.act) {
    case 'plan':
      return plan(context, act.plan);
    case 'take-over':
      return takeOver(context, act.from, act.run);
    case 'person':
      return person(context, act);
    case 'start':
    case 'hold':
    case 'go':
    case 'speed':
    case 'jump':
      return clock(context, act);
    case 'fire':
      return fire(context, act.inject);
    case 'add':
      return add(context, act.inject);
    case 'edit':
      return edit(context, act.inject);
    case 'move':
      return move(context, act.inject, act.to_ms, act.reason ?? null);
    case 'withdraw':
      return withdraw(context, act.inject, act.reason);
    case 'score':
      return score(context, act);
    case 'note':
      return note(context, act);
    case 'correct':
      return correct(context, act);
    case 'debrief':
      return exercise.inDebrief === act.open
        ? reject(act.open ? 'The debrief has already started.' : 'The debrief has not started.')
        : accept({ type: 'exercise.debrief', data: { h_ms, by, open: act.open } });
    case 'rate':
      if (!objectivesOf(context).some(({ id }) => id === act.objective))
        return reject(`Objective "${act.objective}" not found in the plan.`);
      return accept({
        type: 'exercise.rated',
        data: { h_ms, by, objective: act.objective, rating: act.rating, reason: act.reason ?? null },
      });
    case 'approve':
      return approve(context, act);
    case 'end':
      return accept(...unmetEvents(context, act.assign), {
        type: 'exercise.ended',
        data: {
          h_ms,
          by,
          why: 'over',
          reason: (act.reason ?? '').trim() === '' ? 'Ended by the facilitator' : (act.reason ?? ''),
        },
      });
    case 'stop':
      return stop(context, act.reason);
  }
}

function objectivesOf({ exercise, runState }: ActContext): ExercisePlan['objectives'] {
  return (exercise.plan ?? defaultExercisePlan(runState.plan.snapshot.root.runbook)).objectives;
}

/** A rating can change until the exercise ends, so a gap only becomes an action item then. */
function unmetEvents(context: ActContext, assign: Assignment = {}): RunEventBody[] {
  const { exercise, h_ms, by } = context;
  const objectives = objectivesOf(context).flatMap(({ id, text }) => {
    const { rating, reason = null } = exercise.ratings.get(id) ?? {};
    if (rating === 'U') return { objective: id, text, reason };
    return rating === 'M' ? { objective: id, text, reason, gap: 'partly' as const } : [];
  });
  const played = exercise.injects.filter(({ fired, withdrawn }) => fired !== null && withdrawn === null);
  const actions = played.flatMap((one) =>
    scoreInject(one).flatMap(({ expectation: { action: text }, given }) =>
      given?.verdict === 'missed' ? { objective: one.inject.id, text, reason: given.note, gap: 'action' as const } : [],
    ),
  );
  return [...objectives, ...actions].map((gap) => ({ type: 'exercise.unmet', data: { h_ms, by, ...gap, ...assign } }));
}

/** Stops the exercise immediately for a real emergency. The audit log shows that it did not end normally. */
function stop(context: ActContext, given: string | undefined): CommandDecision {
  const { h_ms, by } = context;
  const reason = (given ?? '').trim() === '' ? 'Real emergency' : (given ?? '');
  return accept(
    ...unmetEvents(context),
    { type: 'exercise.ended', data: { h_ms, by, why: 'real-emergency', reason } },
    { type: 'run.aborted', data: { reason: `The exercise was stopped: ${reason}` } },
  );
}

function plan({ h_ms, by }: ActContext, head: ExercisePlan): CommandDecision {
  if (Buffer.byteLength(JSON.stringify(head)) > MAX_PLAN_BYTES)
    return reject(
      'The plan is too long.',
      `Shorten the scope, objectives and rules to ${MAX_PLAN_BYTES / 1024} KiB in total.`,
    );
  const ids = head.objectives.map(({ id }) => id);
  const twice = ids.find((id, index) => ids.indexOf(id) !== index);
  if (twice !== undefined) return reject(`Duplicate objective ID "${twice}".`);
  return accept({ type: 'exercise.planned', data: { h_ms, by, plan: head } });
}

/**
 * Copies the plan, participants and injects of an earlier exercise. Attendance is reset, because it may differ this
 * time.
 */
function takeOver(context: ActContext, from: ExerciseState, run: string): CommandDecision {
  const { exercise, h_ms, by } = context;
  if (exercise.started !== null) return reject('An earlier plan can only be reused before the exercise starts.');
  if (from.plan === null) return reject(`Exercise ${run} has no plan to reuse.`);
  const people = [...from.people.values()].map((one) =>
    presenceEvent(one, { h_ms, by, presence: 'here', reason: null }),
  );
  const known = new Set(exercise.injects.map(({ inject }) => inject.id));
  const added = from.injects
    .filter(({ inject }) => !known.has(inject.id) && isOwn(inject))
    .map(({ inject }): RunEventBody => ({ type: 'inject.added', data: { h_ms, by, inject } }));
  const edited = from.injects
    .filter(
      (one) => one.edited === true && known.has(one.inject.id) && refuseInject(context.runState, one.inject) === null,
    )
    .map(({ inject }): RunEventBody => ({ type: 'inject.edited', data: { h_ms, by, inject } }));
  const moved = from.injects
    .filter((one) => one.moved !== null && (known.has(one.inject.id) || isOwn(one.inject)))
    .map(({ inject, due_ms, moved: was }): RunEventBody => ({
      type: 'inject.moved',
      data: { h_ms, by, inject: inject.id, due_ms, reason: was?.reason ?? null },
    }));
  return accept(
    { type: 'exercise.planned', data: { h_ms, by, plan: { ...from.plan, reused_from: run } } },
    ...people,
    ...added,
    ...edited,
    ...moved,
  );
}

/** Returns true if the inject was added to the exercise rather than defined in the runbook. */
function isOwn(inject: ExerciseInject): boolean {
  return inject.stock !== undefined || inject.id.startsWith(OWN_INJECT_PREFIX);
}

/** The ID prefix for injects written by a facilitator. */
const OWN_INJECT_PREFIX = 'own-';

function person({ h_ms, by, exercise }: ActContext, act: Extract<ResolvedAct, { act: 'person' }>): CommandDecision {
  const name = parsePersonName(act.name);
  const id = personIdAmong(name, exercise.people);
  const known = exercise.people.get(id);
  if (known === undefined && exercise.people.size >= 100)
    return reject('The exercise has reached the limit of 100 participants.');
  return accept(presenceEvent({ ...act, name, id }, { h_ms, by, presence: act.presence, reason: act.reason ?? null }));
}

function clock(
  context: ActContext,
  act: Extract<ResolvedAct, { act: 'start' | 'hold' | 'go' | 'speed' | 'jump' }>,
): CommandDecision {
  const { exercise, h_ms, by } = context;
  const { speed } = exercise.clock;
  const set = (why: 'start' | 'hold' | 'go' | 'speed', to: number): CommandDecision =>
    accept({ type: 'exercise.clock', data: { h_ms, by, speed: to, why } });
  switch (act.act) {
    case 'start':
      return exercise.started === null
        ? set('start', act.held === true ? 0 : 1000)
        : reject('The exercise has already started.');
    case 'hold':
      return speed === 0 ? reject('The clock is already paused.') : set('hold', 0);
    case 'go':
      return speed === 0 ? set('go', lastSpeed(exercise)) : reject('The clock is already running.');
    case 'speed':
      return set('speed', act.speed);
    case 'jump':
      if (act.to_ms <= h_ms)
        return reject(
          `The exercise clock shows ${formatElapsed(h_ms)} and can only move forward.`,
          'Choose a later time.',
        );
      return accept(...createJumpEvents(context.runState, exercise, act.to_ms, by));
  }
}

const unknownInject = (id: string): CommandDecision => reject(`Inject "${id}" not found in this exercise.`);

/** Returns the speed before the pause, at which the clock resumes. */
function lastSpeed({ changes }: ExerciseState): number {
  return changes.findLast(({ speed }) => speed > 0)?.speed ?? 1000;
}

/** Advances the clock to `to` and fires each timed inject along the way at its scheduled time. */
export function createJumpEvents(runState: RunState, exercise: ExerciseState, to: number, by: string): RunEventBody[] {
  const { speed } = exercise.clock;
  const jump = (h_ms: number): RunEventBody => ({ type: 'exercise.clock', data: { h_ms, by, speed, why: 'jump' } });
  const due = pendingTimedInjects(exercise).filter(({ due_ms }) => due_ms <= to);
  const effects = new InjectEffects(runState, exercise);
  return [...due.flatMap((one) => [jump(one.due_ms), ...effects.of(one, one.due_ms, SCHEDULER_ACTOR)]), jump(to)];
}

function fire({ runState, exercise, h_ms, by }: ActContext, id: string): CommandDecision {
  const one = findInject(exercise, id);
  if (one === undefined) return unknownInject(id);
  if (one.fired !== null) return reject(`Inject "${id}" was already announced at ${formatElapsed(one.fired.h_ms)}.`);
  if (one.withdrawn !== null)
    return reject(
      `Inject "${id}" was withdrawn: ${toSentence(one.withdrawn.reason)}`,
      'To use it again, reschedule it.',
    );
  if (exercise.inDebrief)
    return reject('Injects cannot be announced during the debrief.', 'Return to the injects first.');
  return accept(...createInjectEvents(runState, exercise, one, h_ms, by));
}

function add({ exercise, h_ms, by, runState }: ActContext, inject: ExerciseInject): CommandDecision {
  if (findInject(exercise, inject.id) !== undefined)
    return reject(`Inject "${inject.id}" already exists in this exercise.`);
  return refuseInject(runState, inject) ?? accept({ type: 'inject.added', data: { h_ms, by, inject } });
}

function edit({ exercise, h_ms, by, runState }: ActContext, inject: ExerciseInject): CommandDecision {
  const one = findInject(exercise, inject.id);
  if (one === undefined) return unknownInject(inject.id);
  if (one.fired !== null)
    return reject(
      `Inject "${inject.id}" was already announced at ${formatElapsed(one.fired.h_ms)}.`,
      'Withdraw it and add a new inject.',
    );
  return refuseInject(runState, inject) ?? accept({ type: 'inject.edited', data: { h_ms, by, inject } });
}

/**
 * Returns a rejection if the inject is too large for the journal or references something that is not in the runbook.
 */
function refuseInject(runState: RunState, inject: ExerciseInject): CommandDecision | null {
  if (Buffer.byteLength(JSON.stringify(inject)) > MAX_PLAN_BYTES)
    return reject('The inject is too long.', `Shorten it to ${MAX_PLAN_BYTES / 1024} KiB.`);
  const { runbook } = runState.plan.snapshot.root;
  const known = new Set([
    ...runbook.steps.map((step) => step.id),
    ...runbook.checks.map((check) => check.id),
    ...runState.plan.steps.map(({ block }) => block.id),
  ]);
  const unknown = (inject.affects ?? []).find((target) => !known.has(target));
  if (unknown !== undefined)
    return reject(`Inject "${inject.id}" affects "${unknown}", which is not a step or check in this runbook.`);
  if (inject.after !== undefined && !runState.plan.steps.some(({ block }) => block.id === inject.after))
    return reject(`Inject "${inject.id}" is scheduled after "${inject.after}", which is not a step in this runbook.`);
  return null;
}

function move(
  { exercise, h_ms, by }: ActContext,
  id: string,
  to_ms: number | null,
  reason: string | null,
): CommandDecision {
  const one = findInject(exercise, id);
  if (one === undefined) return unknownInject(id);
  if (one.fired !== null) return reject(`Inject "${id}" was already announced at ${formatElapsed(one.fired.h_ms)}.`);
  if (to_ms !== null && to_ms < h_ms)
    return reject(
      `${formatElapsed(to_ms)} is in the past: the exercise clock shows ${formatElapsed(h_ms)}.`,
      'Announce the inject now, or schedule it for a later time.',
    );
  return accept({ type: 'inject.moved', data: { h_ms, by, inject: id, due_ms: to_ms, reason } });
}

function withdraw({ exercise, h_ms, by }: ActContext, id: string, reason: string): CommandDecision {
  const one = findInject(exercise, id);
  if (one === undefined) return unknownInject(id);
  if (one.withdrawn !== null) return reject(`Inject "${id}" was already withdrawn.`);
  if (reason.trim() === '')
    return reject('A reason is required to withdraw an inject. It is recorded in the audit log.');
  return accept({ type: 'inject.withdrawn', data: { h_ms, by, inject: id, reason } });
}

function score({ exercise, h_ms, by }: ActContext, act: Extract<ResolvedAct, { act: 'score' }>): CommandDecision {
  const one = findInject(exercise, act.inject);
  if (one === undefined) return unknownInject(act.inject);
  if (one.withdrawn !== null) return reject(`Inject "${act.inject}" was withdrawn and cannot be scored.`);
  if (one.fired === null) return reject(`Inject "${act.inject}" cannot be scored before it is announced.`);
  if (act.expectation >= expectationsOf(one.inject).length)
    return reject(`Inject "${act.inject}" has no expected action ${act.expectation + 1}.`);
  const seen_ms = act.seen_ms ?? h_ms;
  if (seen_ms > h_ms)
    return reject(`${formatElapsed(seen_ms)} is in the future: the exercise clock shows ${formatElapsed(h_ms)}.`);
  return accept({
    type: 'exercise.scored',
    data: {
      h_ms,
      by,
      inject: act.inject,
      expectation: act.expectation,
      verdict: act.verdict,
      seen_ms,
      note: act.note ?? null,
    },
  });
}

function note(
  { runState, exercise, h_ms, by }: ActContext,
  act: Extract<ResolvedAct, { act: 'note' }>,
): CommandDecision {
  if (act.text.trim() === '') return reject('The text is empty.');
  if (act.inject !== undefined && findInject(exercise, act.inject) === undefined) return unknownInject(act.inject);
  if (act.step !== undefined && !runState.steps.has(act.step))
    return reject(`Step "${act.step}" not found in this run.`);
  return accept({
    type: 'exercise.noted',
    data: {
      h_ms,
      by,
      kind: act.kind,
      text: act.text,
      who: act.who ?? by,
      inject: act.inject ?? null,
      step: act.step ?? null,
      owner: act.owner ?? null,
      due: act.due ?? null,
    },
  });
}

function correct({ exercise, h_ms, by }: ActContext, act: Extract<ResolvedAct, { act: 'correct' }>): CommandDecision {
  const before = exercise.notes[act.note];
  if (before === undefined) return reject(`Note ${act.note + 1} not found in this exercise.`);
  if (act.text.trim() === '') return reject('The text is empty.');
  const { text, who = before.who, owner = null, due = null } = act;
  return accept({ type: 'exercise.corrected', data: { h_ms, by, note: act.note, text, who, owner, due } });
}

const AWAY = { absent: 'is unreachable in this exercise', gone: 'has left the exercise', missing: 'did not attend' };

type Approval = Extract<ResolvedAct, { act: 'approve' }>;
type Requirement = NonNullable<ReturnType<typeof approvalRequirement>>;

const NAME_STAND_IN = 'Name who approves instead. In an answers file, add "instead: true" to that approval.';

/** Returns why this person is not the runbook's approver. */
function refuseApprover(
  { runState, exercise }: ActContext,
  { step, person: named }: Approval,
  wanted: Requirement,
): string | null {
  const who = exercise.people.get(personIdAmong(named, exercise.people));
  if (who === undefined) return `Participant "${named}" not found.`;
  if (who.presence !== 'here')
    return `${who.name} ${AWAY[who.presence]}${who.reason === null ? '' : ` (${who.reason})`} and cannot approve ${step}.`;
  if (!wanted.by.includes(who.role))
    return `${who.name} has the role ${who.role}, but ${step} requires one of: ${wanted.by.join(', ')}.`;
  if (wanted.not_self && who.id === runState.operator?.id)
    return `${who.name} is the operator of this run and cannot also approve ${step}.`;
  return null;
}

/** No credential is required because nothing runs. A stand-in is recorded as one, so the report shows the gap. */
function approve(context: ActContext, act: Approval): CommandDecision {
  const { runState, exercise } = context;
  const { step: path, instead = false } = act;
  const step = runState.steps.get(path);
  const wanted = step === undefined ? null : approvalRequirement(step);
  if (step === undefined || wanted === null) return reject(`Step ${path} does not require approval.`);
  if (step.waitingFor !== 'approval') return reject(`Step ${path} is not waiting for approval.`);
  const refusal = refuseApprover(context, act, wanted);
  if (refusal !== null && !instead) return reject(refusal, NAME_STAND_IN);
  const by = personIdAmong(act.person, exercise.people);
  const known = exercise.people.get(by);
  const name = known?.name ?? parsePersonName(act.person);
  if (approvers(step).includes(by))
    return reject(`${name} has already approved ${path}. Approval from another person is required.`);
  const role = refusal === null && known !== undefined ? known.role : `stand-in for ${wanted.by.join(' or ')}`;
  return accept({
    type: 'step.approved',
    data: { step: path, by, name, role, unattended: false, statement: null, signature: null },
  });
}
