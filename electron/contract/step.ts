/** Compiled steps, as a run executes them. The additional forms that authors can write are in `written-step.ts`. */
import { RdsRestore } from './rds.ts';
import { z } from 'zod';
import { Argv, Assertion, WaitUntil } from './assertion.ts';
import { Probe } from './check.ts';
import { shellCommand } from './quoting.ts';
import { RebuildVerb, ScriptPurpose } from './rebuild.ts';
import { Duration, Id, Name } from './scalars.ts';
import { StageRequest } from './stage-request.ts';
import { DatabaseId } from './databases.ts';
import { EngineWork } from './engine-work.ts';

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
    'a capture requires exactly one of json, regex or stdout',
  );
export type Capture = z.infer<typeof Capture>;

export const ModeWord = z.enum(['run', 'simulate', 'skip']);
const ModeRule = z.union([ModeWord, z.strictObject({ run: Argv }), z.strictObject({ pipe: z.array(Argv).min(2) })]);

/** The target that a step acts on. */
const StepTarget = z.strictObject({
  name: Id,
  /** Display name, as a template. */
  title: z.string(),
  /** The step kind in the source, if it is not `run`. */
  does: z.string().optional(),
  /** What a `rebuild` step does. */
  verb: RebuildVerb.optional(),
  /** In a rehearsal, the step only changes a sandbox or temporary resources. */
  confined: z.literal(true).optional(),
});

const common = {
  id: Id,
  at: StepTarget.optional(),
  /** The step was imported and has not been reviewed. This prevents the runbook from running. */
  unreviewed: z.literal(true).optional(),
  /** Its owner: a role, or any name. */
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
  /** For a step that rehearsals skip, describes how it could be verified. */
  proven_by: z.string().optional(),
  approve: Approval.optional(),
  point_of_no_return: z.boolean().optional(),
  /** The command is not known to be read-only, so a live recovery waits for one click. */
  confirm_first: z.boolean().optional(),
  /** The run is only verified if this step passes. */
  is_health_check: z.boolean().optional(),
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
      z
        .string()
        .regex(/^[A-Za-z_][A-Za-z0-9_]*$/u, 'an environment variable name may only contain letters, digits and "_"'),
      EnvValue,
    )
    .optional(),
  cwd: z.string().optional(),
  ok_exit_codes: z.array(z.int().min(0).max(255)).min(1).optional(),
};

/**
 * One command of a multi-command step. Each action is journaled as it runs, and a retry resumes at the first unfinished
 * one.
 */
export const StepAction = z.strictObject({
  title: z.string(),
  ...program,
  /** An action without a command, a stage or work only evaluates `verify`. */
  run: Argv.optional(),
  pipe: z.array(Argv).min(2).max(16).optional(),
  wait_until: WaitUntil.optional(),
  verify: common.verify,
  capture: common.capture,
  /** Used instead of a command. A step with this action restarts from its first action on every attempt. */
  stage: StageRequest.optional(),
  /** Used instead of a command. `run` is then a shell on its host. */
  work: EngineWork.optional(),
  /** Only the stored runs of earlier releases have it. */
  task: z.unknown().optional(),
  /** Used instead of a command. */
  rds: RdsRestore.optional(),
  /** Used instead of a command. It names a script of the system file. */
  team_script: ScriptPurpose.optional(),
  /** The health check that it belongs to, by its place among the direct ones. A failure leads on to the next check. */
  health_check: z.strictObject({ index: z.int(), title: z.string() }).optional(),
  /** Instructions for performing the action manually. */
  by_hand: z.string().optional(),
  /** The action is skipped unless a capture from an earlier action has this value. */
  only_if: z.strictObject({ name: Name, is: z.string() }).optional(),
  /** Replaces `run` if the dump is on the target's host. There, the script `{{row.script}}` feeds the client. */
  run_with_feeder: Argv.optional(),
  /** The client for this database may print row data, so only its error message is recorded. */
  hides_rows: DatabaseId.optional(),
  /**
   * `run` cleans up if the action fails or is stopped. If `run` is unset or also fails, `left` tells the operator what
   * remains.
   */
  on_failure: z.strictObject({ run: Argv.optional(), left: z.string() }).optional(),
});
export type StepAction = z.infer<typeof StepAction>;

