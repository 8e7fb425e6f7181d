/** Schemas for the blocks in a runbook file, and for the parsed runbook that the engine and the renderer use. */
import { z } from 'zod';
import { ChannelName } from './notification-channel.ts';
import { CheckBlock, CheckKindName } from './check.ts';
import { FrontMatter, Param, SandboxSpec, Targets } from './front-matter.ts';
import { RebuildBlock } from './listed-step.ts';
import { Day, Duration, Id, Name } from './scalars.ts';
import { StepBlock } from './step.ts';
import { TypedDay } from './typed-time.ts';
import { WrittenCheck, WrittenStep } from './written-step.ts';
import { SystemFile } from './system.ts';

const PhaseBlock = z.strictObject({ budget: Duration.optional() });
const SymptomsBlock = z
  .array(
    z.strictObject({
      id: Id,
      see: z.string(),
      cause: z.string(),
      fix: z.string(),
      check: Id.optional(),
      automatic: z.boolean().optional(),
    }),
  )
  .min(1);

const Message = z.strictObject({ subject: z.string().optional(), text: z.string() });
export const AudienceBlock = z.strictObject({
  id: Id,
  title: z.string().optional(),
  channels: z
    .array(z.union([ChannelName, z.strictObject({ kind: ChannelName, address: z.string().optional() })]))
    .min(1),
  every: z.union([Duration, z.literal('continuous')]).optional(),
  within: Duration.optional(),
  after: Duration.optional(),
  when: z.string().max(1024).optional(),
  level: z.string().optional(),
  template: z.string().optional(),
  templates: z
    .strictObject({ initial: Message.optional(), update: Message.optional(), resolved: Message.optional() })
    .optional(),
  people: z.string().optional(),
  components: z.array(z.string()).optional(),
});
export type Audience = z.infer<typeof AudienceBlock>;

const InjectExpectation = z.strictObject({
  action: z.string(),
  within: Duration.optional(),
  score: z.int().min(0).max(1000).optional(),
});
export type InjectExpectation = z.infer<typeof InjectExpectation>;

export const InjectBlock = z.strictObject({
  id: Id,
  at: z.string().regex(/^(?:manual|H\+\d{1,3}:[0-5]\d)$/u, 'expected a time such as H+0:45, or "manual"'),
  after: Id.optional(), // fires when this step finishes, or at `at` if that is earlier
  title: z.string(),
  for: z.array(z.string().min(1).max(100)).max(10).optional(), // who it is addressed to, such as IT or legal
  text: z.string().optional(), // read aloud and shown under the heading
  see: z.string().optional(), // heading for participants, if the title gives too much away
  questions: z.array(z.string()).max(10).optional(), // visible to participants
  hints: z.array(z.string()).max(10).optional(), // facilitator only, for when the group is stuck
  note: z.string().optional(), // facilitator only
  affects: z.array(Id).optional(),
  affects_kinds: z.array(CheckKindName).optional(), // affects all checks of these kinds
  outcome: z.enum(['fail', 'unknown']).optional(),
  dead: z.array(Id).optional(), // services to mark as down when it fires
  absent: z.array(Id).optional(), // roles whose holders become unreachable when it fires
  expect: z.union([InjectExpectation, z.array(InjectExpectation).min(1).max(10)]).optional(),
});
export type Inject = z.infer<typeof InjectBlock>;

export function expectationsOf({ expect }: Pick<Inject, 'expect'>): InjectExpectation[] {
  return expect === undefined ? [] : Array.isArray(expect) ? expect : [expect];
}

const FindingsBlock = z
  .array(
    z.strictObject({
      id: Id,
      title: z.string(),
      text: z.string().optional(),
      severity: z.enum(['critical', 'high', 'medium', 'low']).optional(),
      owner: z.string().optional(),
      due: Day.optional(),
      status: z.string().optional(),
    }),
  )
  .min(1);

const IncludeBlock = z.strictObject({
  file: z.string().regex(/^[^./\\:][^/\\:]*$/u, 'expected the name of a file in the runbook folder, without a path'),
});

const FormerPath = z
  .string()
  .regex(/^(?:[a-z][a-z0-9_-]*\/)*(?:[a-z][a-z0-9_-]*|\*)$/u, 'expected STEP, CALL/STEP or CALL/*');
/** Former step ids that answers files can still use. */
const FormerIdsBlock = z.strictObject({
  renamed: z.record(FormerPath, FormerPath).optional(),
  removed: z.array(FormerPath).optional(),
});
const FormerIds = FormerIdsBlock.extend({ checks: z.record(Id, Id).optional() });
export type FormerIds = z.infer<typeof FormerIds>;

