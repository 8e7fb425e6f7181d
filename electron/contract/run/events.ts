/**
 * All run events, as stored in the journal's `type` and `data`. Numbers are integers, and times are in milliseconds.
 * Data that can be large (argv, assertion texts, prose) is stored in a referenced blob, so that no event exceeds 16
 * KiB.
 */
import { z } from 'zod';
import { AssertionResult } from '../assertion.ts';
import { Id, Name, Sha256 } from '../scalars.ts';
import { ObservedFault } from '../suspect.ts';
import { StagePace, StepStatus } from '../run.ts';
import { StepPath } from './step-path.ts';
import { EXERCISE_EVENTS } from '../tabletop/events.ts';
import { defineEvent } from './define-event.ts';
import { RunIncident, TakeoverOrigin } from './summary.ts';
import { Mode, WaitingFor } from '../vocabulary.ts';
import { IncidentStartChange } from '../start-correction.ts';
import { HostKey } from '../host-key.ts';
import { AD_HOC_EVENTS } from './unplanned.ts';
import { StatedDataTime } from './stated-loss.ts';
import { RunOperator } from './operator.ts';
import { Closing } from '../closing.ts';
import { RestoredPoint } from '../restore-points.ts';
import { HealthSummary } from '../health-results.ts';
import { ComparisonSummary } from '../production-comparison.ts';
import { Transfer, SentData } from '../transfer-forecast.ts';
import { WalkedStep } from './walk.ts';

const Blob = z.object({ sha256: Sha256, size: z.int() });
export type BlobReference = z.infer<typeof Blob>;

/** Masked output and exit code of a command that was run on another machine. */
const PastedOutput = z.object({ output: Blob, exit_code: z.int() });
export type PastedOutput = z.infer<typeof PastedOutput>;

const notification = {
  audience: Id,
  channel: z.string(),
  reached: z.string(),
  text: Blob,
  by: z.string(),
  unattended: z.boolean(),
  passed_over: z.array(z.string()).optional(),
};

/** The process that owns the run. If it exits without `run.parked` or `run.finished`, the run was interrupted. */
const Engine = z.object({ pid: z.int(), start_time: z.string().nullable(), boot: z.string() });
export const RunPace = z.enum(['step', 'auto']); // `step`: the operator starts each command; `auto`: commands start when ready
export type RunPace = z.infer<typeof RunPace>;

/** `work` is the step's own action, `verify` follows the operator's confirmation, and `undo` rolls the step back. */
export const ExecutionPurpose = z.enum(['work', 'verify', 'undo']);
export type ExecutionPurpose = z.infer<typeof ExecutionPurpose>;
/** How an execution ended: the program's outcome, or `refused` if it was never attempted. */
const ExecutionOutcome = z.enum(['exited', 'timed-out', 'killed', 'not-started', 'judged', 'refused']);

const AssertionTexts = z.array(AssertionResult);
const CommandTexts = z.array(z.array(z.string()));
/** Short texts are stored inline in the event, and long ones in a blob. */
export const BlobSchemas = { assertions: AssertionTexts, commands: CommandTexts };

/** Notes from the outgoing operator to the incoming one. */
export const HandoverNotes = z.object({ done: z.string(), running: z.string(), worries: z.string() });
export type HandoverNotes = z.infer<typeof HandoverNotes>;

const Survivor = z.object({ pid: z.int(), what: z.string() });
const backupCause = {
  /** What is wrong with the backup, if the step checked or restored one. */
  fault: ObservedFault.optional(),
  /** The new revision of a backup that was overwritten after the run selected it. */
  changed_backup: z.string().optional(),
  /** The digest of a restore point and its corrupt files. The operator's retry restores the other files. */
  corrupt_files: z.string().optional(),
};
const step = { step: StepPath };
const reason = { reason: z.string() };

const LATE_EVENTS: ReadonlySet<string> = new Set(['run.outage-corrected', 'run.concluded', 'run.data-dated']);

/** Such an event can follow the end of its run. It changes the result, but does not show that the run is alive. */
export const isLateRunEvent = (type: string): boolean => LATE_EVENTS.has(type);

