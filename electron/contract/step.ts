/** Steps as a run carries them out. What an author may write beyond this is in `written-step.ts`. */
import { z } from 'zod';
import { Argv, Assertion, WaitUntil } from './assertion.ts';
import { Probe } from './check.ts';
import { Duration, Id, Name } from './scalars.ts';
import { StageOrder } from './stage-order.ts';

export const Approval = z.strictObject({
  by: z.array(z.string()).min(1),
  quorum: z.int().min(1).max(20).default(1),
  not_self: z.boolean().default(true),
});
export type Approval = z.infer<typeof Approval>;

export const Capture = z
  .strictObject({
    json: z.string().optional(),
    regex: z.string().max(1024).optional(),
    stdout: z.literal(true).optional(),
    type: z.enum(['string', 'int', 'number', 'bool', 'datetime']),
  })
  .refine(
    (c) => [c.json, c.regex, c.stdout].filter((source) => source !== undefined).length === 1,
    'a capture has one source: json, regex or stdout',
  );
export type Capture = z.infer<typeof Capture>;

export const ModeWord = z.enum(['run', 'simulate', 'skip']);
const ModeRule = z.union([ModeWord, z.strictObject({ run: Argv }), z.strictObject({ pipe: z.array(Argv).min(2) })]);

/** Where a step acts. */
const StepPlace = z.strictObject({
  name: Id,
  /** For people; a template. */
  title: z.string(),
  /** The kind of step that its author wrote, where that is not `run`. */
  does: z.string().optional(),
  /** Of a rehearsal: all that the step changes lies in a sandbox or a temporary place. */
  confined: z.literal(true).optional(),
});

const common = {
  id: Id,
  at: StepPlace.optional(),
  /** It was imported and nobody has read it yet: no run of the runbook starts. */
  unreviewed: z.literal(true).optional(),
  role: z.string().optional(),
  budget: Duration.optional(),
  timeout: Duration.optional(),
  quiet_alarm: Duration.optional(),
  needs: z.array(Id).optional(),
  when: z.string().max(1024).optional(),
  modes: z
    .strictObject({
      live: ModeWord.optional(),
      rehearsal: ModeRule.optional(),
      tabletop: ModeWord.optional(),
    })
    .optional(),
  /** Of a step that a rehearsal leaves out: what would prove it. */
  proven_by: z.string().optional(),
  approve: Approval.optional(),
  point_of_no_return: z.boolean().optional(),
  needs_alive: z.array(Id).optional(),
  alternate: z
    .strictObject({
      when_dead: z.array(Id).min(1),
      run: Argv.optional(),
      manual: z.string().optional(),
      step: Id.optional(),
    })
    .optional(),
  verify: z.array(Assertion).min(1).optional(),
  capture: z.record(Name, Capture).optional(),
  on_fail: z
    .strictObject({ retry: z.int().min(0).max(20).optional(), delay: Duration.optional(), goto: Id.optional() })
    .optional(),
  undo: z.strictObject({ run: Argv }).optional(),
  suspects: z.array(Id).optional(),
  teardown: z.boolean().optional(),
  restores_service: z.boolean().optional(),
  due: z.strictObject({ after: Duration.optional(), by: Duration.optional() }).optional(),
  attach: z.array(z.string()).optional(),
  target: Id.optional(),
};

export const COMMON_STEP_FIELDS = common;

export const EnvValue = z.union([z.string(), z.strictObject({ secret: Name })]);
export type EnvValue = z.infer<typeof EnvValue>;
const Stdin = z.union([
  z.strictObject({ file: z.string() }),
  z.strictObject({ secret: Name, binary: z.boolean().optional() }),
  z.strictObject({ text: z.string() }),
]);
const program = {
  stdin: Stdin.optional(),
  env: z
    .record(
      z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/u, 'the name of an environment variable is letters, digits and "_"'),
      EnvValue,
    )
    .optional(),
  cwd: z.string().optional(),
  ok_exit_codes: z.array(z.int().min(0).max(255)).min(1).optional(),
};

