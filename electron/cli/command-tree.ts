/** Flattens the commands and options that are visible in the help. */
import { Help, type Command, type Option } from 'commander';

export interface ListedCommand {
  /** Full command path, such as `blackstart kit sign`. */
  path: string;
  command: Command;
  commands: Command[];
  options: Option[];
}

/** Omits commander's implicit `help` subcommand. */
export function visibleSubcommands(command: Command): Command[] {
  return new Help().visibleCommands(command).filter((one) => command.commands.includes(one));
}

export function listCommands(command: Command, path = command.name()): ListedCommand[] {
  const commands = visibleSubcommands(command);
  const options = command.options.filter(({ hidden }) => !hidden);
  return [
    { path, command, commands, options },
    ...commands.flatMap((one) => listCommands(one, `${path} ${one.name()}`)),
  ];
}

/** Hides "(default: [])", which is just noise for repeatable options. */
export function optionDescription(option: Option): string {
  return new Help().optionDescription(option).replace(' (default: [])', '');
}
