/** Builds the CLI: global options, commands and top-level error handling. */
import type { Command, CommanderError } from 'commander';
import { toEnvelope, EngineError } from '../contract/errors.ts';
import { EXIT, EXIT_HELP, exitStatusOf, type ExitStatus } from '../contract/exit-codes.ts';
import { VERSION } from '../engine/base/platform/version.ts';
import { capitalize, pluralize, toSentence } from '../contract/wording.ts';
import { rewriteCommandHints } from './own-command.ts';
import { printBuild } from './print-build.ts';
import { asEngineError } from './question-cancelled.ts';
import { createTerminal, type ProcessContext } from './terminal.ts';
import { type CommandRunner, CliCommand, descendants, findSubcommand, wordsOf } from './cli-command.ts';
import { COMMANDS, commandsNeededFor } from './command-table.ts';
import { HELP_FORMAT } from './help-format.ts';
import { unknownCommandError } from './unknown-command.ts';

/** Commander stopped parsing at `command`, because of a usage error or because it printed the help or the version. */
class ParseStopped extends Error {
  readonly reason: CommanderError;
  readonly command: Command;

  constructor(reason: CommanderError, command: Command) {
    super(reason.message);
    this.reason = reason;
    this.command = command;
  }
}

/** Builds the program with the commands that `args` needs. Without `args`, it has all commands. */
export async function loadProgram(runAction: CommandRunner, args?: readonly string[]): Promise<Command> {
  const program = new CliCommand('blackstart')
    .description('Offline disaster recovery console: test backups, rehearse and run recoveries.')
    .version(VERSION, '-V, --version', 'print the version and the build')
    .option('--json', 'print results (stdout) and errors (stderr) as JSON')
    .option('--data-dir <dir>', 'data folder (or set BLACKSTART_DATA)')
    .option('--device-passphrase-env <variable>', 'read the device key passphrase from an environment variable')
    .option('--device-passphrase-file <file>', 'read the device key passphrase from a file')
    .option('--vault-passphrase-env <variable>', 'read the credential file passphrase from an environment variable')
    .option('--vault-passphrase-file <file>', 'read the credential file passphrase from a file')
    .option(
      '--runbooks <dir>',
      'load runbooks only from this folder (repeatable)',
      (dir: string, all: string[]) => [...all, dir],
      [],
    );
  const needed = args === undefined ? COMMANDS : commandsNeededFor(program, args);
  for (const row of COMMANDS) {
    // A command that is not needed is only listed, in the help and in suggestions.
    const command = needed.includes(row) ? await row.load() : new CliCommand(row.name);
    if (row.printedName !== undefined) command.alias(row.printedName);
    program.addCommand(command.summary(row.summary).helpGroup(row.group));
  }
  for (const command of descendants(program)) finish(command, runAction);
  return program;
}

/** Applies our help format, and stops commander from calling `process.exit`. */
function finish(command: Command, runner: CommandRunner): void {
  if (command instanceof CliCommand) command.runner = runner;
  command.configureHelp(HELP_FORMAT).exitOverride((error) => {
    throw new ParseStopped(error, command);
  });
  if (command.parent !== null) command.addHelpText('after', EXIT_HELP);
}

async function argumentsOf({ argv, env }: ProcessContext): Promise<readonly string[]> {
  if (argv.length === 0) return (await import('./commands/window.ts')).defaultArguments(env);
  // `kit update` of 0.4.0 only installs a version that passes this smoke test, and an offline laptop has no other updater.
  const isUpdateTrial = env['BLACKSTART_STEP'] === 'kit/update' && argv.join(' ') === 'drill first';
  return isUpdateTrial ? ['exercises', 'first'] : argv;
}

