/** The run and step state, with read-only helpers. Only `reduce-run.ts` mutates it. */
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { StepStatus, StepOrigin } from '../../../../contract/run.ts';
import type { ObservedFault } from '../../../../contract/suspect.ts';
import type { ExerciseState } from './tabletop/state.ts';
import { countedApprovers } from '../../../../contract/run/approvals.ts';
import type {
  BlobReference,
  RunEventOf,
  RunPace,
  PastedOutput,
  ExecutionPurpose,
} from '../../../../contract/run/events.ts';
import { type PlannedStep, type RunPlan, pathInScope } from './plan.ts';
import type { Mode, WaitingFor } from '../../../../contract/vocabulary.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import type { StartCorrection } from '../../../../contract/start-correction.ts';
import type { HostKey } from '../../../../contract/host-key.ts';
import type { ChosenRestorePoint } from '../../../../contract/restore-points.ts';
import type { ChangedValue, SentStatus, AdHocCommand } from '../../../../contract/run/unplanned.ts';
import type { StatedDataTime } from '../../../../contract/run/stated-loss.ts';
import type { RunOperator } from '../../../../contract/run/operator.ts';
import type { Closing } from '../../../../contract/closing.ts';
import type { CreatedRole } from '../../../../contract/run/created-roles.ts';
import type { ComparisonSummary } from '../../../../contract/production-comparison.ts';
import type { WalkedStep } from '../../../../contract/run/walk.ts';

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
  since: ClockReading;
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

/** Event data that is stored either inline or in a blob. */
export type InlineOrBlob<T> = { inline: T } | { blob: BlobReference };

/** After a backup has failed, the operator is expected to replace it. */
export const ANY_REVISION = '*';

export interface StepState {
  plan: PlannedStep;
  state: StepStatus;
  reason: string | null;
  failure?: string | undefined; // why it had failed when it was overridden
  hasFailed: boolean; // its last attempt ran to its end and failed, whatever the operator decided then
  waitingFor: WaitingFor | null;
  waitingSince: ClockReading | null;
  waitingDetail: string | null;
  hostKey?: HostKey | undefined; // the last host key that it waited for
  lacks: readonly string[]; // required services that are down, while it waits for them
  released: boolean; // the operator started it
  typed: boolean; // the operator also typed the id to confirm a point of no return
  confirmed: boolean; // the manual part is done; only `verify` remains
  simulated: boolean;
  walked: WalkedStep | null; // the answer in an attended rehearsal
  jumpedTo: boolean; // destination of a goto, so its dependencies are waived
  bypassed: boolean; // skipped by a goto, so dependent steps can proceed
  isSkippedByPerson: boolean;
  offPath: boolean; // intentionally excluded by a condition, decision or fallback
  abandonedByGoto: boolean; // failed, then abandoned by a goto
  reoffered: boolean; // deferred, then offered again at the end
  byHand: string | null; // why the step was done manually
  pasted: PastedOutput | null; // output of the command from another machine
  unjudged: readonly string[]; // assertions that could not be evaluated without output
  retryable: boolean; // failed on its own, so an automatic retry is allowed
  stopped: boolean; // the operator stopped it
  called: Readonly<Record<string, string>> | null; // parameters of a started call
  attempts: number;
  isLinkLost: boolean; // the last interruption was a lost connection, not a crash
  isTargetChanged: boolean;
  automatic: number; // automatic retries since the operator's last decision
  effect: ActiveExecution | null;
  retrying: { since: ClockReading; delayMs: number } | null;
  undoing: string | null; // reason for the undo in progress
  service: 'running' | 'stopping' | 'stopped' | 'died' | null;
  leftRunning: { pids: readonly number[]; stop: readonly string[] } | null; // a service that outlives the run
  startedAt: ClockReading | null;
  finishedAt: ClockReading | null;
  exitCodes: readonly number[];
  said: string | null; // last lines of output, if the program failed
  fault: ObservedFault | null; // backup fault found by the last attempt
  acceptedCorruption?: string | undefined; // the corrupt files that a retry may leave out
  acceptedRevision?: string | undefined; // the overwritten backup that a retry may restore
  assertions: InlineOrBlob<AssertionResult[]> | null;
  output: BlobReference | null;
  commands: InlineOrBlob<string[][]> | null;
  rowsDone: readonly string[];
  rowsBegun: readonly { row: string; commands: BlobReference }[]; // the intents of the last attempt of a rebuild step
  repeated: boolean; // its result no longer existed when the run was resumed
  missing: readonly string[]; // programs not found on the last attempt
  searched?: readonly string[] | undefined; // folders searched for the first missing program, if none had a match
  captures: Readonly<Record<string, string>>;
  approvals: StepApproval[];
  /** An earlier step's approval that this step needs again because a parameter has changed. */
  askedAgain: ApprovalRule | null;
  looked: { holds: boolean | null; words: string; is_safe_to_retry?: boolean | undefined } | null;
  quietSince: ClockReading | null;
  survivors: readonly { pid: number; what: string }[];
  option: string | null;
  there: StepOrigin | null; // its state on the original laptop before a takeover
}

