/** Commands that generate shell completions and the man page from the help texts. */
import { Argument, type Command } from 'commander';
import { CliCommand } from '../cli-command.ts';
import { COMPLETIONS, type Shell } from '../completions.ts';
import { formatManualPage } from '../manual-page.ts';

const programOf = (command: Command): Command => command.parent ?? command;

export function completionCommand(): CliCommand {
  const command = new CliCommand('completion');
  return command
    .description('print the script that completes commands and options with the Tab key')
    .addArgument(new Argument('<shell>', 'your shell').choices(Object.keys(COMPLETIONS)))
    .example('blackstart completion fish > ~/.config/fish/completions/blackstart.fish')
    .handle(({ terminal, io }, shell: Shell) => {
      const script = COMPLETIONS[shell](programOf(command));
      if (terminal.json) terminal.document({ script });
      else io.stdout.write(script);
    });
}

export function manualCommand(): CliCommand {
  const command = new CliCommand('manual');
  return command
    .description('print the help of all commands in the format of man (see the example)')
    .example('blackstart manual | man -l -')
    .handle(({ terminal, io }) => {
      const page = formatManualPage(programOf(command));
      if (terminal.json) terminal.document({ page });
      else io.stdout.write(page);
    });
}