/** Runs one command and returns its exit code. Never throws. */
export async function runCommandLine(io: ProcessContext): Promise<ExitStatus> {
  const json = io.argv.includes('--json') || io.argv.includes('--json-lines');
  let status: ExitStatus = EXIT.good;
  const args = await argumentsOf(io);
  const program = await loadProgram(async (command, action) => {
    const { openSession } = await import('./session.ts');
    const session = openSession(io, command.optsWithGlobals());
    try {
      status = (await action(session)) ?? EXIT.good;
    } finally {
      await session.close();
    }
  }, args);
  program.on('option:data-dir', (folder: string) => {
    io.dataDirOption = folder;
  });
  // Suppress commander's error output, so each error is printed once and in our standard format.
  let help = ''; // Printed if the subcommand is missing, because it lists the available ones.
  for (const command of descendants(program))
    command.configureOutput({
      writeOut: (text) => void io.stdout.write(rewriteCommandHints(text, io)),
      writeErr: (text) => {
        help += text;
      },
    });
  try {
    await program.parseAsync(args, { from: 'user' });
    return status;
  } catch (thrown) {
    const stopped = thrown instanceof ParseStopped ? thrown : null;
    if (stopped?.reason.code === 'commander.version') printBuild(io);
    if (stopped?.reason.exitCode === 0) return EXIT.good;
    if (stopped?.reason.code === 'commander.help' && !json) {
      io.stderr.write(`${rewriteCommandHints(help, io)}\nSpecify one of the commands above.\n`);
      return EXIT.usage;
    }
    if (stopped === null && io.env['BLACKSTART_DEBUG'] === '1' && thrown instanceof Error)
      io.stderr.write(`${thrown.stack ?? ''}\n`);
    const error = toEnvelope(stopped === null ? asEngineError(thrown) : usageError(stopped.reason, stopped.command));
    createTerminal(io, json).error(error);
    return exitStatusOf(error.code);
  }
}

/**
 * Converts commander's parse errors into our own usage errors.
 * The hint points to the help for the command that rejected the arguments.
 */
function usageError({ code, message }: CommanderError, intendedCommand: Command): EngineError {
  if (code === 'commander.unknownCommand') return unknownCommandError(intendedCommand, intendedCommand.args[0] ?? '');
  // Commander passes a misspelled subcommand to the default subcommand, as an argument.
  const { parent, registeredArguments } = intendedCommand;
  const word = parent?.args[0] ?? '';
  if (parent !== null && registeredArguments.length === 0 && /^\w/u.test(word) && !findSubcommand(parent, word))
    return unknownCommandError(parent, word);
  const said = message
    .replace(/^error: /u, '')
    .replace(/\s+/gu, ' ')
    .replace('(outputHelp)', 'A command is required.')
    .replace(/^required option .*/u, (all) => missingOptions(intendedCommand) || all)
    .replace(/^missing required argument '(\S+)'$/u, (_, name: string) => missingArgument(intendedCommand, name))
    .replace(/^too many arguments.*? got \d+: (.*)\.$/u, (_, given: string) => tooManyArguments(intendedCommand, given))
    .replace(/^option '(?:-\S, )?(\S+)[^']*' argument missing$/u, 'Option $1 requires a value.')
    .replace(/^option '(?:-\S, )?(\S+)[^']*' argument '(.*)' is invalid\./u, 'Invalid value "$2" for $1.')
    .replace(/^command-argument value '(.*)' is invalid for argument '(\S+)'\./u, 'Invalid value "$1" for <$2>.')
    .replace('Allowed choices are', 'Use one of:')
    .replace(/ \((Did you mean .*\?)\)$/u, '. $1');
  return new EngineError('usage', toSentence(capitalize(said)), {
    hint: `For help, run: ${['blackstart', ...wordsOf(intendedCommand)].join(' ')} --help`,
  });
}

/** Lists all missing options, because commander only reports the first. */
function missingOptions(command: Command): string {
  return command.options
    .filter((option) => option.mandatory && command.getOptionValue(option.attributeName()) === undefined)
    .map(({ long, flags, description }) => `Option ${long ?? flags} is required (${description}).`)
    .join(' ');
}

function missingArgument(command: Command, name: string): string {
  const argument = command.registeredArguments.find((one) => one.name() === name);
  return `Argument <${name}> is required${argument === undefined ? '' : ` (${argument.description})`}.`;
}

function tooManyArguments({ registeredArguments: { length } }: Command, given: string): string {
  const takes = length === 0 ? 'options' : pluralize(length, 'argument', 'arguments');
  return `Too many arguments: ${given}. This command accepts only ${takes}. Put values that contain spaces in quotes.`;
}
