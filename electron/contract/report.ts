/**
 * The report of a run, from which all output formats are generated. Its fourteen sections are the ones that auditors
 * ask for (DORA Art. 11, 12, 25; ISO 22301 §8.5; NIST SP 800-34, 800-84 §6.5; HSEEP; PCI DSS 3.7; SOC 2 A1.3).
 * `null` means that the audit log has no data, and an empty list means that there were none. Values are never guessed.
 */
import { z } from 'zod';
import { RecordedHotWash } from './after-action.ts';
import { AssertionResult } from './assertion.ts';
import { CheckResult } from './readiness.ts';
import {
  FactCorrection,
  DeclaredRunType,
  ReportRole,
  ReportActionItem,
  Attribution,
  Severity,
  RecoveryTrigger,
} from './report-facts.ts';
import { ReportSignature, RevisionSignatures } from './report-signature.ts';
import { ApprovalView, AttachmentView, NoteView, TimelineSpan, StepStatus, StepOrigin, HandoverView } from './run.ts';
import { StepPath } from './run/step-path.ts';
import { SignatureState } from './runbook.ts';
import { ExerciseView, InjectView } from './tabletop/view.ts';
import { Mode, ReadinessState, RunStatus } from './vocabulary.ts';
import { TakeoverOrigin } from './run/summary.ts';
import { StartCorrection } from './start-correction.ts';
import { IncidentSummary } from './incident-summary.ts';
import { ExerciseOutcome } from './tabletop/result.ts';
import { HealthReport } from './health-results.ts';
import { RunCoverage } from './recovery-time.ts';
import { RebuildProgress } from './rebuild.ts';
import { SiteScreenshot } from './rebuilt-site.ts';
import { RunOutcome } from './run/conclusion.ts';
import { Finding } from './findings.ts';
import { WalkAnswer } from './run/walk.ts';

const Seconds = z.number().nullable();
const Instant = z.string().nullable();
const Text = z.string().nullable();
/** Entered by a person, or null if not provided. */
const ManualEntries = z.array(z.string()).nullable();

/**
 * `simulated`: given in a tabletop exercise. `other-laptop`: given before a takeover, so the key is in that laptop's
 * bundle.
 */
export const ApprovalSignature = z.discriminatedUnion('state', [
  z.object({ state: z.literal('valid'), note: z.string(), vkey: z.string() }),
  z.object({ state: z.enum(['invalid', 'simulated', 'other-laptop']) }),
]);
export type ApprovalSignature = z.infer<typeof ApprovalSignature>;

export const ReportStep = z.object({
  number: z.int(),
  id: StepPath,
  title: z.string(),
  phase: z.string(),
  kind: z.string(),
  state: StepStatus,
  verdict: z.enum(['pass', 'fail', 'not executed', 'simulated', 'open']),
  target_s: Seconds,
  measured_s: Seconds,
  /** The schedule at the start of the run, from the critical path over budgets and previously measured times. */
  planned_start: Instant,
  planned_end: Instant,
  started_at: Instant,
  finished_at: Instant,
  tool_s: z.number(),
  human_s: z.number(), // time spent on manual work
  executor: Text,
  /** `signature` is absent for a rejection and in reports from releases f91b718 and 85f2703. */
  approvers: z.array(ApprovalView.extend({ signature: ApprovalSignature.optional() })),
  commands: z.array(z.array(z.string())), // resolved and masked
  place: z.string().optional(),
  /** Set for a step with several commands. */
  actions: z
    .array(z.object({ title: z.string(), commands: z.array(z.array(z.string())), done: z.boolean() }))
    .optional(),
  /** For a step with a table, the values substituted for each `‹COLUMN›` in its commands. */
  rows: z.array(z.object({ values: z.record(z.string(), z.string()), done: z.boolean() })).optional(),
  /** `version` is the version that the readiness checks found, or null if no check covered the program. */
  tools: z.array(z.object({ program: z.string(), version: Text, sha256: Text })),
  exit_codes: z.array(z.int()),
  output: z.object({ sha256: z.string(), size: z.int() }).nullable(),
  assertions: z.array(AssertionResult),
  attempts: z.int(),
  point_of_no_return: z.boolean(),
  said: z.string().optional(), // last lines of output, if the program failed
  deviation: Text, // override, skip, deferral, manual completion, retry etc., with the reason
  there: StepOrigin.optional(), // set if the step ran on the original laptop before a takeover
});
export type ReportStep = z.infer<typeof ReportStep>;

