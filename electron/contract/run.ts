/**
 * External representations of a run: the stable JSON document (`RUN` on the command line) and the richer view for the
 * renderer.
 */
import { z } from 'zod';
import { HealthReport, OpenResult } from './health-results.ts';
import { RebuildProgress, RebuildVerb } from './rebuild.ts';
import { AssertionResult } from './assertion.ts';
import { ChannelName } from './notification-channel.ts';
import { RunHead } from './run/summary.ts';
import { Id, Timestamp } from './scalars.ts';
import { FacilitatorAction } from './tabletop/plan.ts';
import { ExerciseView } from './tabletop/view.ts';
import { WaitingFor } from './vocabulary.ts';
import { HostKey } from './host-key.ts';
import { Closing } from './closing.ts';
import { ChosenRestorePoint, RestoredPoint } from './restore-points.ts';
import { StepPath } from './run/step-path.ts';
import {
  ChangedValue,
  CommandTarget,
  CommandView,
  SentStatus,
  StepOrTerminal,
  AD_HOC_COMMANDS,
  ValueView,
} from './run/unplanned.ts';
import { Operator } from './run/operator.ts';
import { CreatedRole } from './run/created-roles.ts';
import { Finding } from './findings.ts';
import { MAX_WALK_NOTE_LENGTH, WalkAnswer, WalkedStep } from './run/walk.ts';
import { BackupFault } from './readiness.ts';

export const StepStatus = z.enum([
  'pending',
  'waiting',
  'running',
  'succeeded',
  'failed',
  'skipped',
  'deferred',
  'overridden',
  'unknown',
  'not_executed',
]);
export type StepStatus = z.infer<typeof StepStatus>;

const Seconds = z.number().nullable();

/** The laptop on which a step ran before the run was taken over. */
export const StepOrigin = z.object({ device: z.string(), run: z.string(), head: z.string(), state: StepStatus });
export type StepOrigin = z.infer<typeof StepOrigin>;

export const RunStepDocument = z.object({
  id: StepPath,
  kind: z.string(),
  state: StepStatus,
  attempts: z.int(),
  started_at: z.string().nullable(),
  finished_at: z.string().nullable(),
  budget_s: Seconds,
  tool_s: z.number(),
  human_s: z.number(),
  exit_codes: z.array(z.int()),
  assertions: z.array(AssertionResult),
  /**
   * Descriptions of the assertions that could not be evaluated because the step was done manually. Absent if there are
   * none.
   */
  unjudged: z.array(z.string()).optional(),
  /**
   * The step's time window, relative to the incident start. `met` is null until it is decided. Absent if the runbook
   * sets no window.
   */
  due: z.object({ after: z.string().nullable(), by: z.string().nullable(), met: z.boolean().nullable() }).optional(),
  reason: z.string().optional(),
  /** Why an overridden step had failed. `reason` is then the operator's. */
  failure: z.string().optional(),
  /** Last lines of masked output, if the step's program failed. */
  said: z.string().optional(),
  there: StepOrigin.optional(), // set if the step ran on the original laptop before a takeover
  walked: WalkedStep.optional(), // the answer in an attended rehearsal
});
export type RunStepDocument = z.infer<typeof RunStepDocument>;

export const RunDocument = RunHead.extend({
  rebuild: RebuildProgress.optional(),
  health_checks: HealthReport.optional(),
  steps: z.array(RunStepDocument),
});
export type RunDocument = z.infer<typeof RunDocument>;

/** An interval on the timeline. `to` is null while it is ongoing. */
export const TimelineSpan = z.object({
  what: z.enum(['tool', 'human', 'blocked', 'approval', 'halted']),
  step: StepPath,
  attempt: z.int(),
  from: z.string(),
  to: z.string().nullable(),
});
export type TimelineSpan = z.infer<typeof TimelineSpan>;

export const ApprovalView = z.object({
  by: z.string(),
  name: z.string(),
  role: z.string(),
  at: z.string(),
  verdict: z.enum(['approved', 'refused']),
  unattended: z.boolean(),
  reason: z.string().optional(),
});
export const AttachmentView = z.object({
  name: z.string(),
  sha256: z.string(),
  size: z.int(),
  at: z.string(),
  by: z.string(),
  step: StepPath.nullable(),
});

/** A notification channel of an audience, with its current availability. */
export const ChannelView = z.object({
  name: z.string(), // the kind, plus the address if the audience has several of that kind
  kind: ChannelName,
  address: z.string().nullable(),
  dead: z.string().nullable(), // the down service that makes the channel unavailable
  tried: z.array(z.object({ at: z.string(), whom: z.string() })), // failed attempts since the last successful contact
  next: z.boolean(), // the channel to try next
});
export type ChannelView = z.infer<typeof ChannelView>;

