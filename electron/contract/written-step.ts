/** Steps and checks in their source form. The parser compiles them into the commands that a run executes. */
import { RdsRestore } from './rds.ts';
import { z } from 'zod';
import { Argv, Assertion, NumberAssertion, RunAssertion, TextTest, WaitUntil } from './assertion.ts';
import { CheckBlock, CommandCheck, RdsCheck } from './check.ts';
import { RebuildVerb } from './rebuild.ts';
import { CheckName, Id } from './scalars.ts';
import { COMMON_STEP_FIELDS, ModeWord, OTHER_STEPS, RunStep, WaitStep } from './step.ts';

/** A target from the system file. */
const on = { on: Id.optional() };
const { min, max } = NumberAssertion.shape.number.shape;

/** Shorthand for assertions on the output. */
export const Expected = z
  .strictObject({
    ...TextTest.shape,
    min,
    max,
    equals: z.union([z.number(), z.string()]).optional(),
  })
  .refine((test) => Object.keys(test).length > 0, 'at least one of min, max, equals, contains or matches is required');
export type Expected = z.infer<typeof Expected>;

const Sql = z.union([z.string(), z.array(z.string()).min(1).max(100)]);
const asked = { sql: Sql, expect: Expected.optional(), ...on };

const WrittenAssertion = z.union([
  ...Assertion.options.filter((option) => option !== RunAssertion),
  RunAssertion.extend(on),
  z.strictObject({ ...asked, title: z.string().optional() }),
]);
export type WrittenAssertion = z.infer<typeof WrittenAssertion>;

const WrittenWait = z.union([WaitUntil.extend(on), WaitUntil.omit({ run: true }).extend(asked)]);
export type WrittenWait = z.infer<typeof WrittenWait>;

const Stage = z.union([Argv, z.strictObject({ run: Argv, on: Id })]);
export type WrittenStage = z.infer<typeof Stage>;
const Pipe = z.array(Stage).min(2).max(16);

const placed = {
  ...on,
  verify: z.array(WrittenAssertion).min(1).optional(),
  undo: z.strictObject({ run: Argv, ...on }).optional(),
  modes: COMMON_STEP_FIELDS.modes
    .unwrap()
    .extend({
      rehearsal: z
        .union([ModeWord, z.strictObject({ run: Argv, ...on }), z.strictObject({ pipe: Pipe, ...on })])
        .optional(),
    })
    .optional(),
};
const polled = { wait_until: WrittenWait.optional() };
const CommonStep = z.strictObject(COMMON_STEP_FIELDS).omit({ at: true }).extend(placed);
const workloads = { on: Id, what: z.union([z.string(), z.array(z.string()).min(1).max(30)]) };
const { check, manual, decide, approve, secret, notify, call } = OTHER_STEPS;

export const WrittenStep = z.discriminatedUnion('kind', [
  RunStep.omit({ at: true, actions: true, implied_checks: true }).extend({
    ...placed,
    ...polled,
    pipe: Pipe.optional(),
    expect: Expected.optional(),
  }),
  check.omit({ at: true }).extend({
    ...placed,
    /** With `check: works`, the names of the health checks to run. Defaults to all direct ones. */
    checks: z.array(CheckName).min(1).max(100).optional(),
  }),
  manual.omit({ at: true }).extend(placed),
  decide.omit({ at: true }).extend(placed),
  approve.omit({ at: true }).extend(placed),
  secret.omit({ at: true }).extend(placed),
  WaitStep.omit({ at: true, implied_checks: true }).extend({ ...placed, ...polled }),
  notify.omit({ at: true }).extend(placed),
  call.omit({ at: true }).extend(placed),
  CommonStep.extend({
    kind: z.literal('sql'),
    on: Id,
    query: Sql,
    expect: Expected.optional(),
    for_each: RunStep.shape.for_each,
    ...polled,
  }),
  CommonStep.extend({
    kind: z.literal('restore'),
    on: Id,
    backup: Id,
    /** Restores the data as of this time. Defaults to the run's parameter `recovery_time`. */
    time: z.string().optional(),
    /** Like `time`, but a WAL archive may also end earlier. */
    before: z.string().optional(),
    /** A path or snapshot to restore instead of the latest backup. */
    copy: z.string().optional(),
    /** Overrides the backup's own `only` setting. */
    only: z.string().optional(),
    /** Overrides the backup's own `database` setting. */
    database: z.string().optional(),
    /** If false, the step fails when the target already has data, so it needs no confirmation. */
    replace: z.boolean().optional(),
    /** Loads a full server dump, including roles or accounts, into an empty server. */
    all_databases: z.boolean().optional(),
    /** Part of a rebuild, which confirms any overwrite. If the target was empty, its initial database is not kept. */
    new_host: z.boolean().optional(),
  }),
  CommonStep.omit({ on: true }).extend({
    kind: z.literal('rebuild'),
    do: RebuildVerb,
    /** For `health-check`, a further page that must return status 200. It is requested instead of `works`. */
    url: z.string().max(1024).optional(),
  }),
  CommonStep.extend({
    kind: z.literal('restore-rds'),
    on: Id,
    database: RdsRestore.omit({ regions: true, in_region: true, unless_moved: true }),
  }),
  CommonStep.extend({ kind: z.literal('stop'), ...workloads }),
  CommonStep.extend({
    kind: z.literal('start'),
    ...workloads,
    /** Replica count of a Kubernetes workload. Defaults to the count that it had when it was stopped. */
    size: z.union([z.int().min(1), z.string()]).optional(),
  }),
]);
export type WrittenStep = z.infer<typeof WrittenStep>;
export type WrittenStepOf<K extends WrittenStep['kind']> = Extract<WrittenStep, { kind: K }>;

const WrittenRdsCheck = RdsCheck.omit({ regions: true, level: true, test: true }).extend({
  on: Id,
  /** The targets of the other regions that must have a copy. */
  copies: z.array(Id).max(4).optional(),
  /** The PostgreSQL target whose login a test restore uses. */
  login: Id.optional(),
});
export type WrittenRdsCheck = z.infer<typeof WrittenRdsCheck>;

type CheckOption = (typeof CheckBlock.options)[number];
const isWrittenAsIs = (option: CheckOption): option is Exclude<CheckOption, typeof CommandCheck | typeof RdsCheck> =>
  option !== CommandCheck && option !== RdsCheck;

export const WrittenCheck = z.discriminatedUnion('kind', [
  CommandCheck.extend(on),
  WrittenRdsCheck,
  ...CheckBlock.options.filter(isWrittenAsIs),
]);
export type WrittenCheck = z.infer<typeof WrittenCheck>;