const RenamedValues = z.record(Name, Name).optional();
/** The `former.yaml` file next to a system file. It lists old names that commands and answers files can still use. */
export const FormerFile = z.strictObject({
  renamed_values: RenamedValues,
  /** Parameters that are accepted but ignored. Each maps to its type or to its list of choices. */
  unused_values: z
    .record(
      Name,
      z.union([
        z.enum(['string', 'int', 'bool', 'datetime', 'duration', 'file', 'directory', 'host', 'url']),
        z.array(z.string()).min(1),
      ]),
    )
    .optional(),
  /** Services that no step depends on any more. They can still be marked as down. */
  unused_services: z.array(Id).optional(),
  /** Renamed checks. A mapping applies to every runbook that has the new check. */
  checks: FormerIds.shape.checks,
  /** Keyed by the id of a full or partial runbook. */
  runbooks: z.record(Id, FormerIds.extend({ renamed_values: RenamedValues })).optional(),
});
export type FormerFile = z.infer<typeof FormerFile>;

/** A part is a partial runbook: a subset of the steps with its own id. */
const PartBlock = FormerIdsBlock.extend({
  id: Id,
  title: z.string().min(1).max(200),
  scenario: z.string().optional(),
  lost: z.array(Id).optional(),
  targets: Targets.optional(),
  /** Known gaps listed under the part's id. If omitted, the part inherits those of its file. */
  findings: FindingsBlock.optional(),
  rehearsal_emulates: FrontMatter.shape.rehearsal_emulates,
  roles: FrontMatter.shape.roles,
  drills: FrontMatter.shape.drills,
  steps: z.array(Id).min(1),
  /** Steps that always run in this part, regardless of their `when` condition. */
  always: z.array(Id).optional(),
  /** The step that stops the RTO clock for this part, if it differs from the full runbook's. */
  restores_service: Id.optional(),
  checks: z.array(Id).optional(),
  defaults: z.record(Name, z.string()).optional(),
});
export type Part = z.infer<typeof PartBlock>;
/** The fields of a part that lists and the exercise schedule use. */
export const PartSummary = PartBlock.pick({
  id: true,
  title: true,
  targets: true,
  drills: true,
  findings: true,
  rehearsal_emulates: true,
}).strip();

/** The schema for each `yaml TYPE` fenced block, keyed by type. */
export const BLOCKS = {
  phase: PhaseBlock,
  step: WrittenStep,
  rebuild: RebuildBlock,
  check: WrittenCheck,
  symptoms: SymptomsBlock,
  audience: AudienceBlock,
  inject: InjectBlock,
  findings: FindingsBlock,
  include: IncludeBlock,
  part: PartBlock,
  'former-ids': FormerIdsBlock,
} as const;
export type BlockType = keyof typeof BLOCKS;

/** The `contacts.yaml` file next to a runbook. */
export const Contacts = z.record(
  Id,
  z.array(
    z.strictObject({
      name: z.string(),
      role: z.string().optional(),
      organisation: z.string().optional(),
      phone: z.string().optional(),
      email: z.string().optional(),
      sms: z.string().optional(),
      verified: TypedDay.optional(),
    }),
  ),
);
export type Contacts = z.infer<typeof Contacts>;

/**
 * A parsed step: its block, plus the details that follow from its position in the file. `needs` has its default
 * applied.
 */
const StepFields = z.object({
  id: Id,
  title: z.string(),
  prose: z.string(), // Markdown before and after the block
  phase: z.string(), // id of the stage
  line: z.int(), // line number of the heading
  sha256: z.string(), // hash of the step's block, used as the key for measured times
  needs: z.array(Id),
  block: StepBlock,
  /** The block that a rehearsal runs, if the step has a target. */
  rehearsed: StepBlock.optional(),
  /** The block that a rehearsal runs instead if it rebuilds the system on a throwaway host. */
  hosted: StepBlock.optional(),
  /**
   * The source form of a step that names a target. A live run recompiles it with the target addresses as parameters.
   */
  written: WrittenStep.optional(),
  /** Marks the system's health check, and says whether it expects content or only a status. */
  health_check: z.enum(['content', 'status']).optional(),
});
export interface Step extends z.infer<typeof StepFields> {
  id: string;
}
export const Step: z.ZodType<Step> = StepFields;

/** A `##` section. A section without steps is only documentation. */
export const Phase = z.object({
  id: z.string(),
  title: z.string(),
  prose: z.string(),
  line: z.int(),
  budget: Duration.optional(),
  steps: z.array(Id),
});
export type Phase = z.infer<typeof Phase>;

