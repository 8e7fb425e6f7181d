/** Flattens the commands and options that are visible in the help. */
import { Help, type Command, type Option } from 'commander';

export interface ListedCommand {
  /** Full command path, such as `blackstart kit sign`. */
  path: string;
  command: Command;
  commands: Command[];
  options: Option[];
}

export function listCommands(command: Command, path = command.name()): ListedCommand[] {
  const commands = new Help().visibleCommands(command).filter((one) => command.commands.includes(one));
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
