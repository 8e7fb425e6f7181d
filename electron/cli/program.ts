/** Builds the CLI: global options, commands and top-level error handling. */
import { type Command, CommanderError } from 'commander';
import { toEnvelope } from '../contract/errors.ts';
import { abortCommand } from './commands/abort.ts';
import { coverCommand } from './commands/cover.ts';
import { drillCommand } from './commands/drill.ts';
import { escrowCommand } from './commands/escrow.ts';
import { examplesCommand } from './commands/examples.ts';
import { findingCommand } from './commands/finding.ts';
import { incidentCommand } from './commands/incident.ts';
import { kitCommand } from './commands/kit.ts';
import { outageCommand } from './commands/outage.ts';
import { peopleCommand } from './commands/people.ts';
import { proveCommand } from './commands/prove.ts';
import { restoreCommand } from './commands/restore.ts';
import { readyCommand } from './commands/ready.ts';
import { recordCommand } from './commands/record.ts';
import { replicateCommand } from './commands/replicate.ts';
import { reportCommand } from './commands/report.ts';
import { resumeCommand } from './commands/resume.ts';
import { runCommand } from './commands/run.ts';
import { runbookCommand } from './commands/runbook.ts';
import { runsCommand } from './commands/runs.ts';
import { scenarioCommand } from './commands/scenario.ts';
import { statusCommand } from './commands/status.ts';
import { takeoverCommand } from './commands/takeover.ts';
import { timerCommand } from './commands/timer.ts';
import { vaultCommand } from './commands/vault.ts';
import { setupCommand, windowCommand, defaultArguments } from './commands/window.ts';
import { completionCommand, manualCommand } from './commands/shell-help.ts';
import { EXIT, EXIT_HELP, exitStatusOf, type ExitStatus } from '../contract/exit-codes.ts';
import { rewriteCommandHints } from './own-command.ts';
import { openSession } from './session.ts';
import { createTerminal, type ProcessContext } from './terminal.ts';
import { VERSION } from '../engine/base/platform/version.ts';
import { type CommandRunner, CliCommand, descendants } from './cli-command.ts';
import { optionDescription } from './command-tree.ts';
import { usageError } from './usage-error.ts';

/** Command groups, in the order shown in the help. */
const GROUPS = {
  'Getting started:': [proveCommand, statusCommand, runCommand, drillCommand, windowCommand],
  'Systems:': [runbookCommand, readyCommand, coverCommand, timerCommand, examplesCommand],
  'Recover:': [resumeCommand, abortCommand, takeoverCommand, restoreCommand, incidentCommand, outageCommand],
  'Exercises:': [scenarioCommand],
  'Keys:': [escrowCommand, vaultCommand],
  'Reports:': [reportCommand, runsCommand, findingCommand, recordCommand, replicateCommand],
  'Settings:': [peopleCommand, kitCommand, setupCommand, completionCommand, manualCommand],
};

export function buildProgram(runAction: CommandRunner): Command {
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
  for (const [heading, makers] of Object.entries(GROUPS))
    for (const make of makers) program.addCommand(make().helpGroup(heading));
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
  const program = buildProgram(async (command, action) => {
    const session = openSession(io, command.optsWithGlobals());
    try {
      status = (await action(session)) ?? EXIT.good;
    } finally {
      await session.close();
    }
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
    await program.parseAsync(io.argv.length === 0 ? defaultArguments(io.env) : [...io.argv], { from: 'user' });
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
