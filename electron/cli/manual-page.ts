/** Generates the blackstart(1) man page in roff from the `--help` texts. */
import type { Command } from 'commander';
import { EXIT_HELP } from '../contract/exit-codes.ts';
import { toSentence } from '../contract/wording.ts';
import { VERSION } from '../engine/base/platform/version.ts';
import { CliCommand } from './cli-command.ts';
import { listCommands, optionDescription, type ListedCommand } from './command-tree.ts';

/** Escapes text for roff. Hyphens remain ASCII hyphens, so commands can be pasted. */
function escapeRoff(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(
      /[^\n -~]/gu,
      (letter) => `\\[u${(letter.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}]`,
    )
    .replace(/^[.']/gmu, '\\&$&');
}

const entry = (term: string, text: string): string => `.TP\n\\fB${escapeRoff(term)}\\fR\n${escapeRoff(text)}`;
const preformatted = (text: string): string => `.PP\n.nf\n${escapeRoff(text.trim())}\n.fi`;

function describeOptions({ options }: ListedCommand): string[] {
  return options.map((option) => entry(option.flags, optionDescription(option)));
}

function describeCommand(listed: ListedCommand): string[] {
  const { path, command } = listed;
  return [
    `.SS ${escapeRoff(`${path} ${command.usage()}`)}`,
    escapeRoff(toSentence(command.description())),
    ...command.registeredArguments.map((argument) => entry(argument.name(), argument.description)),
    ...describeOptions(listed),
    ...(command instanceof CliCommand ? command.notes.map(preformatted) : []),
  ];
}

export function formatManualPage(program: Command): string {
  const all = listCommands(program);
  return `${[
    `.TH BLACKSTART 1 "" "Blackstart ${VERSION}"`,
    '.SH NAME',
    'blackstart \\- offline disaster recovery console',
    '.SH SYNOPSIS',
    '\\fBblackstart\\fR [options] [command]',
    '.SH DESCRIPTION',
    escapeRoff(
      `${program.description()} Without a command, it opens the application window. To try the demo, run: blackstart demo`,
    ),
    '.SH OPTIONS',
    ...all.slice(0, 1).flatMap(describeOptions),
    '.SH COMMANDS',
    ...all.slice(1).flatMap(describeCommand),
    '.SH EXIT STATUS',
    preformatted(EXIT_HELP.replace('EXIT STATUS\n', '').replace(/^ {2}/gmu, '')),
  ].join('\n')}\n`;
}
