/** Operator actions outside the runbook: parameter changes, ad-hoc commands, terminals and status updates. */
import { z } from 'zod';
import { ChosenRestorePoint } from '../restore-points.ts';
import { Sha256 } from '../scalars.ts';
import { defineEvent } from './define-event.ts';
import { StepPath } from './step-path.ts';

const Blob = z.object({ sha256: Sha256, size: z.int() });

/** `name` is `CALL/NAME` for a parameter of a called runbook. `step` is the step that had failed. */
const ValueChange = z.object({
  name: z.string(),
  label: z.string(),
  was: z.string(),
  now: z.string(),
  step: StepPath.nullable(),
  by: z.string(),
  reason: z.string(),
});

/** With `sql`, the text is sent to the database client. With `shell`, it is sent to `sh`. */
export const CommandTarget = z.object({ id: z.string(), title: z.string(), language: z.enum(['shell', 'sql']) });
export type CommandTarget = z.infer<typeof CommandTarget>;

const CommandStart = z.object({
  number: z.int(),
  /** Empty for a terminal, because terminal input is not recorded. */
  text: z.string(),
  terminal: z.literal(true).optional(),
  target: CommandTarget,
  step: StepPath.nullable(),
  by: z.string(),
  with_password: z.boolean(),
  /**
   * Steps that were waiting for approval when the command started. The reducer adds those that start waiting while it
   * runs.
   */
  open_approvals: z.array(StepPath),
});

/** The output is not stored in the audit log, so its digest is not a blob reference. */
const CommandEnd = z.object({
  number: z.int(),
  exit_code: z.int().nullable(),
  /** Null if the command succeeded. */
  problem: z.string().nullable(),
  output_sha256: Sha256,
  output_bytes: z.int(),
});

/** `expected_at` is the operator's own estimate. */
const StatusUpdate = z.object({
  whom: z.string(),
  text: z.string(),
  expected_at: z.string().nullable(),
  next_at: z.string().nullable(),
  by: z.string(),
});

export const AD_HOC_EVENTS = [
  defineEvent('value.changed', ValueChange.shape),
  /** Propagates a parameter change to a call that has already started. */
  defineEvent('value.passed', { call: StepPath, params: z.record(z.string(), z.string()) }),
  defineEvent('copy.chosen', ChosenRestorePoint.shape),
  defineEvent('command.started', CommandStart.shape),
  defineEvent('command.ended', CommandEnd.shape),
  defineEvent('command.kept', { number: z.int(), output: Blob, by: z.string() }),
  defineEvent('status.told', StatusUpdate.shape),
] as const;

const at = { at: z.string() };

export const ChangedValue = ValueChange.extend(at);
export type ChangedValue = z.infer<typeof ChangedValue>;

export const SentStatus = StatusUpdate.extend(at);
export type SentStatus = z.infer<typeof SentStatus>;

export const AdHocCommand = CommandStart.extend({
  ...at,
  /** `unknown` means that Blackstart stopped while the command was running. */
  state: z.enum(['running', 'succeeded', 'failed', 'unknown']),
  end: CommandEnd.omit({ number: true }).nullable(),
  kept: Blob.nullable(),
});
export type AdHocCommand = z.infer<typeof AdHocCommand>;

/** `output` is the tail of the output, if it is still in memory or stored in the audit log. */
export const CommandView = AdHocCommand.extend({ output: z.string().nullable() });
export type CommandView = z.infer<typeof CommandView>;

/** A step that a change repeats: always, or only if the operator repeats one of `only_with`, which may be itself. */
const Dependent = z.object({ step: StepPath, only_with: z.array(StepPath).nullable() });
export type Dependent = z.infer<typeof Dependent>;

/** A run parameter as shown for editing. */
export const ValueView = z.object({
  name: z.string(),
  label: z.string(),
  value: z.string(),
  choices: z.array(z.string()).nullable(),
  /** The parameter selects a restore point. */
  is_copy: z.boolean(),
  /** The parameter is part of a target's address. */
  is_target: z.boolean().optional(),
  /** It is the address of the server that a rebuild installs. */
  is_server: z.literal(true).optional(),
  used_by: z.array(StepPath),
  dependents: z.array(Dependent).optional(),
  /** Why the parameter cannot be changed now. */
  refusal: z.string().nullable(),
});
export type ValueView = z.infer<typeof ValueView>;

const MAX_COMMAND_LENGTH = 3000;

/**
 * Returns the pseudo step path that carries an ad-hoc terminal's input and output. It cannot collide with a real step.
 */
export const terminalName = (number: number): string => `_terminal/${number}`;
export const StepOrTerminal = z.union([StepPath, z.string().regex(/^_terminal\/\d+$/u)]);

const Cells = z.int().min(1).max(10_000);
export const TerminalSize = z.object({ columns: Cells, rows: Cells });
export type TerminalSize = z.infer<typeof TerminalSize>;

/** Returns the label of a command in a list. */
export function describeCommand({ terminal, text, target }: AdHocCommand): string {
  return terminal === true ? `Terminal on ${target.title}` : text;
}

export const AD_HOC_COMMANDS = [
  /** Retries `step`. `repeat` lists the optional steps to rerun with the new value. */
  z.object({
    do: z.literal('change'),
    name: z.string(),
    value: z.string().max(1024),
    reason: z.string(),
    step: StepPath.nullable(),
    repeat: z.array(StepPath),
  }),
  /**
   * `$PASSWORD` in the text is replaced with `password`. With `terminal`, neither is used, and the terminal accepts
   * input until it exits.
   */
  z.object({
    do: z.literal('command'),
    target: z.string(),
    text: z
      .string()
      .max(
        MAX_COMMAND_LENGTH,
        `A command is limited to ${MAX_COMMAND_LENGTH} characters. Put longer commands in a file.`,
      ),
    step: StepPath.nullable(),
    password: z.string().optional(),
    terminal: TerminalSize.optional(),
  }),
  z.object({ do: z.literal('stop-command') }),
  z.object({ do: z.literal('keep-output'), number: z.int() }),
  z.object({ do: z.literal('status'), ...StatusUpdate.omit({ by: true }).shape }),
] as const;