/** A stage of the run. `steps` includes steps on branches that were not taken. */
export const ReportLine = z.object({
  number: z.int(),
  title: z.string(),
  state: z.enum(['done', 'partly done', 'simulated', 'failed', 'not run', 'not restored', 'not needed', 'open']),
  target_s: Seconds,
  measured_s: Seconds,
  steps: z.array(StepPath),
});
export type ReportLine = z.infer<typeof ReportLine>;

/** `ran` and `error` are the results of a step that Blackstart has run. */
const WalkResult = z.enum([...WalkAnswer.options, 'ran', 'error', 'not-run']);

export const WalkedReportStep = z.object({
  number: z.int(),
  title: z.string(),
  owner: Text,
  result: WalkResult,
  option: Text, // the selected option of a decision
  note: Text,
  is_action_item: z.boolean(),
  measured_s: Seconds,
  planned_s: Seconds,
  last: z.object({ result: WalkResult, measured_s: Seconds }).nullable(),
});
export type WalkedReportStep = z.infer<typeof WalkedReportStep>;

const LeftOutStep = z.object({ id: StepPath, number: z.int(), title: z.string(), why: z.string() });

/** A recovery key that was verified or used, with the details that PCI DSS 3.7.6–3.7.8 requires. */
export const EscrowedKey = z.object({
  key: z.string(),
  version: Text,
  at: Instant,
  purpose: Text,
  level: Text, // L0 to L5
  strength: Text, // verification strength: authenticated, structural or none
  commitment: z.enum(['match', 'no match']).nullable(), // whether the reconstructed key matches its fingerprint
  quorum: z.object({ needed: z.int(), present: z.int(), verified: z.int().nullable() }).nullable(),
  shares: z.array(
    z.object({
      index: z.string(), // share number (x)
      custodian: Text,
      commitment: z.enum(['match', 'no match']).nullable(),
      seal_before: Text, // bag number and seal condition
      seal_after: Text,
    }),
  ),
  destruction: Text, // how the reconstructed key material was destroyed
  witnesses: z.array(z.string()),
  result: z.string(),
});
export type EscrowedKey = z.infer<typeof EscrowedKey>;

const Identity = z.object({
  run: z.string(),
  type: z.union([Mode, DeclaredRunType]),
  title: z.string(),
  system: z.string(),
  scenario: z.string(),
  severity: Severity,
  trigger: RecoveryTrigger.nullable(),
  quarter: z.string(),
  state: RunStatus,
  runbook: z.object({
    id: z.string(),
    owner: z.string(),
    version: z.string(),
    sha256: z.string(),
    reviewed: z.string(),
    signature: SignatureState,
  }),
  /**
   * The Blackstart build that started the run. `bundle_sha256` identifies its signed package. It is null, with
   * `version` set, if Blackstart ran from source.
   */
  blackstart: z.object({ version: Text, bundle_sha256: Text }),
});

const Scope = z.object({
  components: z.array(z.string()),
  data_classes: z.array(z.string()),
  third_parties: ManualEntries,
  environment: z.string(),
  segregation: z.string(),
  params: z.record(z.string(), z.string()),
  exclusions: z.array(z.object({ what: z.string(), reason: z.string() })),
  compliance: z.array(z.string()),
});

const Objectives = z.object({
  rto_s: Seconds,
  rpo_s: Seconds,
  recommended: z.boolean(),
  success: z.array(z.string()),
  assumptions: ManualEntries,
  classes: z.array(z.object({ title: z.string(), rto_s: Seconds, rpo_s: Seconds })),
});

/** `from` and `to` are the person's first and last appearance in the audit log, or were entered manually. */
export const ReportPerson = z.object({
  id: Text,
  name: z.string(),
  is_authenticated: z.literal(false).exactOptional(), // an operator who gave no passphrase
  part: ReportRole,
  role: z.string(),
  organisation: Text,
  from: Instant,
  to: Instant,
});
export type ReportPerson = z.infer<typeof ReportPerson>;

const Activation = z.object({
  outage_at: Instant,
  outage_corrections: z.array(StartCorrection).optional(), // oldest first
  declared_at: Instant,
  declared_by: Text,
  criterion: Text,
  criterion_met: Text,
  restored_at: Instant,
  finished_at: Instant,
  deactivated_at: Instant,
  deactivated_by: Text,
});

