/** The top-level commands. Each is imported on demand, so a command line loads only the command that it names. */
import type { Command } from 'commander';
import type { CliCommand } from './cli-command.ts';

export interface CommandRow {
  name: string;
  /** A second name, which is on paper that custodians still hold. */
  printedName?: string;
  /** Heading in the help. */
  group: string;
  /** Shown in lists of commands, which load none of them. At most 56 characters, so it fits on one line. */
  summary: string;
  load(): Promise<CliCommand>;
  /** Set for a command that describes the other commands, so they must be loaded too. */
  needsAll?: true;
}

/** In the order shown in the help. */
export const COMMANDS: readonly CommandRow[] = [
  {
    name: 'demo',
    group: 'Getting started:',
    summary: 'recover a sample system in about 3 minutes',
    load: async () => (await import('./commands/demo.ts')).demoCommand(),
  },
  {
    name: 'prove',
    group: 'Getting started:',
    summary: 'test a backup by restoring it on this laptop',
    load: async () => (await import('./commands/prove.ts')).proveCommand(),
  },
  {
    name: 'status',
    group: 'Getting started:',
    summary: 'show whether each system can be recovered now',
    load: async () => (await import('./commands/status.ts')).statusCommand(),
  },
  {
    name: 'window',
    group: 'Getting started:',
    summary: 'open the application window (default command)',
    load: async () => (await import('./commands/window.ts')).windowCommand(),
  },
  {
    name: 'help',
    group: 'Getting started:',
    summary: 'show the help for a command',
    load: async () => (await import('./commands/help.ts')).helpCommand(),
  },
  {
    name: 'system',
    group: 'Systems:',
    summary: 'list, add, change and refresh your systems',
    load: async () => (await import('./commands/system.ts')).systemCommand(),
  },
  {
    name: 'ready',
    group: 'Systems:',
    summary: 'run the readiness checks of a system',
    load: async () => (await import('./commands/ready.ts')).readyCommand(),
  },
  {
    name: 'runbook',
    group: 'Systems:',
    summary: 'create, import, list, lint and sign runbooks',
    load: async () => (await import('./commands/runbook.ts')).runbookCommand(),
  },
  {
    name: 'cover',
    group: 'Systems:',
    summary: 'check which parts of a deployment have a backup',
    load: async () => (await import('./commands/cover.ts')).coverCommand(),
  },
  {
    name: 'timer',
    group: 'Systems:',
    summary: 'schedule nightly restore tests',
    load: async () => (await import('./commands/timer.ts')).timerCommand(),
  },
  {
    name: 'nightly-server',
    group: 'Systems:',
    summary: 'run the nightly tests on another machine',
    load: async () => (await import('./commands/nightly-server.ts')).nightlyServerCommand(),
  },
  {
    name: 'examples',
    group: 'Systems:',
    summary: 'show or hide the built-in example systems',
    load: async () => (await import('./commands/examples.ts')).examplesCommand(),
  },
  {
    name: 'recover',
    group: 'Recover:',
    summary: 'start a live recovery',
    load: async () => (await import('./commands/recover.ts')).recoverCommand(),
  },
  {
    name: 'resume',
    group: 'Recover:',
    summary: 'resume an interrupted run',
    load: async () => (await import('./commands/resume.ts')).resumeCommand(),
  },
  {
    name: 'abort',
    group: 'Recover:',
    summary: 'abort an open run',
    load: async () => (await import('./commands/abort.ts')).abortCommand(),
  },
  {
    name: 'takeover',
    group: 'Recover:',
    summary: 'take over a run from a failed laptop',
    load: async () => (await import('./commands/takeover.ts')).takeoverCommand(),
  },
  {
    name: 'restore',
    group: 'Recover:',
    summary: 'restore a backup to a folder or database',
    load: async () => (await import('./commands/restore.ts')).restoreCommand(),
  },
  {
    name: 'incident',
    group: 'Recover:',
    summary: 'open, track and close incidents',
    load: async () => (await import('./commands/incident.ts')).incidentCommand(),
  },
  {
    name: 'normal',
    group: 'Recover:',
    summary: 'release paused jobs, and protect the new site',
    load: async () => (await import('./commands/normal.ts')).normalCommand(),
  },
  {
    name: 'images',
    group: 'Recover:',
    summary: "manage this laptop's image server for a cluster",
    load: async () => (await import('./commands/images.ts')).imagesCommand(),
  },
  {
    name: 'service-status',
    group: 'Recover:',
    summary: 'show or set which services are down',
    load: async () => (await import('./commands/service-status.ts')).serviceStatusCommand(),
  },
  {
    name: 'rehearse',
    group: 'Exercises:',
    summary: 'rehearse a recovery in a sandbox',
    load: async () => (await import('./commands/rehearse.ts')).rehearseCommand(),
  },
  {
    name: 'tabletop',
    group: 'Exercises:',
    summary: 'run a tabletop exercise, and manage scenarios',
    load: async () => (await import('./commands/tabletop.ts')).tabletopCommand(),
  },
  {
    name: 'exercises',
    group: 'Exercises:',
    summary: 'show the exercise schedule and tabletop results',
    load: async () => (await import('./commands/exercises.ts')).exercisesCommand(),
  },
  {
    name: 'kit',
    group: 'Recovery kit and keys:',
    summary: 'pack a recovery kit, or set up a laptop from one',
    load: async () => (await import('./commands/kit.ts')).kitCommand(),
  },
  {
    name: 'keys',
    printedName: 'escrow',
    group: 'Recovery kit and keys:',
    summary: 'split a recovery key into shares, and verify them',
    load: async () => (await import('./commands/keys.ts')).keysCommand(),
  },
  {
    name: 'credentials',
    group: 'Recovery kit and keys:',
    summary: 'manage the credential store',
    load: async () => (await import('./commands/credentials.ts')).credentialsCommand(),
  },
  {
    name: 'plan',
    group: 'Reports:',
    summary: 'save the disaster recovery plan for printing',
    load: async () => (await import('./commands/plan.ts')).planCommand(),
  },
  {
    name: 'report',
    group: 'Reports:',
    summary: 'export, sign and verify reports',
    load: async () => (await import('./commands/report.ts')).reportCommand(),
  },
  {
    name: 'runs',
    group: 'Reports:',
    summary: 'list runs, latest first',
    load: async () => (await import('./commands/runs.ts')).runsCommand(),
  },
  {
    name: 'action-items',
    group: 'Reports:',
    summary: 'manage action items from runs and exercises',
    load: async () => (await import('./commands/action-items.ts')).actionItemsCommand(),
  },
  {
    name: 'audit-log',
    group: 'Reports:',
    summary: 'verify, sign and export the audit log',
    load: async () => (await import('./commands/audit-log.ts')).auditLogCommand(),
  },
  {
    name: 'replicate',
    group: 'Reports:',
    summary: 'replicate the audit log to S3 with Object Lock',
    load: async () => (await import('./commands/replicate.ts')).replicateCommand(),
  },
  {
    name: 'people',
    group: 'Settings:',
    summary: 'manage the people registered on this laptop',
    load: async () => (await import('./commands/people.ts')).peopleCommand(),
  },
  {
    name: 'setup',
    group: 'Settings:',
    summary: 'download Electron, so the window works offline',
    load: async () => (await import('./commands/window.ts')).setupCommand(),
  },
  {
    name: 'completion',
    group: 'Settings:',
    summary: 'generate a shell completion script',
    load: async () => (await import('./commands/shell-help.ts')).completionCommand(),
    needsAll: true,
  },
  {
    name: 'manual',
    group: 'Settings:',
    summary: 'generate a man page',
    load: async () => (await import('./commands/shell-help.ts')).manualCommand(),
    needsAll: true,
  },
];

/** Returns the command that the arguments name, if any. `help` also needs the command that it describes. */
export function commandsNeededFor(program: Command, args: readonly string[]): readonly CommandRow[] {
  const [word, ...rest] = skipGlobalOptions(program, args);
  const named = COMMANDS.find(({ name, printedName }) => word !== undefined && [name, printedName].includes(word));
  if (named === undefined) return [];
  if (named.needsAll) return COMMANDS;
  return named.name === 'help' ? [named, ...commandsNeededFor(program, rest)] : [named];
}

function skipGlobalOptions(program: Command, args: readonly string[]): readonly string[] {
  const [flag, ...inlineValue] = (args[0] ?? '').split('=');
  const option = program.options.find(({ long }) => long === flag);
  if (option === undefined) return args;
  return skipGlobalOptions(program, args.slice(option.required && inlineValue.length === 0 ? 2 : 1));
}
