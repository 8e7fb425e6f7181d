/** The commands and options that the help shows, as a flat list. */
import { Help, type Command, type Option } from 'commander';

export interface ListedCommand {
  /** `blackstart kit sign` */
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

/** An empty list is no default that a reader needs to know. */
export function optionDescription(option: Option): string {
  return new Help().optionDescription(option).replace(' (default: [])', '');
}