export const RunEventBody = z.discriminatedUnion('type', [
  defineEvent('run.created', {
    mode: Mode,
    runbook: z.object({ id: z.string(), sha256: z.string() }),
    title: z.string(),
    system: z.string(),
    snapshot: Blob, // RunSnapshot as JSON
    /** The version of the compiled steps in `snapshot`. Releases up to 0.4.0 recorded none. */
    plan_version: z.int().default(0),
    signature: z.string(),
    outage_at: z.string().nullable(),
    declared_at: z.string().nullable(),
    operator: RunOperator.nullable(),
    pace: RunPace,
    engine: Engine,
    acknowledged_unsigned: z.string().nullable(),
    proceeded_not_ready: z.string().nullable(),
    readiness: z.string().nullable(), // readiness state at the start of the run
    wrong_clock: z.string().exactOptional(), // the warning that this laptop's clock may have been wrong then
    /**
     * The ReadinessReport at the start of the run, as JSON, evaluated with the run's parameters. Absent in earlier
     * versions.
     */
    checked: Blob.optional(),
    /**
     * Roles with fewer registered people than the runbook requires. The reason for accepting this is in
     * `proceeded_not_ready`.
     */
    short_of: z.array(z.object({ role: Id, wanted: z.int(), enrolled: z.int() })).optional(),
    /** Who signed the runbook, and the version of the signed set. */
    vouched: z.object({ signers: z.array(z.string()), version: z.int().nullable() }).optional(),
    /**
     * The Blackstart build that started the run. `bundle` is the SHA-256 of its package manifest, or null if it ran
     * from source.
     */
    blackstart: z.object({ version: z.string(), bundle: z.string().nullable() }).optional(),
    /**
     * Services marked as down when a live run started, or simulated as down in an exercise. This is in addition to what
     * the runbook lists as lost.
     */
    dead: z.array(z.string()).optional(),
    /** The latest backup faults that the readiness checks found for this runbook. */
    faults: z.array(ObservedFault.extend({ check: Id })).optional(),
    /** Set on a throwaway host that several runs share. It lists the system's dependencies that were running. */
    rehearsed_with: z.array(z.string()).optional(),
    /** What a live recovery would send to a remote target, as it was known at the start. */
    transfer: Transfer.optional(),
    /** The operator has allowed the targets to fetch the backups themselves. */
    fetch_on_target: z.literal(true).optional(),
    run_dir: z.string(),
    /** The operator's description of the incident. */
    what: z.string().optional(),
    /** The incident that the run belongs to. */
    incident: RunIncident.optional(),
    /** The run goes from stage to stage by itself. */
    continuous: z.literal(true).optional(),
    /** People walk through the steps of this rehearsal that Blackstart does not run. */
    attended: z.literal(true).optional(),
    /**
     * The run from another laptop that this run continues. `events` contains that run's journal entries verbatim, one
     * per line.
     */
    taken_over: TakeoverOrigin.extend({ events: Blob }).optional(),
  }),
  /** Output blobs that were imported in a takeover. */
  defineEvent('run.evidence', { blobs: z.array(Blob) }),
  defineEvent('run.resumed', {
    operator: RunOperator.nullable(),
    pace: RunPace,
    engine: Engine,
    /** The whole incident was resumed, so a continuous run continues without another start. */
    continuous: z.literal(true).optional(),
  }),
  /**
   * The runbook has changed since the run started. `snapshot` is the version used from now on, or null if the old
   * version is kept.
   */
  defineEvent('run.edited', {
    runbooks: z.array(z.object({ id: z.string(), before: Sha256, now: Sha256 })),
    snapshot: Blob.nullable(),
    dropped: z.array(StepPath), // started steps that the new version no longer has
    signature: z.string(), // signature state of the new version
    by: z.string(),
  }),
  /** The owning process left the run cleanly, with nothing executing. */
  defineEvent('run.parked', { why: z.enum(['waiting', 'failed', 'closed']), ...reason }),
  defineEvent('run.paced', { pace: StagePace, by: z.string() }), // the operator switched between stages and single steps
  defineEvent('run.restored', { ...step }), // service restored: the RTO clock stops
  defineEvent('run.aborted', { ...reason, by: z.string().optional() }), // abort requested; teardown and `run.finished` follow
  defineEvent('run.teardown', { ...reason }), // regular steps are over and teardown starts
  defineEvent('run.finished', { state: z.enum(['succeeded', 'aborted']) }),
  defineEvent('run.outage-corrected', IncidentStartChange.shape), // can also occur after the run has ended
  defineEvent('run.concluded', Closing.omit({ at: true }).shape), // the incident was closed, usually after the run ended
  defineEvent('run.data-dated', StatedDataTime.extend({ reason: z.string() }).shape), // only after the run has ended
  defineEvent('run.noted', { step: StepPath.nullable(), text: z.string(), by: z.string() }),
  defineEvent('run.attached', { step: StepPath.nullable(), name: z.string(), blob: Blob, by: z.string() }),
  /**
   * An operator handover. `statement` contains the `HandoverNotes`, and `note` is signed by both operators over its
   * digest.
   */
  defineEvent('run.handed-over', {
    from: z.object({ id: z.string(), name: z.string() }),
    to: z.object({ id: z.string(), name: z.string() }),
    statement: Blob,
    note: Blob,
  }),
  defineEvent('run.joined', { id: z.string(), name: z.string(), role: z.string() }),
  defineEvent('run.fault', { ...reason }), // an internal error; the run continues or halts, and reports it
  defineEvent('time.attested', { time: z.string(), source: z.string(), offset_ms: z.int(), by: z.string() }),
  defineEvent('outage.marked', { dead: z.array(z.string()), by: z.string() }), // the full set of services that are down
  defineEvent('inject.fired', { inject: Id, by: z.string(), h_ms: z.int().optional() }), // `by` is `schedule` for a timed inject; `h_ms` is exercise time
  ...EXERCISE_EVENTS,
  ...AD_HOC_EVENTS,
  /** For a `restore` step, `newest_of` tells whether the time is from the latest row, the WAL or only the backup. */
  defineEvent('rpo.measured', {
    newest_at: z.string(),
    achieved_ms: z.int(),
    newest_of: z.enum(['row', 'wal', 'copy']).optional(),
    ...step,
  }),
  defineEvent('backup.restored', RestoredPoint.shape),
  /** A task has sent images or programs. They share the link with the restores. */
  defineEvent('run.sent', SentData.shape),
  defineEvent('run.compared', { ...step, comparison: ComparisonSummary }),
  /** `report` is a `HealthReport`. It replaces that of the step's previous attempt. */
  defineEvent('run.health-checked', { ...step, report: Blob, summary: HealthSummary }),
  /** What a restore step has found in its backup or, without a step, what was known about the system. */
  defineEvent('run.findings', { of_step: StepPath.nullable(), findings: Blob }),
  /**
   * `asked` is the command that resolved the target, as JSON. `values` supplies its `{{place.NAME.FIELD}}` variables.
   */
  defineEvent('place.pinned', { name: Id, asked: z.string(), values: z.record(z.string(), z.string()) }),
  /** A live rebuild begins to change its target. A second entry, with the run's id, follows once it owns the target. */
  defineEvent('target.marked', { scope: z.string(), mark: z.string().nullable() }),
  /** Can also occur outside a run. The key stays trusted on this laptop until another key is accepted for the host. */
  defineEvent('host.accepted', { ...HostKey.shape, by: z.string(), unattended: z.boolean() }),
  defineEvent('scratch.started', {
    name: Name,
    kind: z.string(),
    values: z.record(z.string(), z.string()),
    isolated: z.boolean().optional(),
  }),
  /** The host outlives the run, for the user to open its site or for the other systems on it. `site.removed` follows. */
  defineEvent('scratch.kept', { name: Name, is_shared: z.boolean().optional() }),
  defineEvent('scratch.gone', { name: Name, checked: z.boolean(), detail: z.string() }),

  /** A step's state on the original laptop at the takeover. `head` is the root hash of that laptop's audit log. */
  defineEvent('step.inherited', { ...step, state: StepStatus, run: z.string(), device: z.string(), head: Sha256 }),
  defineEvent('step.called', { ...step, params: z.record(z.string(), z.string()) }), // a call starts, and its parameters are frozen
  /** `lacks` lists the required services that are down. The step continues automatically once all of them are up. */
  defineEvent('step.waiting', {
    ...step,
    for: WaitingFor,
    detail: z.string().optional(),
    lacks: z.array(Id).optional(),
    host_key: HostKey.optional(),
  }),
  // The operator started the step. `agreed` is the digest of a command that later rehearsals may run unconfined.
  defineEvent('step.released', { ...step, typed_id: z.boolean(), agreed: z.string().optional() }),
  // The operator gave the value of an `at_step` parameter. `name` is `CALL/NAME` in a called runbook.
  defineEvent('step.entered', { ...step, name: z.string(), value: z.string(), by: z.string() }),
  defineEvent('step.intent', {
    ...step,
    attempt: z.int(),
    purpose: ExecutionPurpose,
    what: z.string(), // one-line description of the command, probe or wait
    argv: CommandTexts.nullable(), // masked; null if stored in `commands` or if nothing runs
    commands: Blob.nullable(), // masked string[][] as JSON
    tools: z.array(
      z.object({
        program: z.string().nullable(),
        sha256: z.string().nullable(),
        searched: z.array(z.string()).optional(),
      }),
    ),
    alternate: z.boolean(),
    marker: z.string(),
  }),
  /**
   * For a step with `for_each` or actions, these events mark the start and the success of each row. `row` is its first
   * column or its title, as written.
   */
  defineEvent('step.row-intent', { ...step, attempt: z.int(), row: z.string(), commands: Blob }),
  defineEvent('step.row-done', {
    ...step,
    attempt: z.int(),
    row: z.string(),
    assertions: Blob,
    captures: z.record(z.string(), z.string()).optional(),
  }),
  defineEvent('step.process', {
    ...step,
    attempt: z.int(),
    stage: z.int(),
    pid: z.int(),
    start_time: z.string().nullable(),
  }),
  defineEvent('step.quiet', { ...step, silent_ms: z.int() }),
  defineEvent('step.result', {
    ...step,
    attempt: z.int(),
    purpose: ExecutionPurpose,
    block: z.string(), // hash of the step's block, used as the key for measured times
    ok: z.boolean(),
    how: ExecutionOutcome,
    exit_codes: z.array(z.int()),
    output: Blob.nullable(),
    judged: AssertionTexts.nullable(), // null if stored in `assertions` or if nothing was evaluated
    assertions: Blob.nullable(), // AssertionResult[] as JSON
    assertions_failed: z.int(),
    /** Descriptions of the assertions that could not be evaluated, because a manually completed step has no output. */
    unjudged: z.array(z.string()).optional(),
    captures: z.record(z.string(), z.string()),
    duration_ms: z.int(),
    survivors: z.array(z.int()),
    reason: z.string().nullable(), // why the step failed
    said: z.string().optional(), // last lines of masked output, if the program failed
    ...backupCause,
  }),
  /** A restore gave up its attempt before it changed live data, because another restore needs the operator. */
  defineEvent('step.held', { ...step, ...reason, output: Blob }),
  defineEvent('step.retrying', { ...step, attempt: z.int(), delay_ms: z.int() }), // automatic retry under `on_fail.retry`
  /**
   * The step failed before anything was executed. `survivors` is set if processes from an earlier attempt are blocking
   * it. After `is_target_changed`, a retry repeats the whole rebuild.
   */
  defineEvent('step.halted', {
    ...step,
    ...reason,
    ...backupCause,
    survivors: z.array(Survivor).optional(),
    is_target_changed: z.literal(true).optional(),
  }),
  defineEvent('step.unknown', {
    ...step,
    attempt: z.int(),
    survivors: z.array(Survivor),
    output: Blob.optional(),
    is_link_lost: z.literal(true).optional(),
    ...reason,
  }),
  defineEvent('step.survivors', { ...step, killed: z.array(z.int()), gone: z.boolean() }),
  defineEvent('step.simulated', { ...step, outcome: z.enum(['ok', 'fail', 'unknown']), ...reason }),
  /** The answer to a step of an attended rehearsal. `owner` is the step's role, and owns its action item. */
  defineEvent('step.walked', { ...step, ...WalkedStep.shape, owner: z.string().nullable() }),
  defineEvent('step.confirmed', {
    ...step,
    note: z.string().nullable(),
    checklist: z.array(z.boolean()),
    evidence: z.array(Blob.extend({ name: z.string() })),
    by: z.string(),
    /** The step only ends once the new site has been verified again. */
    verify: z.literal(true).optional(),
  }),
  defineEvent('step.decided', { ...step, option: Id, as: Name, goto: StepPath.nullable(), by: z.string() }),
  defineEvent('step.approved', {
    ...step,
    by: z.string(),
    name: z.string(),
    role: z.string(),
    unattended: z.boolean(),
    enrolled_late: z.boolean().optional(),
    statement: Blob.nullable(),
    signature: Blob.nullable(),
  }),
  defineEvent('step.refused', { ...step, by: z.string(), name: z.string(), role: z.string(), ...reason }),
  defineEvent('step.secret', {
    ...step,
    name: Name,
    source: z.string(),
    length: z.int(),
    fingerprint: z.string().nullable(),
  }),
  defineEvent('step.done', {
    ...step,
    by: z.string(),
    verify: z.boolean().optional(),
    pasted: PastedOutput.optional(),
    /** The step's own program finished while Blackstart was not running. */
    by_itself: z.boolean().optional(),
    ...reason,
  }), // done manually; with `verify`, the assertions are evaluated next, including against `pasted`
  defineEvent('step.skipped', {
    ...step,
    rule: z.enum(['person', 'when', 'mode', 'alternate', 'teardown']),
    by: z.string(),
    ...reason,
  }),
  defineEvent('step.deferred', { ...step, by: z.string(), ...reason }),
  defineEvent('step.overridden', { ...step, by: z.string(), ...reason }),
  defineEvent('step.goto', { ...step, to: StepPath, by: z.string(), ...reason }),
  defineEvent('step.retried', { ...step, by: z.string(), ...reason }),
  defineEvent('step.repeated', { ...step, ...reason }), // the step's result no longer exists, so it runs again
  /**
   * A parameter that the step uses has changed, so it must be confirmed or approved again. `approval_of` is an earlier
   * step whose approval covered it.
   */
  defineEvent('step.reconsidered', { ...step, approval_of: StepPath.nullable() }),
  // Records the inspection of an interrupted step, or what a running step is waiting for.
  defineEvent('step.looked', {
    ...step,
    holds: z.boolean().nullable(),
    words: z.string(),
    is_safe_to_retry: z.boolean().optional(),
  }),
  defineEvent('step.unreached', { ...step, ...reason }), // not executed
  defineEvent('step.undone', { ...step, by: z.string(), ...reason }), // undo requested; an `undo` intent and result follow
  defineEvent('step.stopped', { ...step, by: z.string(), ...reason }), // the operator stopped a running step
  defineEvent('step.blocked', { ...step, by: z.string(), ...reason }), // waiting for a third party
  defineEvent('step.unblocked', { ...step, by: z.string() }),
  defineEvent('step.service', {
    ...step,
    state: z.enum(['running', 'stopping', 'stopped', 'died']),
    detail: z.string(),
    left: z.object({ pids: z.array(z.int()), stop: z.array(z.string()) }).optional(),
  }), // `left`: the service keeps running after the run; `stop` is the masked command to stop it
  /**
   * The operator notified an audience outside of any step. `passed_over` lists the preferred channels that were down.
   */
  defineEvent('comms.told', notification),
  defineEvent('comms.tried', { audience: Id, channel: z.string(), whom: z.string(), by: z.string() }), // a failed contact attempt
  defineEvent('comms.sent', { ...step, ...notification }),
]);
export type RunEventBody = z.infer<typeof RunEventBody>;
export type RunEventType = RunEventBody['type'];
export type RunEventOf<T extends RunEventType> = Extract<RunEventBody, { type: T }>;

