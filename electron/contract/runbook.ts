/** A runbook: the blocks of its file, and the whole as the engine reads it and the page shows it. */
import { z } from 'zod';
import { ChannelName } from './notification-channel.ts';
import { CheckBlock, CheckKindName } from './check.ts';
import { FrontMatter, Param, ScratchSpec, Targets } from './front-matter.ts';
import { Day, Duration, Id, Name } from './scalars.ts';
import { StepBlock } from './step.ts';
import { TypedDay } from './typed-time.ts';
import { WrittenCheck, WrittenStep } from './written-step.ts';
import { SystemFile } from './system.ts';

export const PhaseBlock = z.strictObject({ budget: Duration.optional() });
export const SymptomsBlock = z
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
export type Symptom = z.infer<typeof SymptomsBlock>[number];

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
  at: z.string().regex(/^(?:manual|H\+\d{1,3}:[0-5]\d)$/u, 'an inject comes at H+0:45 or is manual'),
  after: Id.optional(), // it comes when this step is over, or at its time if that is earlier
  title: z.string(),
  for: z.array(z.string().min(1).max(100)).max(10).optional(), // who is asked, such as IT or legal
  text: z.string().optional(), // read aloud, and shown under the heading
  see: z.string().optional(), // what participants see as the heading, where the title says too much
  questions: z.array(z.string()).max(10).optional(), // the participants see them
  hints: z.array(z.string()).max(10).optional(), // for a table that is stuck; only the facilitator sees them
  note: z.string().optional(), // only the facilitator sees it
  affects: z.array(Id).optional(),
  affects_kinds: z.array(CheckKindName).optional(), // every check of these kinds
  outcome: z.enum(['fail', 'unknown']).optional(),
  dead: z.array(Id).optional(), // marked as down when it comes
  absent: z.array(Id).optional(), // the person who holds one of these roles is not to be reached from then on
  expect: z.union([InjectExpectation, z.array(InjectExpectation).min(1).max(10)]).optional(),
});
export type Inject = z.infer<typeof InjectBlock>;

export function expectationsOf({ expect }: Pick<Inject, 'expect'>): InjectExpectation[] {
  return expect === undefined ? [] : Array.isArray(expect) ? expect : [expect];
}

export const FindingsBlock = z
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
  file: z.string().regex(/^[^./\\:][^/\\:]*$/u, 'name a file in the folder of the runbook, without a path'),
});

const FormerPath = z
  .string()
  .regex(/^(?:[a-z][a-z0-9_-]*\/)*(?:[a-z][a-z0-9_-]*|\*)$/u, 'write STEP, CALL/STEP or CALL/*');
/** Step ids that answers files may still name. */
const FormerIdsBlock = z.strictObject({
  renamed: z.record(FormerPath, FormerPath).optional(),
  removed: z.array(FormerPath).optional(),
});
const FormerIds = FormerIdsBlock.extend({ checks: z.record(Id, Id).optional() });
export type FormerIds = z.infer<typeof FormerIds>;

const RenamedValues = z.record(Name, Name).optional();
/** `former.yaml`, beside a system file: names that command lines and answers files may still use. */
export const FormerFile = z.strictObject({
  renamed_values: RenamedValues,
  /** They are accepted and not used. Each has its type, or the list of its choices. */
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
  /** Renamed checks, for all runbooks that have the new one. */
  checks: FormerIds.shape.checks,
  /** By the id of a runbook or of a part. */
  runbooks: z.record(Id, FormerIds.extend({ renamed_values: RenamedValues })).optional(),
});
export type FormerFile = z.infer<typeof FormerFile>;

const PartBlock = FormerIdsBlock.extend({
  id: Id,
  title: z.string().min(1).max(200),
  scenario: z.string().optional(),
  lost: z.array(Id).optional(),
  targets: Targets.optional(),
  /** Known gaps that are listed under the id of the part. Without it, the part shares those of its file. */
  findings: FindingsBlock.optional(),
  rehearsal_emulates: FrontMatter.shape.rehearsal_emulates,
  roles: FrontMatter.shape.roles,
  drills: FrontMatter.shape.drills,
  steps: z.array(Id).min(1),
  /** Steps that run in the part whatever their `when` says. */
  always: z.array(Id).optional(),
  /** The step at which the part's recovery clock stops, where that is not the step of the whole. */
  restores_service: Id.optional(),
  checks: z.array(Id).optional(),
  defaults: z.record(Name, z.string()).optional(),
});
export type Part = z.infer<typeof PartBlock>;
/** What lists and the calendar read of a part. */
export const PartSummary = PartBlock.pick({
  id: true,
  title: true,
  targets: true,
  drills: true,
  findings: true,
  rehearsal_emulates: true,
}).strip();