/** An audience, with its notification schedule and message draft. */
export const AudienceView = z.object({
  id: Id,
  title: z.string(),
  cadence: z.string(), // display text
  condition: z.string().nullable(), // as written in the runbook
  wanted: z.boolean().nullable(), // null if the condition cannot be evaluated yet
  /**
   * Time on the run's clock. In a tabletop this is the exercise clock, where H+0:00 is the incident start. Null if no
   * update is scheduled.
   */
  due_at: z.string().nullable(),
  due_in_s: z.number().nullable(), // relative to when the view was built; negative if overdue
  /** `at` is real time. `late_s` is null if the message had no due time. */
  told: z.array(
    z.object({
      at: z.string(),
      h_ms: z.int().optional(),
      channel: z.string(),
      reached: z.string(),
      late_s: z.number().nullable(),
    }),
  ),
  channels: z.array(ChannelView),
  draft: z.string(), // may start with a subject line
  unknown: z.array(z.string()), // variables in the draft that have no value
});
export type AudienceView = z.infer<typeof AudienceView>;

export const HandoverView = z.object({
  at: z.string(),
  from: z.string(),
  to: z.string(),
  done: z.string(),
  running: z.string(),
  worries: z.string(),
});

/** A step as shown on the Run screen, with secrets masked. */
export const StepView = RunStepDocument.extend({
  /** A retry leaves out the corrupt files that `reason` names. */
  has_corrupt_files: z.literal(true).optional(),
  /** What is wrong with the backup that the step has checked or restored. */
  fault: BackupFault.optional(),
  title: z.string(),
  number: z.int(),
  phase: z.string(),
  lane: z.int(), // 0 is the main lane
  role: z.string().nullable(),
  prose: z.string(), // Markdown with templates resolved
  needs: z.array(StepPath),
  point_of_no_return: z.boolean(),
  /** In this run, its command waits for one confirmation. */
  confirm_first: z.literal(true).optional(),
  /** Its `at_step` parameters that have a value. The command may only get them through its environment. */
  entered: z.array(z.object({ label: z.string(), value: z.string() })).optional(),
  waiting_for: WaitingFor.nullable(),
  waiting_since: z.string().nullable(),
  /**
   * The command that will run or has run, as one argv per pipeline stage. Secrets appear as `‹secret NAME, N bytes›`.
   */
  commands: z.array(z.array(z.string())),
  /** Display name of the step's target. */
  place: z.string().optional(),
  /**
   * Set for a step with a table or several actions. With a table, `commands` has `‹COLUMN›` placeholders where the rows
   * differ.
   */
  rows: z
    .array(
      z.object({
        name: z.string(),
        done: z.boolean(),
        values: z.record(z.string(), z.string()),
        commands: z.array(z.array(z.string())),
        env: z.record(z.string(), z.string()),
      }),
    )
    .optional(),
  /** Environment variables that the step sets, with secrets masked as above. */
  env: z.record(z.string(), z.string()),
  /**
   * Prompt labels of the secrets that the user typed for this step, any of which may be wrong. Absent if there are
   * none.
   */
  typed_secrets: z.array(z.string()).optional(),
  /** Programs that were not found on the last attempt. */
  missing: z.array(z.string()),
  /** The folders searched for the first missing program, if none contains a file with that name. */
  searched: z.array(z.string()).optional(),
  /**
   * Description of the step's fallback and the services that must be down to trigger it. Null if it has no fallback.
   */
  other_way: z.object({ when_dead: z.array(z.string()), words: z.string() }).nullable(),
  simulated: z.boolean(),
  expected: z.array(z.string()), // descriptions of the assertions, before evaluation
  output: z.object({ sha256: z.string(), size: z.int() }).nullable(),
  last_output_at: z.string().nullable(),
  quiet_since: z.string().nullable(), // set once the no-output warning has fired
  pid: z.int().nullable(),
  suspects: z.array(
    z.object({
      symptom: Id,
      see: z.string(),
      cause: z.string(),
      fix: z.string(),
      evidence: z.array(z.object({ stance: z.enum(['for', 'against', 'ruled-out']), text: z.string() })),
    }),
  ),
  gotos: z.array(StepPath),
  fallback: StepPath.optional(), // the `on_fail` destination of a failed step, while it is still reachable
  approvals: z.array(ApprovalView),
  /** `again_of` is the step whose approval is requested again because a parameter has changed. */
  approvals_needed: z
    .object({ quorum: z.int(), by: z.array(z.string()), not_self: z.boolean(), again_of: StepPath.optional() })
    .nullable(),
  /**
   * Result of inspecting a step that was interrupted or is waiting for a condition. `holds` is null if there is nothing
   * to check.
   */
  looked: z
    .object({ holds: z.boolean().nullable(), words: z.string(), is_safe_to_retry: z.boolean().optional() })
    .optional(),
  captures: z.record(z.string(), z.string()),
  forecast: z.object({ start: z.string(), end: z.string() }).nullable(),
  undoable: z.boolean(),
  not_needed: z.boolean().optional(), // will be skipped because of a decision or the mode
  off_path: z.boolean().optional(), // on a branch that is not taken; already skipped or will be
  teardown: z.boolean().optional(), // a cleanup step, or part of a call that is one
  destructive: z.string().optional(), // when pacing by stage, the linter's warning for a pending command
  starts_line: z.boolean().optional(), // starting or answering it runs the rest of its stage
  restores_service: z.boolean().optional(), // stops the RTO clock
  is_health_check: z.boolean().optional(),
  check_result: OpenResult.optional(), // set if one of its health checks has not passed, whatever its state
  is_walked: z.boolean().optional(), // in this attended rehearsal, people do it or talk it through
  is_restore: z.boolean().optional(), // loads a backup
  by_person: z.boolean().optional(), // skipped by the operator
  by_hand: z.boolean().optional(), // marked as done manually
  is_verified: z.boolean().optional(), // all of its assertions passed after that
  substituted: z.boolean().optional(), // this rehearsal runs a different command than a live recovery
  verb: RebuildVerb.optional(), // set for a step of kind `rebuild`
  differs: z.enum(['not-ready', 'at-risk']).optional(), // the worst open difference that the step `compare` found
  shortfall: z.enum(['not-restored', 'partial']).optional(), // its data is left out, or it only installs the jobs
  is_conditional: z.boolean().optional(), // a pending step of a rebuild that is usually left out or already answered
  tty: z.boolean().optional(), // the program runs in its own terminal and accepts input
  /** The prompt for the operator, by step kind. */
  asks: z
    .discriminatedUnion('kind', [
      z.object({
        kind: z.literal('decide'),
        question: z.string(),
        options: z.array(z.object({ id: Id, label: z.string() })),
      }),
      z.object({
        kind: z.literal('manual'),
        confirm: z.string(),
        checklist: z.array(z.string()),
        evidence: z.string().nullable(),
      }),
      z.object({ kind: z.literal('secret'), secret: z.string(), sources: z.array(z.string()), prompt: z.string() }),
      z.object({
        kind: z.literal('notify'),
        audience: z.string(),
        draft: z.string(),
        channels: z.array(z.string()),
        unknown: z.array(z.string()).optional(),
        of: z.array(ChannelView).optional(),
      }),
      z.object({
        kind: z.literal('parameter'),
        name: z.string(), // `CALL/NAME` in a called runbook
        label: z.string(),
        example: z.string().nullable(),
        choices: z.array(z.string()),
      }),
      z.object({ kind: z.literal('attest'), statement: z.string() }),
      HostKey.extend({ kind: z.literal('host-key') }),
    ])
    .nullable(),
});
export type StepView = z.infer<typeof StepView>;

