/**
 * Every event of a run, as the journal holds it in `type` and `data`. Integers only (times in milliseconds); what can be
 * long (argv, assertion texts, prose) lies in a blob and the event names it, so that no event outgrows 16 KiB.
 */
import { z } from 'zod';
import { AssertionResult } from '../assertion.ts';
import { Id, Name, Sha256 } from '../scalars.ts';
import { ObservedFault } from '../suspect.ts';
import { LinePace, StepStatus } from '../run.ts';
import { StepPath } from './step-path.ts';
import { EXERCISE_EVENTS } from '../tabletop/events.ts';
import { defineEvent } from './define-event.ts';
import { RunIncident, TakeoverOrigin } from './summary.ts';
import { Mode, WaitingFor } from '../vocabulary.ts';
import { OutageTimeChange } from '../outage-correction.ts';
import { HostKey } from '../host-key.ts';
import { UNPLANNED_EVENTS } from './unplanned.ts';
import { Closing } from '../closing.ts';
import { RestoredCopy } from '../copies.ts';

const Blob = z.object({ sha256: Sha256, size: z.int() });
export type BlobReference = z.infer<typeof Blob>;

/** What a program printed on another machine, masked, and the status that it ended with there. */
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

/** Who runs the run: a process that is gone without `run.parked` or `run.finished` was interrupted. */
const Engine = z.object({ pid: z.int(), start_time: z.string().nullable(), boot: z.string() });
export const RunPace = z.enum(['step', 'auto']); // `step`: programs wait for a person's start; `auto`: they start as soon as they may
export type RunPace = z.infer<typeof RunPace>;

/** What an effect is for. A step's own work is `work`; `verify` follows a person's confirmation; `undo` takes a step back. */
export const ExecutionPurpose = z.enum(['work', 'verify', 'undo']);
export type ExecutionPurpose = z.infer<typeof ExecutionPurpose>;
/** How an effect ended: a tool's outcome, or `refused` when it was never tried. */
export const ExecutionOutcome = z.enum(['exited', 'timed-out', 'killed', 'not-started', 'judged', 'refused']);

const AssertionTexts = z.array(AssertionResult);
const CommandTexts = z.array(z.array(z.string()));
/** Short texts stand in the event itself, long ones in a blob. */
export const BlobSchemas = { assertions: AssertionTexts, commands: CommandTexts };

/** What one operator tells the next. */
export const HandoverNotes = z.object({ done: z.string(), running: z.string(), worries: z.string() });
export type HandoverNotes = z.infer<typeof HandoverNotes>;

const Survivor = z.object({ pid: z.int(), what: z.string() });
const step = { step: StepPath };
const reason = { reason: z.string() };