const ReportData = z.object({
  backups: z.array(
    z.object({
      check: z.string(),
      id: z.string(),
      location: z.string(),
      taken_at: Instant,
      sha256: Text,
      size: z.number().nullable(),
      level: z.string(),
      checked_at: Instant,
      /** Number of the step that restored this backup. Absent if the backup was only checked. */
      restored_by: z.int().optional(),
      /** The earlier restore test or check that `level` comes from, if that is not `check`. */
      checked_by: z.string().optional(),
      /** That test read the files without extracting them. */
      is_read_only: z.literal(true).optional(),
    }),
  ),
  reconciliation: z.array(z.object({ what: z.string(), ok: z.boolean(), expected: z.string(), actual: z.string() })),
  newest_row: Instant,
  /** Set if `newest_row` is not the time of a row, but the end of the WAL archive or the time of the backup. */
  newest_of: z.enum(['wal', 'copy']).optional(),
  keys: z.array(z.object({ secret: z.string(), source: z.string(), fingerprint: Text, length: z.int() })),
});

const Objective = z.object({ target_s: Seconds, achieved_s: Seconds, met: z.boolean().nullable() });
const Results = z.object({
  rto: Objective,
  /** `stated_by` names the person who gave the time of the restored data, if it was not measured. */
  rpo: Objective.extend({ has_no_data: z.literal(true).optional(), stated_by: z.string().optional() }),
  /** What the recovery time covers. Absent in a tabletop exercise, and in reports from earlier versions. */
  coverage: RunCoverage.optional(),
  clocks: z.object({ tool_s: z.number(), human_s: z.number(), blocked_s: z.number() }),
  /** Null if no objective was measured, or if the run did not get far enough to be evaluated. */
  met: z.boolean().nullable(),
  verdict: z.string(),
  /** What `met` and `verdict` come from. Absent for a tabletop exercise or an unfinished run, and in earlier reports. */
  judgement: RunOutcome.optional(),
  /** Why each overridden step had failed, and why the run continued. Absent if there is none. */
  overrides: z.array(z.string()).optional(),
  verdict_by: z.string(),
  outcome: ExerciseOutcome.optional(), // tabletop exercises only
});

export const ReportMessage = z.object({
  audience: z.string(),
  channel: Text,
  due_at: Instant,
  sent_at: Instant,
  text: z.string(),
  reached: z.string(),
  passed_over: z.array(z.string()).optional(),
});
export type ReportMessage = z.infer<typeof ReportMessage>;

const Integrity = z.object({
  entries: z.int(),
  head: z.object({ size: z.int(), hash: z.string() }),
  /** The latest signed checkpoint, which printouts and other laptops can compare with the audit log. */
  checkpoint: z.object({ size: z.int(), hash: z.string(), words: z.string(), note: z.string() }).nullable(),
  /** Witnesses that have cosigned a checkpoint of this audit log. `size` is the number of entries covered. */
  witnessed: z.array(z.object({ name: z.string(), size: z.int(), at: Instant })),
  checkpoints: z.array(z.object({ seq: z.int(), at: z.string(), reason: z.string() })), // checkpoints made during this run
  signatures: z.array(z.object({ what: z.string(), key: z.string() })), // the keys that sign this run's audit log
  verified: z.boolean().nullable(),
  device: z.string(),
  device_key: z.string().optional(), // how the key is protected; set if it was locked during the run
  clock: z.object({
    source: Text, // the reference that a check or a person compared the clock with
    offset_s: z.number().nullable(),
    /** Duration of the run within one boot, by the wall clock and by the monotonic clock. */
    wall_ms: z.int().nullable(),
    monotonic_ms: z.int().nullable(),
    events: z.array(z.object({ at: z.string(), what: z.string() })),
  }),
  masked: z.array(z.string()),
  attachments: z.array(AttachmentView),
  /**
   * If set, the report files must carry a signature over their bytes. Absent in reports from releases f91b718 and
   * 85f2703.
   */
  files_signed: z.literal(true).optional(),
});