/** Changes to a run's runbook since the run started or since an edit was last adopted. */
export const EditedRunbook = z.object({
  runbooks: z.array(z.object({ id: z.string(), before: z.string(), now: z.string() })), // SHA-256 of each version
  changed: z.array(StepPath), // not run yet, so the new version would apply
  added: z.array(StepPath),
  removed: z.array(StepPath),
  done: z.array(StepPath), // already run under the old version and not affected
  problem: z.string().nullable(), // why the new version cannot be adopted
});
export type EditedRunbook = z.infer<typeof EditedRunbook>;

/** The host or cluster in the system file, and the one that a run restores to. They are equal if it restores in place. */
export const SiteChange = z.object({ old: z.string().nullable(), new: z.string() });

export const NoteView = z.object({ at: z.string(), by: z.string(), text: z.string(), step: StepPath.nullable() });

/** Whether Enter starts a whole stage (`lines`) or a single step. */
export const StagePace = z.enum(['lines', 'steps']);

/** Everything that the Run screen shows, derived from the journal events. */
export const RunView = RunDocument.extend({
  title: z.string(),
  system: z.string(),
  seq: z.int(), // sequence number of the last applied event
  signature: z.string(),
  operator: Operator.nullable(),
  /** Everybody who has operated the run, as they are shown, starting with the first. */
  operators: z.array(z.string()).optional(),
  present: z.array(z.object({ id: z.string(), name: z.string(), role: z.string() })),
  /** `started_at` is when the operator started the stage. */
  phases: z.array(
    z.object({ id: z.string(), title: z.string(), budget_s: Seconds, started_at: z.string().optional() }),
  ),
  pace: StagePace.optional(), // absent in a tabletop and if the runbook is not paced by stage
  steps: z.array(StepView),
  spans: z.array(TimelineSpan),
  params: z.record(z.string(), z.string()),
  /** Only populated for an unfinished run that is not a tabletop exercise. */
  values: z.array(ValueView).default([]),
  changed_values: z.array(ChangedValue).default([]),
  /** Host addresses with which a live data restore started, where they differ from the system file. */
  moved_hosts: z.array(ChangedValue).optional(),
  copies: z.array(ChosenRestorePoint).default([]),
  restored: z.array(RestoredPoint).default([]),
  rebuild: RebuildProgress.optional(),
  health_checks: HealthReport.optional(),
  created_roles: z.array(CreatedRole).optional(),
  site: SiteChange.optional(), // only in a live run whose target is known
  what: z.string().optional(),
  aborted: z.string().optional(), // the abort reason
  put_back: z.array(z.string()).optional(), // after an abort, how to put back the data that was replaced
  /** A step forgets its approvals when a parameter changes. Absent if there were none. */
  approval_history: z
    .array(ApprovalView.pick({ name: true, at: true, verdict: true }).extend({ title: z.string() }))
    .optional(),
  interruptions: z.int().default(0), // number of crashes
  closing: Closing.optional(), // set once the incident is closed
  /** Targets for ad-hoc commands. Only populated in a live run. */
  targets: z.array(CommandTarget).default([]),
  commands: z.array(CommandView).default([]),
  status_updates: z.array(SentStatus).default([]),
  notes: z.array(NoteView),
  attachments: z.array(AttachmentView),
  dead: z.array(z.string()), // services that are down
  lost: z.array(z.string()).optional(), // services that the runbook assumes to be lost
  injects: z.array(z.string()), // injects fired so far
  survivors: z.array(z.object({ step: StepPath, pid: z.int(), what: z.string() })),
  current: StepPath.nullable(), // the step that needs the operator's attention
  lookout: z.array(z.string()), // warnings such as overrides, clock jumps and unattended approvals
  wrong_clock: z.string().optional(), // the warning about this laptop's clock at the start; also in `lookout`
  findings: z.array(Finding).optional(), // what the system carries after a live run, with the acceptances of that time
  open_warnings: z.array(z.string()).optional(), // such as a stale snapshot; also at the end of `lookout`
  disk_problem: z.string().optional(), // why the journal cannot be written; also first in `lookout`
  begun_at: z.string().optional(),
  restored_at: z.string().nullable(),
  forecast_restored: z.string().nullable().optional(), // null once service is restored or the run has ended
  /** Estimated time until service is restored, assuming no further failures. */
  work_left_s: Seconds.default(null),
  slack_s: Seconds,
  messages: z.array(
    z.object({
      audience: z.string(),
      due_at: z.string(),
      sent_at: z.string().nullable(),
      channel: z.string().nullable(),
    }),
  ),
  audiences: z.array(AudienceView).default([]),
  handovers: z.array(HandoverView).default([]),
  checkpoint_words: z.string().nullable(),
  exercise: ExerciseView.optional(), // tabletop exercises only
  resumable: z.boolean().optional(), // unfinished and not owned by a process; the next action resumes it
  in_terminal: z.boolean().optional(), // owned by a CLI process, so the window is read-only
  /** Absent if the runbook is unchanged. Resuming with `runbook: 'new'` adopts the edited version. */
  edited: EditedRunbook.optional(),
});
export type RunView = z.infer<typeof RunView>;