const CheckFields = z.object({
  id: Id,
  line: z.int(),
  block: CheckBlock,
  /** For a generated check, the steps that it was derived from. */
  follows: z.array(Id).optional(),
  /** The source form of the check, as for a step. */
  written: WrittenCheck.optional(),
});
export interface Check extends z.infer<typeof CheckFields> {
  id: string;
}
export const Check: z.ZodType<Check> = CheckFields;

/** A cluster whose context and address are pinned for the duration of a run. */
export const PinnedTarget = z.object({
  name: Id,
  /** Command that prints the context and the address, one per line. */
  ask: z.array(z.string()),
  /** The same command for the pinned context. */
  ask_again: z.array(z.string()),
  kubeconfig: z.string(),
  is_new: z.boolean(),
});
export type PinnedTarget = z.infer<typeof PinnedTarget>;

const ExposedParam = z.union([
  z.object({ place: Id, field: z.string() }),
  z.object({ backup: Id }),
  z.object({ is_time: z.literal(true) }),
  /** It turns steps off. */
  z.object({ is_switch: z.literal(true) }),
  /** The health check URL, with the parameters that its host is derived from. */
  z.object({ follows: z.array(Name) }),
]);
export type ExposedParam = z.infer<typeof ExposedParam>;

/** What a runbook inherits from its system file, in addition to front matter, steps and checks. */
const InheritedSystem = z.object({
  file: z.string(),
  title: z.string(),
  definition: SystemFile.pick({
    blackstart: true,
    system: true,
    title: true,
    targets: true,
    secrets: true,
    backups: true,
    places: true,
    snapshot: true,
    imports: true,
    master_key: true,
    stored_data: true,
    not_needed: true,
    depends_on: true,
    link_speed: true,
    rehearsal: true,
    works: true,
    scripts: true,
  }),
  /** In a live run, the target fields and restore points that are exposed as parameters in its commands. */
  opened: z.record(Name, ExposedParam).optional(),
  /** Names of all parameters of the system. */
  values: z.array(Name),
  /** Parameters for which this runbook sets its own default. */
  own: z.array(Name),
  /** System parameters that this runbook does not use. They are accepted but never prompted for. */
  unasked: z.record(Name, Param),
  renamed: z.record(Name, Name),
  unused_services: z.array(Id).optional(),
  /** Local paths that the system's targets refer to: key files and the locations of live data. */
  files: z.object({ keys: z.array(z.string()), live: z.array(z.string()) }),
  pins: z.array(PinnedTarget),
  /** Whether `prove --all` starts its application. */
  nightly: z.boolean().optional(),
  /** A digest of the steps, targets, backups and health check. Absent if there is no health check. */
  procedure: z.string().optional(),
  /** The same with the address of its site, as earlier releases recorded it. */
  addressed_procedure: z.string().optional(),
  rehearsal: z.object({ pins: z.array(PinnedTarget), scratch: z.record(Name, SandboxSpec) }),
});
export type InheritedSystem = z.infer<typeof InheritedSystem>;

const RunbookFields = z.object({
  path: z.string(),
  sha256: z.string(),
  front: FrontMatter,
  introduction: z.string(), // Markdown before the first `##`
  phases: z.array(Phase),
  steps: z.array(Step), // in file order
  checks: z.array(Check),
  symptoms: SymptomsBlock.or(z.array(z.never()).max(0)),
  audiences: z.array(AudienceBlock),
  injects: z.array(InjectBlock),
  findings: FindingsBlock.or(z.array(z.never()).max(0)),
  system: InheritedSystem.optional(),
  former: FormerIds.optional(),
  parts: z.array(PartSummary).optional(),
  part_of: Id.optional(), // for a partial runbook, the id of the full runbook
});
/** Declared as a named interface because the inferred type is too long for the compiler. */
export interface Runbook extends z.infer<typeof RunbookFields> {
  path: string;
}
export const Runbook: z.ZodType<Runbook> = RunbookFields;

/** Whether a trusted key has signed the runbook's exact bytes. */
export const SignatureState = z.object({
  state: z.enum(['signed', 'unsigned', 'altered', 'untrusted', 'outdated']),
  signers: z.array(z.string()),
  version: z.int().optional(),
  reason: z.string().optional(),
});
export type SignatureState = z.infer<typeof SignatureState>;

export const LintFinding = z.object({
  rule: z.string(),
  severity: z.enum(['error', 'warning']),
  line: z.int(),
  column: z.int(),
  message: z.string(),
  fix: z.string(),
});
export type LintFinding = z.infer<typeof LintFinding>;
export const LintReport = z.object({
  files: z.array(
    z.object({ path: z.string(), id: z.string().nullable(), sha256: z.string(), findings: z.array(LintFinding) }),
  ),
  errors: z.int(),
  warnings: z.int(),
});
export type LintReport = z.infer<typeof LintReport>;