/** A run event with its journal metadata. `wall` is RFC 3339 UTC, and `up` is milliseconds since boot. */
export type RunEvent = RunEventBody & { seq: number; wall: string; boot: string; up: number; actor: string };

export interface StoredEvent {
  seq: number;
  wall: string;
  boot: string;
  up: number;
  actor: string;
  type: string;
  data: unknown;
}

/**
 * Parses a stored run event. Returns null for events that do not affect the run state, such as `run.key` and
 * `clock.jump`.
 */
export function readRunEvent(stored: StoredEvent): RunEvent | null {
  const body = RunEventBody.safeParse({ type: stored.type, data: stored.data });
  if (body.success)
    return { ...body.data, seq: stored.seq, wall: stored.wall, boot: stored.boot, up: stored.up, actor: stored.actor };
  if (RUN_EVENT_TYPES.has(stored.type))
    throw new Error(`journal entry ${stored.seq} (${stored.type}) is invalid: ${body.error.message}`);
  return null;
}

const RUN_EVENT_TYPES: ReadonlySet<string> = new Set(RunEventBody.options.map((option) => option.shape.type.value));

/** Most events of a rebuild are of these types, which never change the status of a step. */
export const isWithinStep = ({ type }: { type: string }): boolean =>
  type === 'step.row-intent' || type === 'step.process' || type === 'step.row-done';