/** Fields that were added to the view later are optional here, so that previously signed reports stay valid. */
export const ReportedExercise = ExerciseView.partial({ end_ms: true, in_debrief: true }).extend({
  injects: z.array(InjectView.partial({ for: true, questions: true, note: true, after: true })),
});
export type ReportedExercise = z.infer<typeof ReportedExercise>;

export const Report = z.object({
  blackstart_report: z.literal(1),
  generated_at: z.string(),
  generated_with: z.string(), // Blackstart version; other versions may render the same report differently
  /**
   * The whole incident, for a live run and for the last run of a rehearsal of several systems. Absent in reports from
   * earlier versions.
   */
  outage: IncidentSummary.optional(),
  identity: Identity,
  scope: Scope,
  objectives: Objectives,
  people: z.array(ReportPerson),
  /** Operator handovers. `signed` is true if both operators' signatures are valid. Absent if there was no handover. */
  handovers: z.array(HandoverView.extend({ signed: z.boolean() })).optional(),
  activation: Activation,
  readiness: z.object({
    state: ReadinessState.nullable(),
    at: Instant,
    checks: z.array(CheckResult.extend({ age_s: Seconds })),
  }),
  execution: z.array(ReportStep),
  not_executed: z.array(z.object({ id: StepPath, title: z.string(), why: z.string() })),
  lines: z.array(ReportLine).optional(), // absent in reports from earlier versions
  /**
   * For a rehearsal: `not_proven` lists steps on its path that did not succeed the way a live run would execute them,
   * and `not_taken` lists steps on other branches.
   */
  not_proven: z.array(LeftOutStep.extend({ proven_by: z.string() })).optional(),
  not_taken: z.array(LeftOutStep).optional(),
  /** Set for an attended rehearsal. `last` is the rehearsal that its steps are compared with. */
  walk: z
    .object({
      steps: z.array(WalkedReportStep),
      last: z.object({ run: z.string(), at: z.string(), recovery_s: Seconds }).nullable(),
    })
    .optional(),
  rebuild: RebuildProgress.optional(),
  /** What the system carries after a live run. Unlike `findings`, these are not action items. */
  carried_findings: z.array(Finding).optional(),
  health_checks: HealthReport.optional(),
  site_screenshot: SiteScreenshot.optional(),
  data: ReportData,
  results: Results,
  communications: z.object({
    messages: z.array(ReportMessage),
    /** Failed contact attempts. Absent if every attempt reached someone. */
    tried: z
      .array(z.object({ audience: z.string(), channel: z.string(), whom: z.string(), at: z.string(), by: z.string() }))
      .optional(),
    regulator: z.object({ authority: z.string(), at: z.string(), by: Text, reference: Text }).nullable(),
  }),
  findings: z.array(ReportActionItem),
  hot_wash: RecordedHotWash.nullable().optional(),
  escrow: z.array(EscrowedKey),
  approval: z.object({
    author: z.string(),
    reviewer: Text,
    reviewed: z.string(), // review date stated in the runbook
    compliance: ReportSignature.nullable(), // the compliance officer's latest signature
    retention: Text,
    next_due: Instant,
    revision: z.object({ number: z.int(), issued_at: Instant }), // a revision that is not issued is a draft
    /** Signatures on this revision. They are excluded from the digest, because each of them contains it. */
    signatures: z.array(ReportSignature),
    earlier: z.array(RevisionSignatures),
    corrections: z.array(FactCorrection),
  }),
  integrity: Integrity,
  deviations: z.array(z.object({ at: Instant, step: z.string(), what: z.string(), who: z.string() })),
  notes: z.array(NoteView),
  timeline: z.object({
    spans: z.array(TimelineSpan),
    lanes: z.array(z.object({ step: StepPath, lane: z.int(), number: z.int() })),
    injects: z.array(z.object({ id: z.string(), title: z.string(), at: z.string(), by: z.string() })),
  }),
  /**
   * Attribution of manually entered fields, keyed by path (`activation.criterion_met`). These are shown separately from
   * measured values.
   */
  said: z.record(z.string(), Attribution),
  exercise: ReportedExercise.nullable().optional(), // tabletop exercises only
  /** For a tabletop exercise, the subset of `findings` that it raised. Absent in reports from earlier versions. */
  improvement_plan: z.array(ReportActionItem).optional(),
  taken_over: TakeoverOrigin.optional(), // set if the run was taken over from another laptop
});
export type Report = z.infer<typeof Report>;