/** What a `yaml WORD` fence may be, by word. */
export const BLOCKS = {
  phase: PhaseBlock,
  step: WrittenStep,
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

/** Contacts beside a runbook: `contacts.yaml`. */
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

/** One step of the whole: its block, with what its place in the file says. `needs` is resolved (the default filled in). */
const StepFields = z.object({
  id: Id,
  title: z.string(),
  prose: z.string(), // Markdown between the heading and the block, and after it
  phase: z.string(), // id of the phase
  line: z.int(), // of the heading
  sha256: z.string(), // of the step's block: measured times belong to it
  needs: z.array(Id),
  block: StepBlock,
  /** The block as a rehearsal carries it out, where the step has a place. */
  rehearsed: StepBlock.optional(),
  /** Of a step that names a place: a live run spells it out again, with the addresses as values. */
  written: WrittenStep.optional(),
});
export interface Step extends z.infer<typeof StepFields> {
  id: string;
}
export const Step: z.ZodType<Step> = StepFields;

/** A `##` heading. Without steps it is a section to read. */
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
  /** Of a check that nobody wrote: the steps that it follows from. */
  follows: z.array(Id).optional(),
  /** As of a step. */
  written: WrittenCheck.optional(),
});
export interface Check extends z.infer<typeof CheckFields> {
  id: string;
}
export const Check: z.ZodType<Check> = CheckFields;

/** A cluster whose context and address a run holds on to. */
export const PinnedPlace = z.object({
  name: Id,
  /** Prints the context and the address, a line each. */
  ask: z.array(z.string()),
  /** The same for the context that was pinned. */
  ask_again: z.array(z.string()),
  kubeconfig: z.string(),
  is_new: z.boolean(),
});
export type PinnedPlace = z.infer<typeof PinnedPlace>;

const OpenedValue = z.union([
  z.object({ place: Id, field: z.string() }),
  z.object({ backup: Id }),
  /** The address of the health check, with the parameters whose host it follows. */
  z.object({ follows: z.array(Name) }),
]);
export type OpenedValue = z.infer<typeof OpenedValue>;

/** What a runbook has from its system file, beyond its front matter, steps and checks. */
const SystemShare = z.object({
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
    works: true,
  }),
  /** In a live run: the fields of places, and the copies of backups, that stand in its commands as values. */
  opened: z.record(Name, OpenedValue).optional(),
  /** Of all values of the system. */
  values: z.array(Name),
  /** Those to which this runbook gives a default of its own. */
  own: z.array(Name),
  /** Values that it does not use, as the system declares them. As its parameters they are accepted, and not asked for. */
  unasked: z.record(Name, Param),
  renamed: z.record(Name, Name),
  unused_services: z.array(Id).optional(),
  /** Paths on this laptop that its places name: files with keys, and where live data lies. */
  files: z.object({ keys: z.array(z.string()), live: z.array(z.string()) }),
  pins: z.array(PinnedPlace),
  /** Whether `prove --all` starts its application. */
  nightly: z.boolean().optional(),
  rehearsal: z.object({ pins: z.array(PinnedPlace), scratch: z.record(Name, ScratchSpec) }),
});
export type SystemShare = z.infer<typeof SystemShare>;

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
  system: SystemShare.optional(),
  former: FormerIds.optional(),
  parts: z.array(PartSummary).optional(),
  part_of: Id.optional(), // of a part: the id of the whole
});
/** It has a name of its own, because written out it is too long for the compiler. */
export interface Runbook extends z.infer<typeof RunbookFields> {
  path: string;
}
export const Runbook: z.ZodType<Runbook> = RunbookFields;

/** Whether somebody trusted vouches for the bytes of a runbook. */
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
