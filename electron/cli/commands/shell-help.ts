/** Commands that generate shell completions and the man page from the help texts. */
import { Argument, type Command } from 'commander';
import { CliCommand } from '../cli-command.ts';
import { COMPLETIONS, type Shell } from '../completions.ts';
import { formatManualPage } from '../manual-page.ts';

const programOf = (command: Command): Command => command.parent ?? command;

export function completionCommand(): CliCommand {
  const command = new CliCommand('completion');
  return command
    .description('generate a shell completion script')
    .addArgument(new Argument('<shell>', 'shell to generate the script for').choices(Object.keys(COMPLETIONS)))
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
    .description('generate a man page for all commands')
    .example('blackstart manual | man -l -')
    .handle(({ terminal, io }) => {
      const page = formatManualPage(programOf(command));
      if (terminal.json) terminal.document({ page });
      else io.stdout.write(page);
    });
}
