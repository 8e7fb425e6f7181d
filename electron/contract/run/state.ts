/** The state of a run and of its steps, and what can be read off it. Only `reduce-run.ts` changes it. */
import type { AssertionResult } from '../assertion.ts';
import type { StepStatus, StepOrigin } from '../run.ts';
import type { ObservedFault } from '../suspect.ts';
import type { ExerciseState } from '../tabletop/state.ts';
import { countedApprovers } from './approvals.ts';
import type { BlobReference, RunEventOf, RunPace, PastedOutput, ExecutionPurpose } from './events.ts';
import { type PlannedStep, type RunPlan, pathInScope } from './plan.ts';
import type { Mode, WaitingFor } from '../vocabulary.ts';
import type { ClockReading } from './clock-reading.ts';
import type { OutageCorrection } from '../outage-correction.ts';
import type { HostKey } from '../host-key.ts';
import type { ChosenCopy } from '../copies.ts';
import type { ChangedValue, SentStatus, UnplannedCommand } from './unplanned.ts';
import type { Closing } from '../closing.ts';
import type { CreatedRole } from './created-roles.ts';

export interface TimeInterval {
  what: 'tool' | 'human' | 'blocked' | 'approval' | 'halted';
  step: string;
  attempt: number;
  from: ClockReading;
  to: ClockReading | null;
}
export interface ActiveExecution {
  attempt: number;
  purpose: ExecutionPurpose;
  what: string;
  since: ClockReading;
  marker: string;
  alternate: boolean;
  processes: { stage: number; pid: number; startTime: string | null }[];
}
export interface StepApproval {
  by: string;
  name: string;
  role: string;
  at: string;
  verdict: 'approved' | 'refused';
  unattended: boolean;
  reason?: string;
}

export interface ApprovalRule {
  by: readonly string[];
  quorum: number;
  not_self: boolean;
  again_of?: string;
}

/** A text of an event: there, or in a blob. */
export type InlineOrBlob<T> = { inline: T } | { blob: BlobReference };

export interface StepState {
  plan: PlannedStep;
  state: StepStatus;
  reason: string | null;
  waitingFor: WaitingFor | null;
  waitingSince: ClockReading | null;
  waitingDetail: string | null;
  hostKey?: HostKey | undefined; // the last that it has waited for
  lacks: readonly string[]; // what it needs to be up and is down, while it waits for that
  released: boolean; // a person said start
  typed: boolean; // … and typed the id of a point of no return
  confirmed: boolean; // a person did their part; `verify` is left
  simulated: boolean;
  jumpedTo: boolean; // the target of a goto: its needs are waived
  bypassed: boolean; // a goto went past it: others may go on
  isSkippedByPerson: boolean;
  offPath: boolean; // left out by a condition, a decision or a fallback: nothing is missing
  abandonedByGoto: boolean; // failed, and a goto left it behind
  reoffered: boolean; // deferred, and asked again at the end
  byHand: string | null; // why a person did it instead of its program
  pasted: PastedOutput | null; // what its program printed on another machine
  unjudged: readonly string[]; // what must hold and could not be judged, since nothing was printed
  retryable: boolean; // it failed by itself, so that a rule may try again
  stopped: boolean; // a person ended what ran
  called: Readonly<Record<string, string>> | null; // params of a call that has begun
  attempts: number;
  automatic: number; // retries by rule since a person last decided
  effect: ActiveExecution | null;
  retrying: { since: ClockReading; delayMs: number } | null;
  undoing: string | null; // why, while it is being taken back
  service: 'running' | 'stopping' | 'stopped' | 'died' | null;
  leftRunning: { pids: readonly number[]; stop: readonly string[] } | null; // a service that goes on without the run
  startedAt: ClockReading | null;
  finishedAt: ClockReading | null;
  exitCodes: readonly number[];
  said: string | null; // the last that its program printed, where it did not succeed
  fault: ObservedFault | null; // of the backup, as the last try found it
  assertions: InlineOrBlob<AssertionResult[]> | null;
  output: BlobReference | null;
  commands: InlineOrBlob<string[][]> | null;
  rowsDone: readonly string[];
  repeated: boolean; // what it had done was gone when the run was resumed
  missing: readonly string[]; // programs that this laptop did not have at the last try
  searched?: readonly string[] | undefined; // where the first of them was looked for, if no file has its name
  captures: Readonly<Record<string, string>>;
  approvals: StepApproval[];
  /** The approval of an earlier step, which this one needs once more since a value has changed. */
  askedAgain: ApprovalRule | null;
  looked: { holds: boolean | null; words: string; is_safe_to_retry?: boolean | undefined } | null;
  quietSince: ClockReading | null;
  survivors: readonly { pid: number; what: string }[];
  option: string | null;
  there: StepOrigin | null; // how it stood on the laptop from which the run was taken over
}

