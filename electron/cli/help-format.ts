/** The layout of the help pages. Commands come before options. */
import { type Command, Help, type Option } from 'commander';
import { EXIT_HELP } from '../contract/exit-codes.ts';
import { wordsOf } from './cli-command.ts';
import { optionDescription, visibleSubcommands } from './command-tree.ts';

type Row = readonly [term: string, text: string];

const MAIN_JOB = [
  'Protect a server, rebuild it when it is gone, and return to normal:',
  '  system add --all --from ssh://USER@HOST --backups PATH',
  '  recover --all --to ssh://USER@NEW-HOST',
  '  normal',
];
/** The other commands on the first page, which must fit a terminal of 80 by 24. */
const FIRST_PAGE = ['demo', 'status [SYSTEM]', 'system', 'prove PATH', 'rehearse SYSTEM', 'resume RUN', 'kit'];
const FIRST_PAGE_OPTIONS = ['--json', '--data-dir'];

/** Each section has its own column width, so one long option does not squeeze the rest of the page. */
function section(help: Help, heading: string, rows: readonly Row[], least = 0): string[] {
  const width = Math.max(least, ...rows.map(([term]) => term.length));
  return rows.length === 0 ? [] : [heading, ...rows.map(([term, text]) => help.formatItem(term, width, text, help))];
}

const optionRow = (option: Option): Row => [option.flags, optionDescription(option)];
const commandRow = (command: Command): Row => [command.name(), command.summary() || command.description()];

const usageOf = (command: Command): string => ['Usage: blackstart', ...wordsOf(command), command.usage()].join(' ');
const descriptionOf = (help: Help, command: Command): string =>
  help.boxWrap(command.description(), help.helpWidth ?? 80);
const joinParagraphs = (paragraphs: readonly string[][]): string =>
  paragraphs.flatMap((lines) => (lines.length === 0 ? [] : [...lines, ''])).join('\n');

function formatFirstPage(program: Command, help: Help): string {
  const commands = FIRST_PAGE.flatMap((usage) =>
    program.commands.filter((one) => one.name() === usage.split(' ')[0]).map((one): Row => [usage, one.summary()]),
  );
  const options = program.options.filter(({ long = '' }) => FIRST_PAGE_OPTIONS.includes(long));
  const others = program.options.filter((option) => !options.includes(option)).map(({ long }) => long);
  return joinParagraphs([
    [usageOf(program), descriptionOf(help, program)],
    MAIN_JOB,
    section(help, 'Other commands:', commands, 16),
    [
      ...section(help, 'Options:', options.map(optionRow)),
      help.boxWrap(['--help', ...others].join(', '), 78).replace(/^/gmu, '  '),
    ],
    ['Details: help COMMAND. All commands: blackstart help --all'],
  ]);
}

function formatFullPage(command: Command, help: Help): string {
  const commands = visibleSubcommands(command);
  const nameWidth = Math.max(0, ...commands.map((one) => one.name().length));
  return joinParagraphs([
    [usageOf(command)],
    [descriptionOf(help, command)],
    ...[...Map.groupBy(commands, (one) => one.helpGroup() || 'Commands:')].map(([heading, group]) =>
      section(help, heading, group.map(commandRow), nameWidth),
    ),
    section(
      help,
      'Arguments:',
      help.visibleArguments(command).map((one) => [one.name(), help.argumentDescription(one)]),
    ),
    ...[
      ...help.groupItems(
        [...command.options],
        help.visibleOptions(command),
        (one) => one.helpGroupHeading ?? 'Options:',
      ),
    ].map(([heading, group]) => section(help, heading, group.map(optionRow))),
    section(help, 'Global options:', help.visibleGlobalOptions(command).map(optionRow)),
  ]);
}

export const HELP_FORMAT = {
  showGlobalOptions: true,
  minWidthToWrap: 30,
  formatHelp: (command: Command, help: Help): string =>
    command.parent === null ? formatFirstPage(command, help) : formatFullPage(command, help),
};

/** Returns the text of `help --all`. */
export function formatAllCommands(program: Command, columns: number): string {
  const help = Object.assign(new Help(), HELP_FORMAT, { helpWidth: columns });
  return `${formatFullPage(program, help)}${EXIT_HELP}\n`;
}