/** Maximum length of pasted output. Longer output must be attached as a file. */
export const MAX_PASTED_CHARACTERS = 1024 * 1024;

/** Output and exit code of a step's command that was run on another machine. */
export const PastedResult = z.object({
  output: z.string().max(MAX_PASTED_CHARACTERS, 'The pasted output exceeds 1 MiB. Attach it as a file instead.'),
  exit_code: z.int().min(0).max(255),
});

const Words = z.string().max(4000);
const HANDOVER_WORDS = { done: Words, running: Words, worries: Words };

/** An operator action on a run. The engine responds with the new view or a rejection. */
export const RunCommand = z.discriminatedUnion('do', [
  z.object({ do: z.literal('start'), step: StepPath, typed_id: z.string().optional() }),
  z.object({
    do: z.literal('confirm'),
    step: StepPath,
    note: z.string().optional(),
    checklist: z.array(z.boolean()).optional(),
    evidence: z.array(z.string()).optional(),
  }),
  z.object({ do: z.literal('enter'), step: StepPath, name: z.string(), value: z.string().max(1024) }),
  /** Answers a step of an attended rehearsal. A decision also needs its `option`. */
  z.object({
    do: z.literal('walk'),
    step: StepPath,
    answer: WalkAnswer,
    option: Id.optional(),
    note: z.string().max(MAX_WALK_NOTE_LENGTH).optional(),
    is_action_item: z.boolean().optional(),
  }),
  z.object({ do: z.literal('decide'), step: StepPath, option: Id }),
  z.object({ do: z.literal('approve'), step: StepPath, person: z.string(), passphrase: z.string() }),
  z.object({ do: z.literal('refuse'), step: StepPath, person: z.string(), passphrase: z.string(), reason: z.string() }),
  z.object({ do: z.literal('secret'), step: StepPath, value: z.union([z.string(), z.instanceof(Uint8Array)]) }),
  /** Reconstructs a recovery key from share files. The key is only stored in the run's memory handle. */
  z.object({
    do: z.literal('quorum'),
    step: StepPath,
    shares: z.array(z.string()).max(255),
    typed: z.array(z.string().max(65_536)).max(255).optional(),
    passphrase: z.instanceof(Uint8Array).optional(),
  }),
  z.object({ do: z.literal('sent'), step: StepPath, channel: z.string(), reached: z.string(), text: z.string() }),
  /** Records a scheduled update to an audience that no step requested. */
  z.object({ do: z.literal('tell'), audience: Id, channel: z.string().min(1), reached: z.string(), text: z.string() }),
  /** Records a failed contact attempt, which moves the audience on to its next channel. */
  z.object({ do: z.literal('not-reached'), audience: Id, channel: z.string().min(1), whom: z.string() }),
  /** Hands the run over to another operator. Both sign the handover notes. */
  z.object({
    do: z.literal('handover'),
    outgoing: z.object({ person: z.string(), passphrase: z.string() }),
    incoming: z.object({ person: z.string(), passphrase: z.string() }),
    ...HANDOVER_WORDS,
  }),
  /**
   * `ask_again` discards the secrets that were typed for the step (`typed_secrets`), so that the user is prompted
   * again.
   */
  z.object({
    do: z.literal('retry'),
    step: StepPath,
    reason: z.string().optional(),
    ask_again: z.boolean().optional(),
  }),
  z.object({ do: z.literal('done'), step: StepPath, reason: z.string(), pasted: PastedResult.optional() }),
  z.object({ do: z.literal('skip'), step: StepPath, reason: z.string() }),
  z.object({ do: z.literal('defer'), step: StepPath, reason: z.string() }),
  z.object({ do: z.literal('override'), step: StepPath, reason: z.string() }),
  z.object({ do: z.literal('goto'), step: StepPath, to: StepPath, reason: z.string() }),
  z.object({ do: z.literal('undo'), step: StepPath, reason: z.string() }),
  z.object({ do: z.literal('stop-step'), step: StepPath, reason: z.string() }),
  z.object({ do: z.literal('block'), step: StepPath, reason: z.string() }),
  z.object({ do: z.literal('pace'), pace: StagePace }),
  z.object({ do: z.literal('unblock'), step: StepPath }),
  /** Kills the processes that a crash left behind, or checks again whether they have exited. */
  z.object({ do: z.literal('survivors'), step: StepPath, then: z.enum(['kill', 'look']) }),
  z.object({ do: z.literal('attest'), step: StepPath, note: z.string() }),
  z.object({ do: z.literal('accept-host-key'), step: StepPath, fingerprint: z.string() }),
  /** Replaces the full set of services that are down. */
  z.object({ do: z.literal('mark-dead'), names: z.array(z.string()) }),
  z.object({ do: z.literal('inject'), inject: Id }), // tabletop only: fires the inject now
  z.object({ do: z.literal('exercise'), act: FacilitatorAction }), // tabletop only: a facilitator action
  z.object({ do: z.literal('note'), step: StepPath.nullable(), text: z.string() }),
  z.object({ do: z.literal('attach'), step: StepPath.nullable(), path: z.string() }),
  z.object({ do: z.literal('attest-time'), time: Timestamp, source: z.string() }),
  z.object({ do: z.literal('input'), step: StepOrTerminal, text: z.string() }), // terminal input; never journaled
  z.object({ do: z.literal('abort'), reason: z.string(), by: z.string().optional() }),
  ...AD_HOC_COMMANDS,
]);
export type RunCommand = z.infer<typeof RunCommand>;