/** `due` and `moment`: wall milliseconds on the clock of the run, which in a tabletop is that of the exercise; `due` is null where nothing was. */
export interface SentMessage {
  audience: string;
  channel: string;
  at: ClockReading;
  reached: string;
  seq: number;
  moment: number;
  due: number | null;
}

export interface RunState {
  id: string;
  plan: RunPlan;
  /** Reads the plan that an edited runbook gave; null where the plan stays as it was handed in. */
  readPlan: ((snapshot: BlobReference) => RunPlan) | null;
  /** Its `outage_at` is the corrected one. */
  created: RunEventOf<'run.created'>['data'];
  first: number; // seq of that event
  createdAt: ClockReading;
  outageCorrections: readonly OutageCorrection[];
  mode: Mode;
  pace: RunPace;
  stepByStep: boolean; // a person chose so, though the runbook has lines
  runningLines: Set<string>; // their steps start by themselves
  lineStarts: Map<string, ClockReading | null>; // when a line was first started; null where it began with a question
  engine: { pid: number; start_time: string | null; boot: string };
  operator: { id: string; name: string; role: string } | null;
  seq: number;
  last: ClockReading;
  before: ClockReading; // of the event before the last: when a process died is not known, when it last spoke is
  steps: Map<string, StepState>;
  order: StepState[];
  stretches: TimeInterval[];
  parked: 'waiting' | 'failed' | 'closed' | null;
  aborted: string | null;
  teardown: boolean;
  finished: { state: 'succeeded' | 'aborted'; at: ClockReading } | null;
  restoredAt: ClockReading | null;
  /** Milliseconds by which the wall clock was set back since the run began, less what it was set forward. */
  clockSetBack: { inAll: number; untilRestored: number };
  /** What was measured, by the scope whose runbook says from what, or by `restore` step: a recovery is as old as the oldest of its parts. */
  rpos: Map<string, { newestAt: string; achievedMs: number }>;
  /** By step. */
  restoredCopies: Map<string, RunEventOf<'backup.restored'>['data']>;
  /** By the value that chooses it. */
  chosenCopies: Map<string, ChosenCopy>;
  /** Restore points that were replaced by another choice, oldest first. `done`: when each step had succeeded by then. */
  replacedCopies: { copy: ChosenCopy; done: ReadonlyMap<string, number> }[];
  /** Of a live run. They stay when their step is tried again, which then finds them there. */
  createdRoles: CreatedRole[];
  changedValues: ChangedValue[];
  /** What counts in place of a frozen value, by `NAME` or `CALL/NAME`. */
  ownValues: Map<string, string>;
  commands: UnplannedCommand[];
  statusUpdates: SentStatus[];
  /** How often its process ended without a word. */
  interruptions: number;
  closing: Closing | null;
  dead: readonly string[];
  /** The newest first. */
  pins: RunEventOf<'place.pinned'>['data'][];
  scratch: Map<
    string,
    { kind: string; values: Readonly<Record<string, string>>; gone: boolean; checked: boolean; left?: string }
  >; // `left`: what was still there, in words
  /** Whether every temporary database server ran in a sandbox. Absent without one, and for runs of older versions. */
  serverIsolated?: boolean;
  present: { id: string; name: string; role: string }[];
  notes: { at: string; by: string; text: string; step: string | null }[];
  attachments: { name: string; sha256: string; size: number; at: string; by: string; step: string | null }[];
  sent: SentMessage[];
  tried: { audience: string; channel: string; whom: string; at: ClockReading; seq: number }[];
  handovers: {
    at: ClockReading;
    from: { id: string; name: string };
    to: { id: string; name: string };
    statement: BlobReference;
  }[];
  injects: string[];
  exercise: ExerciseState | null; // of a tabletop
  lookout: string[];
}

