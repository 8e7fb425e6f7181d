/** Extends commander's Command with help examples and with actions that receive a session. */
import { Command, type Option } from 'commander';
import type { ExitStatus } from '../contract/exit-codes.ts';
import { formatOnBothClocks, zoneUnlessUtc } from '../contract/laptop-time.ts';
import type { BasicSession, Session } from './session.ts';

/** An action that returns nothing exits with 0. */
type Outcome = ExitStatus | void;

/** Opens a session from the global and command options, and runs the action in it. */
export type CommandRunner = (
  command: Command,
  action: (session: BasicSession) => Outcome | Promise<Outcome>,
) => Promise<void>;

export class CliCommand extends Command {
  /** Set by `loadProgram`. */
  runner: CommandRunner = () => Promise.reject(new Error(`command ${this.name()} is not registered with a program`));

  readonly notes: string[] = [];

  readonly #times: { option: Option; keywords: readonly string[] }[] = [];

  /** @param action called with the session, the positional arguments and the options, in that order */
  handle<Given extends unknown[]>(action: (session: Session, ...given: Given) => Outcome | Promise<Outcome>): this {
    return this.handleBasic(async (session, ...given: Given) =>
      action((await import('./session-folder.ts')).withDataFolder(session), ...given),
    );
  }

  /** Like `handle`, for a command that must start quickly and imports only the parts of the engine that it needs. */
  handleBasic<Given extends unknown[]>(
    action: (session: BasicSession, ...given: Given) => Outcome | Promise<Outcome>,
  ): this {
    return this.action((...given: Given) =>
      this.runner(this, async (session) => {
        await this.#confirmTimes(session);
        return action(session, ...given);
      }),
    );
  }

  /**
   * Adds an option for a past time, which is validated before the command does anything.
   * @param keywords the values that are not a time
   */
  timeOption(flags: string, description: string, keywords: readonly string[] = []): this {
    const option = this.createOption(flags, description);
    this.#times.push({ option, keywords });
    return this.addOption(option);
  }

  /** Results are in UTC, so a laptop in another zone first shows each time on both clocks. */
  async #confirmTimes({ terminal }: BasicSession): Promise<void> {
    for (const { option, keywords } of this.#times) {
      const text: unknown = this.getOptionValue(option.attributeName());
      if (typeof text !== 'string' || keywords.includes(text)) continue;
      const { parseTimeOption } = await import('./option-values.ts');
      const name = `--${option.name()}`;
      const at = Date.parse(parseTimeOption(name, text) ?? '');
      if (zoneUnlessUtc(at) !== null && !terminal.json) terminal.progress(`${name}: ${formatOnBothClocks(at)}`);
    }
  }

  /** Adds a paragraph to the help, below the options. */
  note(text: string): this {
    this.notes.push(text);
    return this.addHelpText('after', `\n${text}`);
  }

  example(line: string): this {
    return this.note(`Example:\n  ${line}`);
  }

  /** Adds an option that can be repeated. Its values are collected in an array. */
  repeatableOption(flags: string, description: string): this {
    return this.option(flags, `${description} (repeatable)`, (value, all: string[]) => [...all, value], []);
  }

  choiceOption(flags: string, description: string, choices: readonly string[], byDefault?: string): this {
    return this.addOption(this.createOption(flags, description).choices(choices).default(byDefault));
  }

  runArgument(): this {
    return this.argument('<run>', 'run ID, ID prefix, or "last"');
  }
}

/** Returns the words that follow `blackstart` for this command, such as `['kit', 'sign']`. */
export function wordsOf(command: Command): string[] {
  return command.parent === null ? [] : [...wordsOf(command.parent), command.name()];
}

/** Returns the names of the command's own options that were given on the command line. */
export function givenFlags(command: Command): string[] {
  return command.options.flatMap((one) =>
    command.getOptionValueSource(one.attributeName()) === 'cli' ? (one.long ?? []) : [],
  );
}

export function findSubcommand({ commands }: Command, word: string): Command | undefined {
  return commands.find((one) => one.name() === word || one.aliases().includes(word));
}

/** Returns the command and all its subcommands, recursively. */
export function descendants(command: Command): Command[] {
  return [command, ...command.commands.flatMap(descendants)];
}
