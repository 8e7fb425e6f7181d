import type { Command } from 'commander';
import { CliCommand, findSubcommand } from '../cli-command.ts';
import { formatAllCommands } from '../help-format.ts';
import { unknownCommandError } from '../unknown-command.ts';

/** Needs no session, so the engine is not loaded. */
export function helpCommand(): CliCommand {
  const command = new CliCommand('help');
  return command
    .description('show the help for a command')
    .argument('[command...]', 'command and subcommands')
    .option('--all', 'list all commands and global options')
    .example('blackstart help keys create')
    .action((words: string[], { all }: { all?: boolean }) => {
      const program: Command = command.parent ?? command;
      const wanted = words.reduce((parent, word) => {
        const found = findSubcommand(parent, word);
        if (found === undefined) throw unknownCommandError(parent, word);
        return found;
      }, program);
      const output = program.configureOutput();
      if (all === true && wanted === program)
        output.writeOut?.(formatAllCommands(program, output.getOutHelpWidth?.() ?? 80));
      else wanted.outputHelp();
    });
}
