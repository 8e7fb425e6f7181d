/** Runs the commands of a rebuild. Their output is not recorded by default, because it may contain secrets. */
import type { HostKey } from '../../contract/host-key.ts';
import type { RefusedLogin } from '../../contract/host-address.ts';
import type { EnvValue } from '../../contract/step.ts';
import { toSentence } from '../../contract/wording.ts';
import { summarizeErrors } from '../base/tool/last-words.ts';
import type { ToolInput, ToolOutcome } from '../base/tool/tool.ts';

/** Fails the step. The message is for the operator. */
export class RebuildProblem extends Error {
  override readonly name = 'RebuildProblem';
}

/** @throws RebuildProblem unless there is none */
export function failWith(problem: string | null): void {
  if (problem !== null) throw new RebuildProblem(problem);
}

export interface CommandResult {
  ok: boolean;
  /** False if the host could not be reached or refused the login. */
  isStarted: boolean;
  /** Set if the host's key has not been accepted. */
  hostKey?: HostKey | undefined;
  refused?: RefusedLogin | undefined;
  stdout: string;
  stderr: string;
  /** Why the command failed, with an excerpt of its error output. */
  error: string;
}

export interface CommandOptions {
  /** The step's own `timeout` overrides it. */
  timeoutMs?: number | undefined;
  env?: Readonly<Record<string, EnvValue>>;
  /** Commands that run at once need different lanes. */
  lane?: number;
  /** See `ToolRequest`. */
  isNewLogin?: boolean | undefined;
  /** Its output is added to the step's. */
  isShown?: boolean;
  /** For an output that is parsed. A password that is an ordinary word would otherwise be masked in it. */
  isUnmasked?: boolean;
  /** Receives each line of that output as it arrives. */
  onLine?: (line: string) => void;
}

export interface RebuildCommand extends CommandOptions {
  /** Without one, the command belongs to the current action. */
  title?: string;
  argv: readonly string[];
  input: ToolInput | undefined;
}

export class Host {
  readonly #execute: (command: RebuildCommand) => Promise<CommandResult>;

  /** @param execute In a step, it journals the command first. */
  constructor(execute: (command: RebuildCommand) => Promise<CommandResult>) {
    this.#execute = execute;
  }

  /**
   * Runs a command as an action of its own.
   * @throws RebuildProblem if it fails
   */
  async run(
    title: string,
    argv: readonly string[],
    input?: ToolInput,
    options?: CommandOptions,
  ): Promise<CommandResult> {
    const result = await this.#execute({ ...options, title, argv, input });
    if (!result.ok) throw new RebuildProblem(result.error);
    return result;
  }

  /** Like `run`, for a command that starts with `xargs -0`. Without words, there is nothing to do. */
  async runWith(title: string, argv: readonly string[], words: readonly string[]): Promise<void> {
    if (words.length > 0) await this.run(title, argv, nulSeparated(words));
  }

  /** Runs a command as a part of the current action, and leaves its failure to the caller. */
  try(argv: readonly string[], input?: ToolInput, options?: CommandOptions): Promise<CommandResult> {
    return this.#execute({ ...options, argv, input });
  }

  /** Like `try`. The script is sent as input, so it appears in no argument. */
  shell(script: string, options?: CommandOptions): Promise<CommandResult> {
    return this.try(['sh', '-s'], textInput(script), options);
  }
}

export const textInput = (text: string): ToolInput => ({
  bytes: Buffer.from(text.endsWith('\n') ? text : `${text}\n`),
});

/** The input for `xargs -0`. */
export const nulSeparated = (words: readonly string[]): ToolInput => ({
  bytes: Buffer.from(words.map((word) => `${word.replaceAll('\0', '')}\0`).join('')),
});

/** Runs the lines once for every `count` NUL-terminated values on stdin, so no name is ever parsed by a shell. */
export function forEachInput(count: number, lines: readonly string[]): string[] {
  return ['xargs', '-0', '-r', '-n', String(count), 'sh', '-ec', lines.join('; '), 'sh'];
}

/** Appends all NUL-terminated values on stdin to the command. */
export const withAllInput = (argv: readonly string[]): string[] => ['xargs', '-0', '-r', ...argv];

/** @param mask It is applied before the output is shortened, so that no part of a secret remains. */
export function toCommandResult(outcome: ToolOutcome, mask = (text: string): string => text): CommandResult {
  const { ok, how, reason, stdout, stderr, ssh } = outcome;
  const said = ok ? '' : summarizeErrors(mask(stderr.text), { lines: 4, characters: 600 });
  const error = ok ? '' : `${toSentence(reason ?? 'The command failed')} ${said}`.trim();
  const hostKey = ssh?.kind === 'host-key' ? ssh.key : undefined;
  const refused = ssh?.kind === 'unreachable' ? ssh.refused : undefined;
  return { ok, isStarted: how !== 'not-started', hostKey, refused, stdout: stdout.text, stderr: stderr.text, error };
}