/** One command of a step that takes several. Each is recorded as it happens, and another attempt goes on with the first that is not done. */
export const StepAction = z.strictObject({
  title: z.string(),
  ...program,
  run: Argv.optional(),
  pipe: z.array(Argv).min(2).max(16).optional(),
  wait_until: WaitUntil.optional(),
  verify: common.verify,
  capture: common.capture,
  /** In place of a command. A step with it starts from its first action in every attempt. */
  stage: StageOrder.optional(),
  /** What a person does in its stead. */
  by_hand: z.string().optional(),
  /** It is left out unless a capture of an earlier action has this value. */
  only_if: z.strictObject({ name: Name, is: z.string() }).optional(),
  /** The client of this server may print rows, so only its complaint is recorded. */
  hides_rows: z.enum(['postgres', 'mysql', 'mongodb']).optional(),
  /** If the action fails or is stopped, `run` cleans up. Without it, or if it fails too, `left` tells the operator what remains. */
  on_failure: z.strictObject({ run: Argv.optional(), left: z.string() }).optional(),
});
export type StepAction = z.infer<typeof StepAction>;

export const RunStep = z.strictObject({
  kind: z.literal('run'),
  ...common,
  ...program,
  run: Argv.optional(),
  pipe: z.array(Argv).min(2).max(16).optional(),
  actions: z.array(StepAction).min(1).optional(),
  /** The command and its `verify` are carried out for each row, with `{{row.COLUMN}}`. */
  for_each: z
    .array(z.record(Name, z.string().max(1024)))
    .min(1)
    .max(100)
    .optional(),
  tty: z.boolean().optional(),
  wait_until: WaitUntil.optional(),
  /** A live run leaves the program running, unless it `ends_with_run`; a rehearsal always ends it. */
  background: z.strictObject({ stop: Argv, ends_with_run: z.boolean().optional() }).optional(),
});
export const WaitStep = z.strictObject({
  kind: z.literal('wait'),
  ...common,
  for: Duration.optional(),
  wait_until: WaitUntil.optional(),
});
export const OTHER_STEPS = {
  check: z.strictObject({ kind: z.literal('check'), ...common, check: z.union([Id, Probe]) }),
  manual: z.strictObject({
    kind: z.literal('manual'),
    ...common,
    confirm: z.string(),
    evidence: z.enum(['note', 'file', 'photo']).optional(),
    checklist: z.array(z.string()).min(1).max(100).optional(),
  }),
  decide: z.strictObject({
    kind: z.literal('decide'),
    ...common,
    question: z.string(),
    as: Name,
    options: z.record(Id, z.strictObject({ label: z.string(), goto: Id.optional() })),
  }),
  approve: z.strictObject({ kind: z.literal('approve'), ...common, ...Approval.shape }),
  secret: z.strictObject({ kind: z.literal('secret'), ...common, ...program, secret: Name, run: Argv.optional() }),
  notify: z.strictObject({
    kind: z.literal('notify'),
    ...common,
    audience: Id,
    template: z.string().optional(),
    template_file: z.string().optional(),
  }),
  call: z.strictObject({
    kind: z.literal('call'),
    ...common,
    runbook: Id,
    params: z.record(Name, z.string()).optional(),
  }),
};
export const StepBlock = z.discriminatedUnion('kind', [RunStep, WaitStep, ...Object.values(OTHER_STEPS)]);
export type StepBlock = z.infer<typeof StepBlock>;
export type StepKind = StepBlock['kind'];
export type StepOf<K extends StepKind> = Extract<StepBlock, { kind: K }>;

/** The alternative of a step as a sentence or a command: a parsed runbook has exactly one of the three. @param titleOf the title of the step that stands in */
export function describeFallback(
  { manual, run, step = '' }: NonNullable<StepBlock['alternate']>,
  titleOf: (step: string) => string | undefined,
): string {
  return manual ?? run?.join(' ') ?? titleOf(step) ?? step;
}

/** The commands that a step itself runs, with their templates. */
export function ownPrograms(block: StepBlock): string[][] {
  if (block.kind === 'run') return block.pipe ?? (block.run === undefined ? [] : [block.run]);
  return block.kind === 'secret' && block.run !== undefined ? [block.run] : [];
}

export function actionsOf(block: StepBlock): readonly StepAction[] {
  return (block.kind === 'run' ? block.actions : undefined) ?? [];
}

/** Of a `restore` step. */
export function stageOrderOf(block: StepBlock): StageOrder | undefined {
  return actionsOf(block)[0]?.stage;
}

/** What a step takes from the output of its programs, by name. */
export function capturesOf(block: StepBlock): Record<string, Capture> {
  return Object.fromEntries([block, ...actionsOf(block)].flatMap(({ capture = {} }) => Object.entries(capture)));
}

/** All that must hold for a step to succeed. */
export function assertionsIn(block: StepBlock): Assertion[] {
  return [block, ...actionsOf(block)].flatMap(({ verify = [] }) => verify);
}