export const RunEventBody = z.discriminatedUnion('type', [
  defineEvent('run.created', {
    mode: Mode,
    runbook: z.object({ id: z.string(), sha256: z.string() }),
    title: z.string(),
    system: z.string(),
    snapshot: Blob, // RunSnapshot as JSON
    signature: z.string(),
    outage_at: z.string().nullable(),
    declared_at: z.string().nullable(),
    operator: z.object({ id: z.string(), name: z.string(), role: z.string() }).nullable(),
    pace: RunPace,
    engine: Engine,
    acknowledged_unsigned: z.string().nullable(),
    proceeded_not_ready: z.string().nullable(),
    readiness: z.string().nullable(), // the state when the run began
    /** The ReadinessReport of that moment as JSON, with the values of the run. Earlier versions wrote none. */
    checked: Blob.optional(),
    /** Roles for which fewer people were enrolled than the runbook wants; accepted with the reason of `proceeded_not_ready`. */
    short_of: z.array(z.object({ role: Id, wanted: z.int(), enrolled: z.int() })).optional(),
    /** Whose signature vouched for the runbook, and which version of the signed set it was. */
    vouched: z.object({ signers: z.array(z.string()), version: z.int().nullable() }).optional(),
    /** The program that began the run; `bundle` is the SHA-256 of its package's manifest, null when it ran from its source. */
    blackstart: z.object({ version: z.string(), bundle: z.string().nullable() }).optional(),
    /** What was marked as down on this laptop when a live run began, or what a drill simulates as down; beside it the runbook says what is lost. */
    dead: z.array(z.string()).optional(),
    /** What readiness had last found wrong with backups of this runbook. */
    faults: z.array(ObservedFault.extend({ check: Id })).optional(),
    run_dir: z.string(),
    /** What has happened, in the operator's words. */
    what: z.string().optional(),
    /** The incident that it is a part of. */
    incident: RunIncident.optional(),
    /** The run of another laptop that this one goes on with; `events`: that run's entries, byte for byte, a line each. */
    taken_over: TakeoverOrigin.extend({ events: Blob }).optional(),
  }),
  /** Outputs that came with a run that was taken over. */
  defineEvent('run.evidence', { blobs: z.array(Blob) }),
  defineEvent('run.resumed', {
    operator: z.object({ id: z.string(), name: z.string(), role: z.string() }).nullable(),
    pace: RunPace,
    engine: Engine,
  }),
  /** The runbook is not the text any more that the run began with; `snapshot` holds what is carried out from here on, null while the old text is. */
  defineEvent('run.edited', {
    runbooks: z.array(z.object({ id: z.string(), before: Sha256, now: Sha256 })),
    snapshot: Blob.nullable(),
    dropped: z.array(StepPath), // begun, and not in the new text any more
    signature: z.string(), // of the new text
    by: z.string(),
  }),
  /** The process that runs the run left it on purpose; nothing was in effect. */
  defineEvent('run.parked', { why: z.enum(['waiting', 'failed', 'closed']), ...reason }),
  defineEvent('run.paced', { pace: LinePace, by: z.string() }), // a person switched between lines and single steps
  defineEvent('run.restored', { ...step }), // service restored: the RTO clock stops
  defineEvent('run.aborted', { ...reason, by: z.string().optional() }), // asked for; the teardown follows, then `run.finished`
  defineEvent('run.teardown', { ...reason }), // ordinary steps are over, teardown steps begin
  defineEvent('run.finished', { state: z.enum(['succeeded', 'aborted']) }),
  defineEvent('run.outage-corrected', OutageTimeChange.shape), // also after the end
  defineEvent('run.concluded', Closing.omit({ at: true }).shape), // its outage was closed; mostly after the end
  defineEvent('run.noted', { step: StepPath.nullable(), text: z.string(), by: z.string() }),
  defineEvent('run.attached', { step: StepPath.nullable(), name: z.string(), blob: Blob, by: z.string() }),
  /** The operator changes. `statement`: what is done, what runs, what worries (`HandoverNotes`); `note`: signed by both over its digest. */
  defineEvent('run.handed-over', {
    from: z.object({ id: z.string(), name: z.string() }),
    to: z.object({ id: z.string(), name: z.string() }),
    statement: Blob,
    note: Blob,
  }),
  defineEvent('run.joined', { id: z.string(), name: z.string(), role: z.string() }),
  defineEvent('run.fault', { ...reason }), // something of ours went wrong; the run goes on or halts, and says so
  defineEvent('time.attested', { time: z.string(), source: z.string(), offset_ms: z.int(), by: z.string() }),
  defineEvent('outage.marked', { dead: z.array(z.string()), by: z.string() }), // the whole set of names that are down
  defineEvent('inject.fired', { inject: Id, by: z.string(), h_ms: z.int().optional() }), // by `schedule` when its time came; `h_ms` on the exercise clock
  ...EXERCISE_EVENTS,
  ...UNPLANNED_EVENTS,
  /** `newest_of`, of a `restore` step: whether the time is that of the newest row, or only that of the copy. */
  defineEvent('rpo.measured', {
    newest_at: z.string(),
    achieved_ms: z.int(),
    newest_of: z.enum(['row', 'copy']).optional(),
    ...step,
  }),
  defineEvent('backup.restored', RestoredCopy.shape),
  /** `asked`: the command that told where the place is, as JSON. `values` are its `{{place.NAME.FIELD}}`. */
  defineEvent('place.pinned', { name: Id, asked: z.string(), values: z.record(z.string(), z.string()) }),
  /** Also outside of a run. It holds for this laptop, until another key of that host is accepted. */
  defineEvent('host.accepted', { ...HostKey.shape, by: z.string(), unattended: z.boolean() }),
  defineEvent('scratch.started', {
    name: Name,
    kind: z.string(),
    values: z.record(z.string(), z.string()),
    isolated: z.boolean().optional(),
  }),
  defineEvent('scratch.gone', { name: Name, checked: z.boolean(), detail: z.string() }),

  /** How a step stood on the laptop from which the run was taken over; `head` is the root of that laptop's record. */
  defineEvent('step.inherited', { ...step, state: StepStatus, run: z.string(), device: z.string(), head: Sha256 }),
  defineEvent('step.called', { ...step, params: z.record(z.string(), z.string()) }), // a call begins: its params are frozen
  /** `lacks`: what the step needs to be up and the outage has taken; it goes on by itself when all of it lives again. */
  defineEvent('step.waiting', {
    ...step,
    for: WaitingFor,
    detail: z.string().optional(),
    lacks: z.array(Id).optional(),
    host_key: HostKey.optional(),
  }),
  defineEvent('step.released', { ...step, typed_id: z.boolean() }), // a person said start
  defineEvent('step.intent', {
    ...step,
    attempt: z.int(),
    purpose: ExecutionPurpose,
    what: z.string(), // one line: the program, the probe, the wait
    argv: CommandTexts.nullable(), // masked; null when it is long and lies in `commands`, or when nothing runs
    commands: Blob.nullable(), // JSON string[][], masked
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
  /** Of a step with `for_each` or actions: a row is about to run, and it has succeeded. `row` is its first column or its title, as written. */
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
    block: z.string(), // hash of the step's block: the measured time belongs to it
    ok: z.boolean(),
    how: ExecutionOutcome,
    exit_codes: z.array(z.int()),
    output: Blob.nullable(),
    judged: AssertionTexts.nullable(), // null when it is long and lies in `assertions`, or when nothing was judged
    assertions: Blob.nullable(), // JSON AssertionResult[]
    assertions_failed: z.int(),
    /** What must hold and could not be judged, in words: a step done by hand prints nothing. */
    unjudged: z.array(z.string()).optional(),
    captures: z.record(z.string(), z.string()),
    duration_ms: z.int(),
    survivors: z.array(z.int()),
    reason: z.string().nullable(), // why not, in words
    said: z.string().optional(), // the last lines that its program printed, masked, where it did not succeed
    /** What the backup suffers from, where the step checked or restored one. */
    fault: ObservedFault.optional(),
  }),
  defineEvent('step.retrying', { ...step, attempt: z.int(), delay_ms: z.int() }), // by rule `on_fail.retry`
  /** Failed before anything was tried; `survivors` when it is a copy of the step that stands in the way. */
  defineEvent('step.halted', { ...step, ...reason, survivors: z.array(Survivor).optional() }),
  defineEvent('step.unknown', {
    ...step,
    attempt: z.int(),
    survivors: z.array(Survivor),
    output: Blob.optional(),
    ...reason,
  }),
  defineEvent('step.survivors', { ...step, killed: z.array(z.int()), gone: z.boolean() }),
  defineEvent('step.simulated', { ...step, outcome: z.enum(['ok', 'fail', 'unknown']), ...reason }),
  defineEvent('step.confirmed', {
    ...step,
    note: z.string().nullable(),
    checklist: z.array(z.boolean()),
    evidence: z.array(Blob.extend({ name: z.string() })),
    by: z.string(),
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
    /** Its own program came to its end while Blackstart was stopped. */
    by_itself: z.boolean().optional(),
    ...reason,
  }), // by hand; `verify`: what must hold is judged next, on what was `pasted` as well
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
  defineEvent('step.repeated', { ...step, ...reason }), // what it had done is gone, so it is done again
  /** A value that it uses has changed, so what people allowed is asked again. `approval_of`: an earlier step whose approval had covered it. */
  defineEvent('step.reconsidered', { ...step, approval_of: StepPath.nullable() }),
  // At a step that was interrupted.
  defineEvent('step.looked', {
    ...step,
    holds: z.boolean().nullable(),
    words: z.string(),
    is_safe_to_retry: z.boolean().optional(),
  }),
  defineEvent('step.unreached', { ...step, ...reason }), // not executed
  defineEvent('step.undone', { ...step, by: z.string(), ...reason }), // asked for; an `undo` intent and result follow
  defineEvent('step.stopped', { ...step, by: z.string(), ...reason }), // a person stops what runs
  defineEvent('step.blocked', { ...step, by: z.string(), ...reason }), // waits for a third party
  defineEvent('step.unblocked', { ...step, by: z.string() }),
  defineEvent('step.service', {
    ...step,
    state: z.enum(['running', 'stopping', 'stopped', 'died']),
    detail: z.string(),
    left: z.object({ pids: z.array(z.int()), stop: z.array(z.string()) }).optional(),
  }), // `left`: it goes on after the run; `stop`, masked, ends it
  /** A person notified an audience, at no step's asking. `passed_over`: channels that stand before this one and are down. */
  defineEvent('comms.told', notification),
  defineEvent('comms.tried', { audience: Id, channel: z.string(), whom: z.string(), by: z.string() }), // nobody was reached by it
  defineEvent('comms.sent', { ...step, ...notification }),
]);
export type RunEventBody = z.infer<typeof RunEventBody>;
export type RunEventType = RunEventBody['type'];
export type RunEventOf<T extends RunEventType> = Extract<RunEventBody, { type: T }>;

/** What the journal adds. `wall` RFC 3339 UTC; `up` milliseconds since boot. */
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

/** A journaled event of a run, or null for events that the run's state does not need (`run.key`, `clock.jump`, …). */
export function readRunEvent(stored: StoredEvent): RunEvent | null {
  const body = RunEventBody.safeParse({ type: stored.type, data: stored.data });
  if (body.success)
    return { ...body.data, seq: stored.seq, wall: stored.wall, boot: stored.boot, up: stored.up, actor: stored.actor };
  if (RUN_EVENT_TYPES.has(stored.type))
    throw new Error(`journal entry ${stored.seq} (${stored.type}) is invalid: ${body.error.message}`);
  return null;
}

const RUN_EVENT_TYPES: ReadonlySet<string> = new Set(RunEventBody.options.map((option) => option.shape.type.value));