/**
 * `due` and `moment` are epoch milliseconds on the run's clock (the exercise clock in a tabletop). `due` is null if the
 * message had no due time.
 */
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
  /** Loads the plan of an edited runbook. Null if the initial plan never changes. */
  readPlan: ((snapshot: BlobReference) => RunPlan) | null;
  /** `outage_at` reflects any corrections. */
  created: RunEventOf<'run.created'>['data'];
  first: number; // `seq` of the `run.created` event
  createdAt: ClockReading;
  outageCorrections: readonly StartCorrection[];
  mode: Mode;
  pace: RunPace;
  stepByStep: boolean; // the operator chose single steps instead of stages
  runningLines: Set<string>; // stages whose steps start automatically
  lineStarts: Map<string, ClockReading | null>; // first start of each stage; null if it began with a prompt
  engine: { pid: number; start_time: string | null; boot: string };
  operator: RunOperator | null;
  /** Oldest first, one for each start, resume, handover and takeover. */
  operators: RunOperator[];
  seq: number;
  last: ClockReading;
  before: ClockReading; // time of the previous event, the best estimate of when a process died
  steps: Map<string, StepState>;
  order: StepState[];
  stretches: TimeInterval[];
  parked: 'waiting' | 'failed' | 'closed' | null;
  aborted: string | null;
  teardown: boolean;
  finished: { state: 'succeeded' | 'aborted'; at: ClockReading } | null;
  restoredAt: ClockReading | null;
  /** Net milliseconds by which the wall clock was set back since the run started. */
  clockSetBack: { inAll: number; untilRestored: number };
  /**
   * Data loss measurements, keyed by scope (for `rpo_from`) or by `restore` step. The oldest one counts for the whole
   * recovery.
   */
  rpos: Map<string, { newestAt: string; achievedMs: number }>;
  /** Keyed by step path. */
  restoredCopies: Map<string, RunEventOf<'backup.restored'>['data']>;
  /** The number of commands that the steps have started. */
  stepCommands: number;
  sentImages: RunEventOf<'run.sent'>['data'][];
  /** The last comparison with production. */
  compared?: RunEventOf<'run.compared'>['data'];
  /** The last results of each step that runs health checks. */
  healthChecked?: Record<string, RunEventOf<'run.health-checked'>['data']>;
  findings: Map<string | null, RunEventOf<'run.findings'>['data']['findings']>;
  /** The data that restores have moved aside. It stays on the target when a step is repeated. */
  keptData: { step: string; copy: string; values: Record<string, string> }[];
  /** Keyed by the parameter that selects the restore point. */
  chosenCopies: Map<string, ChosenRestorePoint>;
  /**
   * Restore points that were replaced by a later selection, oldest first. `done` records when each step had succeeded
   * up to that point.
   */
  replacedCopies: { copy: ChosenRestorePoint; done: ReadonlyMap<string, number> }[];
  /** Live runs only. Entries survive a retry of their step, because the retry finds that the roles already exist. */
  createdRoles: CreatedRole[];
  changedValues: ChangedValue[];
  /** Overrides of frozen parameters, keyed by `NAME` or `CALL/NAME`. */
  ownValues: Map<string, string>;
  commands: AdHocCommand[];
  statusUpdates: SentStatus[];
  /** Number of times that the owning process exited unexpectedly. */
  interruptions: number;
  closing: Closing | null;
  approvalHistory: (Pick<StepApproval, 'name' | 'at' | 'verdict'> & { title: string })[];
  statedDataTime: StatedDataTime | null;
  dead: readonly string[];
  /** Latest first. */
  pins: RunEventOf<'place.pinned'>['data'][];
  /** Has each scope whose rebuild has begun to change its target. */
  targetMarks: Map<string, string | null>;
  resumedAt: ClockReading | null;
  scratch: Map<
    string,
    { kind: string; values: Readonly<Record<string, string>>; gone: boolean; checked: boolean; left?: string }
  >; // `left` describes what was not removed
  /**
   * Whether all temporary database servers ran in a sandbox. Absent if there were none, and in runs from older
   * versions.
   */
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
  exercise: ExerciseState | null; // tabletop exercises only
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
    walked: null,
    jumpedTo: false,
    bypassed: false,
    isSkippedByPerson: false,
    offPath: false,
    abandonedByGoto: false,
    reoffered: false,
    hasFailed: false,
    byHand: null,
    pasted: null,
    unjudged: [],
    retryable: false,
    stopped: false,
    called: null,
    attempts: 0,
    isLinkLost: false,
    isTargetChanged: false,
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
    rowsBegun: [],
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

