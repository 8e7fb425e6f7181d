import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { HELP_TOPICS, sectionOf } from '../../contract/troubleshooting.ts';
import { findInstallation } from '../../engine/base/tool/installation.ts';
import { CliCommand, findSubcommand } from '../cli-command.ts';
import { formatAllCommands } from '../help-format.ts';
import { unknownCommandError } from '../unknown-command.ts';
import { wrapWords } from '../wrap-words.ts';

/** Needs no session, so the engine is not loaded. */
export function helpCommand(): CliCommand {
  const command = new CliCommand('help');
  return command
    .description('show the help for a command, or a section of the troubleshooting page')
    .argument('[command...]', 'command and subcommands, or the troubleshooting topic that a message names')
    .option('--all', 'list all commands and global options')
    .example('blackstart help keys create')
    .example('blackstart help host-key')
    .action((words: string[], { all }: { all?: boolean }) => {
      const program: Command = command.parent ?? command;
      const output = program.configureOutput();
      const columns = output.getOutHelpWidth?.() ?? 80;
      const topic = words.join(' ');
      if (Object.hasOwn(HELP_TOPICS, topic)) return output.writeOut?.(formatTopic(topic, columns));
      const wanted = words.reduce((parent, word) => {
        const found = findSubcommand(parent, word);
        if (found === undefined) throw unknownCommandError(parent, word);
        return found;
      }, program);
      if (all === true && wanted === program) output.writeOut?.(formatAllCommands(program, columns));
      else wanted.outputHelp();
    });
}

function formatTopic(topic: string, columns: number): string {
  const manual = join(findInstallation().root, 'docs');
  const section = sectionOf(readFileSync(join(manual, 'troubleshooting.md'), 'utf8'), topic);
  return `${wrapWords(section, columns)}\n\nThe manual is in ${manual}\n`;
}
