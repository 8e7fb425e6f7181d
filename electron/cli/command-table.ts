/** The top-level commands. Each is imported on demand, so a command line loads only the command that it names. */
import type { Command } from 'commander';
import type { CliCommand } from './cli-command.ts';

export interface CommandRow {
  name: string;
  aliases?: readonly string[];
  /** Heading in the help. */
  group: string;
  load(): Promise<CliCommand>;
  /** Set for a command that describes the other commands, so they must be loaded too. */
  needsAll?: true;
}

/** In the order shown in the help. */
export const COMMANDS: readonly CommandRow[] = [
  { name: 'prove', group: 'Getting started:', load: async () => (await import('./commands/prove.ts')).proveCommand() },
  {
    name: 'status',
    group: 'Getting started:',
    load: async () => (await import('./commands/status.ts')).statusCommand(),
  },
  { name: 'run', group: 'Getting started:', load: async () => (await import('./commands/run.ts')).runCommand() },
  { name: 'drill', group: 'Getting started:', load: async () => (await import('./commands/drill.ts')).drillCommand() },
  {
    name: 'window',
    group: 'Getting started:',
    load: async () => (await import('./commands/window.ts')).windowCommand(),
  },
  { name: 'runbook', group: 'Systems:', load: async () => (await import('./commands/runbook.ts')).runbookCommand() },
  { name: 'ready', group: 'Systems:', load: async () => (await import('./commands/ready.ts')).readyCommand() },
  { name: 'cover', group: 'Systems:', load: async () => (await import('./commands/cover.ts')).coverCommand() },
  { name: 'timer', group: 'Systems:', load: async () => (await import('./commands/timer.ts')).timerCommand() },
  { name: 'examples', group: 'Systems:', load: async () => (await import('./commands/examples.ts')).examplesCommand() },
  { name: 'resume', group: 'Recover:', load: async () => (await import('./commands/resume.ts')).resumeCommand() },
  { name: 'abort', group: 'Recover:', load: async () => (await import('./commands/abort.ts')).abortCommand() },
  { name: 'takeover', group: 'Recover:', load: async () => (await import('./commands/takeover.ts')).takeoverCommand() },
  { name: 'restore', group: 'Recover:', load: async () => (await import('./commands/restore.ts')).restoreCommand() },
  { name: 'incident', group: 'Recover:', load: async () => (await import('./commands/incident.ts')).incidentCommand() },
  { name: 'outage', group: 'Recover:', load: async () => (await import('./commands/outage.ts')).outageCommand() },
  {
    name: 'scenario',
    group: 'Exercises:',
    load: async () => (await import('./commands/scenario.ts')).scenarioCommand(),
  },
  { name: 'escrow', group: 'Keys:', load: async () => (await import('./commands/escrow.ts')).escrowCommand() },
  { name: 'vault', group: 'Keys:', load: async () => (await import('./commands/vault.ts')).vaultCommand() },
  { name: 'report', group: 'Reports:', load: async () => (await import('./commands/report.ts')).reportCommand() },
  { name: 'runs', group: 'Reports:', load: async () => (await import('./commands/runs.ts')).runsCommand() },
  { name: 'finding', group: 'Reports:', load: async () => (await import('./commands/finding.ts')).findingCommand() },
  { name: 'record', group: 'Reports:', load: async () => (await import('./commands/record.ts')).recordCommand() },
  {
    name: 'replicate',
    group: 'Reports:',
    load: async () => (await import('./commands/replicate.ts')).replicateCommand(),
  },
  { name: 'people', group: 'Settings:', load: async () => (await import('./commands/people.ts')).peopleCommand() },
  { name: 'kit', group: 'Settings:', load: async () => (await import('./commands/kit.ts')).kitCommand() },
  { name: 'setup', group: 'Settings:', load: async () => (await import('./commands/window.ts')).setupCommand() },
  {
    name: 'completion',
    group: 'Settings:',
    load: async () => (await import('./commands/shell-help.ts')).completionCommand(),
    needsAll: true,
  },
  {
    name: 'manual',
    group: 'Settings:',
    load: async () => (await import('./commands/shell-help.ts')).manualCommand(),
    needsAll: true,
  },
];

/** Returns the command that the arguments name. If they name none, returns all, for the help and for suggestions. */
export function commandsNeededFor(program: Command, args: readonly string[]): readonly CommandRow[] {
  const word = skipGlobalOptions(program, args)[0] ?? '';
  const named = COMMANDS.find(({ name, aliases = [] }) => name === word || aliases.includes(word));
  return named === undefined || named.needsAll ? COMMANDS : [named];
}

function skipGlobalOptions(program: Command, args: readonly string[]): readonly string[] {
  const [flag, ...inlineValue] = (args[0] ?? '').split('=');
  const option = program.options.find(({ long }) => long === flag);
  if (option === undefined) return args;
  return skipGlobalOptions(program, args.slice(option.required && inlineValue.length === 0 ? 2 : 1));
}
