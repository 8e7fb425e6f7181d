/** Builds the CLI: global options, commands and top-level error handling. */
import { type Command, CommanderError } from 'commander';
import { toEnvelope } from '../contract/errors.ts';
import { EXIT, EXIT_HELP, exitStatusOf, type ExitStatus } from '../contract/exit-codes.ts';
import { rewriteCommandHints } from './own-command.ts';
import { openSession } from './session.ts';
import { createTerminal, type ProcessContext } from './terminal.ts';
import { VERSION } from '../engine/base/platform/version.ts';
import { type CommandRunner, CliCommand, descendants } from './cli-command.ts';
import { commandsNeededFor } from './command-table.ts';
import { optionDescription } from './command-tree.ts';
import { usageError } from './usage-error.ts';

/** Builds the program with the commands that `args` needs. Without `args`, it has all commands. */
export async function loadProgram(runAction: CommandRunner, args: readonly string[] = []): Promise<Command> {
  const program = new CliCommand('blackstart')
    .description('Offline disaster recovery console: test backups, run timed recoveries and keep a signed audit log.')
    .version(VERSION, '-V, --version', 'print the version')
    .option('--json', 'print the result as JSON on stdout, and errors as JSON on stderr')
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
  for (const row of commandsNeededFor(program, args))
    program.addCommand((await row.load()).aliases(row.aliases ?? []).helpGroup(row.group));
  program.commandsGroup('Settings:').helpCommand(true);
  for (const command of descendants(program)) finish(command, runAction);
  return program;
}

/** Appends the exit codes to the help, and stops commander from calling `process.exit`. */
function finish(command: Command, runner: CommandRunner): void {
  if (command instanceof CliCommand) command.runner = runner;
  command
    .exitOverride()
    .configureHelp({ showGlobalOptions: true, optionDescription })
    .addHelpText('after', EXIT_HELP)
    .showSuggestionAfterError(true);
}

/** Runs one command and returns its exit code. Never throws. */
export async function runCommandLine(io: ProcessContext): Promise<ExitStatus> {
  const json = io.argv.includes('--json') || io.argv.includes('--json-lines');
  let status: ExitStatus = EXIT.good;
  const args = io.argv.length === 0 ? (await import('./commands/window.ts')).defaultArguments(io.env) : io.argv;
  const program = await loadProgram(async (command, action) => {
    const session = openSession(io, command.optsWithGlobals());
    try {
      status = (await action(session)) ?? EXIT.good;
    } finally {
      await session.close();
    }
  }, args);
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
    if (thrown instanceof CommanderError && thrown.code === 'commander.help' && !json) {
      io.stderr.write(`${rewriteCommandHints(help, io)}\nSpecify one of the commands above.\n`);
      return EXIT.usage;
    }
    if (thrown instanceof CommanderError && thrown.exitCode === 0) return EXIT.good;
    if (!(thrown instanceof CommanderError) && io.env['BLACKSTART_DEBUG'] === '1' && thrown instanceof Error)
      io.stderr.write(`${thrown.stack ?? ''}\n`);
    const error = toEnvelope(thrown instanceof CommanderError ? usageError(thrown, program, io.argv) : thrown);
    createTerminal(io, json, program.opts<{ dataDir?: string }>().dataDir).error(error);
    return exitStatusOf(error.code);
  }
}