export function newStepState(plan: PlannedStep): StepState {
  return {
    plan,
    state: 'pending',
    reason: null,
    waitingFor: null,
    waitingSince: null,
    waitingDetail: null,
    lacks: [],
    released: false,
    typed: false,
    confirmed: false,
    simulated: false,
    jumpedTo: false,
    bypassed: false,
    isSkippedByPerson: false,
    offPath: false,
    abandonedByGoto: false,
    reoffered: false,
    byHand: null,
    pasted: null,
    unjudged: [],
    retryable: false,
    stopped: false,
    called: null,
    attempts: 0,
    automatic: 0,
    effect: null,
    retrying: null,
    undoing: null,
    service: null,
    leftRunning: null,
    startedAt: null,
    finishedAt: null,
    exitCodes: [],
    said: null,
    fault: null,
    assertions: null,
    output: null,
    commands: null,
    rowsDone: [],
    repeated: false,
    missing: [],
    captures: {},
    approvals: [],
    askedAgain: null,
    looked: null,
    quietSince: null,
    survivors: [],
    option: null,
    there: null,
  };
}

export function toClockReading({ wall, boot, up }: { wall: string; boot: string; up: number }): ClockReading {
  return { wall: Date.parse(wall), boot, up };
}

/** Milliseconds from one instant to another. */
export function elapsedMs(from: ClockReading, to: ClockReading): number {
  return Math.max(0, from.boot === to.boot ? to.up - from.up : to.wall - from.wall);
}

export function requireStep(runState: RunState, path: string): StepState {
  const step = runState.steps.get(path);
  if (step === undefined) throw new Error(`the run has no step ${path}`);
  return step;
}

/** The step, and the calls that it is a part of. */
export function stepAndCallers(run: RunState, step: StepState): StepState[] {
  const { parent } = step.plan;
  return parent === null ? [step] : [step, ...stepAndCallers(run, requireStep(run, parent))];
}

/** What a step's gate asks for, or null when it has none. */
export function approvalRequirement({ plan: { block }, askedAgain }: StepState): ApprovalRule | null {
  if (block.kind === 'approve') return { by: block.by, quorum: block.quorum, not_self: block.not_self };
  return block.approve ?? askedAgain;
}

/** Distinct people who approved and whom no refusal followed. */
export function approvers(step: StepState): string[] {
  return countedApprovers(step.approvals);
}

/** Values by name that a step of this scope can see: params, decisions, captures. Unset names are absent. */
export function valuesInScope(run: RunState, scope: string): Record<string, string> {
  const frozen = scope === '' ? run.plan.snapshot.root.params : (requireStep(run, scope).called ?? {});
  const values = { ...frozen };
  for (const [path, value] of run.ownValues) {
    const name = path.slice(path.lastIndexOf('/') + 1);
    if (pathInScope(scope, name) === path) values[name] = value;
  }
  for (const step of run.order) if (step.plan.scope === scope) Object.assign(values, step.captures);
  return values;
}

/** A step as its runbook names it, for example in `goto`. */
export function siblingPath(step: PlannedStep, id: string): string {
  return pathInScope(step.scope, id);
}
export function addPresentPerson(run: RunState, person: { id: string; name: string; role: string }): void {
  if (!run.present.some(({ id }) => id === person.id)) run.present.push(person);
}