/** Returns the milliseconds between two readings, using uptime if both are from the same boot. Never negative. */
export function elapsedMs(from: ClockReading, to: ClockReading): number {
  return Math.max(0, from.boot === to.boot ? to.up - from.up : to.wall - from.wall);
}

/** Returns the time that the intervals cover. Overlapping intervals count once, and an open one lasts until `now`. */
export function coveredMs(stretches: readonly TimeInterval[], now: ClockReading): number {
  const spans = stretches.map(({ from, to }) => ({ from: from.wall, to: from.wall + elapsedMs(from, to ?? now) }));
  spans.sort((a, b) => a.from - b.from);
  let total = 0;
  let covered = Number.NEGATIVE_INFINITY;
  for (const { from, to } of spans) {
    if (to > covered) total += to - Math.max(from, covered);
    covered = Math.max(covered, to);
  }
  return total;
}

export function requireStep(runState: RunState, path: string): StepState {
  const step = runState.steps.get(path);
  if (step === undefined) throw new Error(`the run has no step ${path}`);
  return step;
}

/** A comparison no longer counts when its step must run again, for example with another restore point. */
export function comparisonOf({ compared, steps }: RunState): ComparisonSummary | undefined {
  return compared !== undefined && steps.get(compared.step)?.state === 'succeeded' ? compared.comparison : undefined;
}

/** Returns the step and its enclosing call steps. */
export function stepAndCallers(run: RunState, step: StepState): StepState[] {
  const { parent } = step.plan;
  return parent === null ? [step] : [step, ...stepAndCallers(run, requireStep(run, parent))];
}

/** Returns the step's approval rule, or null if it needs no approval. */
export function approvalRequirement({ plan: { block }, askedAgain }: StepState): ApprovalRule | null {
  if (block.kind === 'approve') return { by: block.by, quorum: block.quorum, not_self: block.not_self };
  return block.approve ?? askedAgain;
}

/** Returns the distinct people who have approved since the last rejection. */
export function approvers(step: StepState): string[] {
  return countedApprovers(step.approvals);
}

/** Returns the parameters, decisions and captures that are visible in a scope. Unset names are absent. */
export function valuesInScope(run: RunState, scope: string): Record<string, string> {
  const values = paramsInScope(run, scope);
  for (const captures of capturesInScope(run, scope)) Object.assign(values, captures);
  return values;
}

/** Like `valuesInScope`, for one name. A hundred restores capture thousands of values. */
export function valueInScope(run: RunState, scope: string, name: string): string | undefined {
  const captured = capturesInScope(run, scope).findLast((captures) => Object.hasOwn(captures, name));
  return (captured ?? paramsInScope(run, scope))[name];
}

/** Returns one object for each step. A step's object is replaced when it captures a value, and is never changed. */
export const capturesInScope = (run: RunState, scope: string): StepState['captures'][] =>
  run.order.filter(({ plan }) => plan.scope === scope).map(({ captures }) => captures);

export function paramsInScope(run: RunState, scope: string): Record<string, string> {
  const frozen = scope === '' ? run.plan.snapshot.root.params : (requireStep(run, scope).called ?? {});
  const values = { ...frozen };
  for (const [path, value] of run.ownValues) {
    const name = path.slice(path.lastIndexOf('/') + 1);
    if (pathInScope(scope, name) === path) values[name] = value;
  }
  return values;
}

/** Resolves a step id, such as a `goto` destination, within the scope of `step`. */
export function siblingPath(step: PlannedStep, id: string): string {
  return pathInScope(step.scope, id);
}
export function addPresentPerson(run: RunState, person: { id: string; name: string; role: string }): void {
  if (!run.present.some(({ id }) => id === person.id)) run.present.push(person);
}
