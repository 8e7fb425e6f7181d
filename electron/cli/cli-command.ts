/** Extends commander's Command with help examples and with actions that receive a session. */
import { Command, Option } from 'commander';
import type { ExitStatus } from '../contract/exit-codes.ts';
import type { Session } from './session.ts';

/** An action that returns nothing exits with 0. */
type Outcome = ExitStatus | void;

/** Opens a session from the global and command options, and runs the action in it. */
export type CommandRunner = (
  command: Command,
  action: (session: Session) => Outcome | Promise<Outcome>,
) => Promise<void>;

export class CliCommand extends Command {
  /** Set by `loadProgram`. */
  runner: CommandRunner = () => Promise.reject(new Error(`command ${this.name()} is not registered with a program`));

  readonly notes: string[] = [];

  /** @param action called with the session, the positional arguments and the options, in that order */
  handle<Given extends unknown[]>(action: (session: Session, ...given: Given) => Outcome | Promise<Outcome>): this {
    return this.action((...given: Given) => this.runner(this, (session) => action(session, ...given)));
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
    return this.addOption(new Option(flags, description).choices(choices).default(byDefault));
  }

  runArgument(): this {
    return this.argument('<run>', 'run ID, ID prefix, or "last"');
  }
}

/** Returns the command and all its subcommands, recursively. */
export function descendants(command: Command): Command[] {
  return [command, ...command.commands.flatMap(descendants)];
}