/** The health checks of a rehearsed step that no action runs. One that is not skipped has the result of the step. */
const ImpliedChecks = z.array(z.strictObject({ title: z.string(), skipped: z.string().optional() }));
export type ImpliedChecks = z.infer<typeof ImpliedChecks>;

export const RunStep = z.strictObject({
  kind: z.literal('run'),
  ...common,
  implied_checks: ImpliedChecks.optional(),
  ...program,
  run: Argv.optional(),
  pipe: z.array(Argv).min(2).max(16).optional(),
  actions: z.array(StepAction).min(1).optional(),
  /** The command and its `verify` run once per row, with the row's values available as `{{row.COLUMN}}`. */
  for_each: z
    .array(z.record(Name, z.string().max(1024)))
    .min(1)
    .max(100)
    .optional(),
  tty: z.boolean().optional(),
  wait_until: WaitUntil.optional(),
  /** A live run leaves the program running unless `ends_with_run` is set. A rehearsal always stops it. */
  background: z.strictObject({ stop: Argv, ends_with_run: z.boolean().optional() }).optional(),
});
export const WaitStep = z.strictObject({
  kind: z.literal('wait'),
  ...common,
  implied_checks: ImpliedChecks.optional(),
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
    /** The operator enters a value, which later steps use under this name. */
    as: Name.optional(),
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

/**
 * Describes a step's fallback as a sentence or a command. A parsed runbook has exactly one of `manual`, `run` and
 * `step`.
 * @param titleOf returns the title of the fallback step
 */
export function describeFallback(
  { manual, run, step = '' }: NonNullable<StepBlock['alternate']>,
  titleOf: (step: string) => string | undefined,
): string {
  return manual ?? (run && shellCommand(run)) ?? titleOf(step) ?? step;
}

/** Returns the step's own commands, with templates unresolved. */
export function ownPrograms(block: StepBlock): string[][] {
  if (block.kind === 'run') return block.pipe ?? (block.run === undefined ? [] : [block.run]);
  return block.kind === 'secret' && block.run !== undefined ? [block.run] : [];
}

export function actionsOf(block: StepBlock): readonly StepAction[] {
  return (block.kind === 'run' ? block.actions : undefined) ?? [];
}

/** Returns the staging request of a `restore` step, or undefined for any other step. */
export function stageRequestOf(block: StepBlock): StageRequest | undefined {
  return actionsOf(block)[0]?.stage;
}

/** Returns true for a `rebuild` step and for a restore that belongs to one. These are always safe to repeat. */
export function isPartOfRebuild(block: StepBlock): boolean {
  return block.at?.verb !== undefined || stageRequestOf(block)?.was_occupied !== undefined;
}

/** Such a step only knows its actions as it runs. */
export const isEngineStep = (block: StepBlock): boolean =>
  block.at?.verb !== undefined && actionsOf(block).some(({ work }) => work !== undefined);

export const hasHealthActions = (block: StepBlock): boolean =>
  actionsOf(block).some((action) => action.health_check !== undefined);

/** Returns true if every attempt of the step begins with its first action. */
export function startsOver(block: StepBlock): boolean {
  return block.at?.verb !== undefined || stageRequestOf(block) !== undefined || hasHealthActions(block);
}

/** Returns true if the runbook rebuilds its system on an empty host. */
export function isRebuild({ steps }: { steps: readonly { block: StepBlock }[] }): boolean {
  return steps.some(({ block }) => block.at?.verb !== undefined);
}

/** Returns the captures of a step and its actions, keyed by name. */
export function capturesOf(block: StepBlock): Record<string, Capture> {
  return Object.fromEntries([block, ...actionsOf(block)].flatMap(({ capture = {} }) => Object.entries(capture)));
}

export const sendsImagesToCluster = (block: StepBlock): boolean =>
  Object.keys(capturesOf(block)).some((name) => block.at?.verb !== undefined && name.startsWith('pinned_'));

/** Returns the assertions of a step and its actions. */
export function assertionsIn(block: StepBlock): Assertion[] {
  return [block, ...actionsOf(block)].flatMap(({ verify = [] }) => verify);
}
