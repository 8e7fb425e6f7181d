import { existsSync } from 'node:fs';
import { runInTerminal, isInteractiveSession } from '../run-in-terminal.ts';
import { askResumingOperator } from '../run-in-terminal/before-start.ts';
import { CliCommand } from '../cli-command.ts';
import { appendParam } from '../option-values.ts';

interface Options {
  operator: string;
  reason: string;
  param?: Record<string, string>;
  useBundleRunbook?: string;
  acceptUnknownLaptop?: string;
  incident?: string;
  despiteDependencies?: string;
  answers?: string;
  jsonLines?: boolean;
}

export function takeoverCommand(): CliCommand {
  return new CliCommand('takeover')
    .description('continue a run of another laptop that has failed, from its evidence bundle')
    .argument('<run>', 'id of an imported run, or the evidence bundle file')
    .requiredOption('--operator <name>', 'name of the new operator; must be enrolled on this laptop for a live run')
    .requiredOption('--reason <text>', 'the reason, for the record')
    .option('--param <name=value>', 'override a parameter on this laptop (repeatable)', appendParam)
    .option(
      '--use-bundle-runbook <reason>',
      'use the runbook from the bundle if this laptop does not have the same version; the reason is recorded',
    )
    .option(
      '--accept-unknown-laptop <reason>',
      'accept the bundle although the key of the other laptop is not known here; the reason is recorded',
    )
    .option('--incident <id>', 'the incident on this laptop that the run joins; the outage must be the same')
    .option(
      '--despite-dependencies <reason>',
      'continue although systems that this one depends on are not back yet; the reason is recorded',
    )
    .option('--answers <file>', 'YAML file with answers, so that nobody is asked')
    .option('--json-lines', 'print each event as one line of JSON, and the run at the end')
    .example(
      'blackstart takeover /media/stick/run.zip --operator priya-raman --reason "The first laptop does not start any more"',
    )
    .handle(async (session, named: string, options: Options) => {
      const folder = await session.signing();
      const file = session.path(named);
      const isFile = existsSync(file) || /[./\\]/u.test(named); // Run IDs never contain these characters.
      const run = isFile ? (await folder.imported.add(file)).run : named;
      const { operator, reason, param, incident } = options;
      const isAskedLive = isInteractiveSession(session) && (await folder.imported.view(run)).mode === 'live';
      const who = isAskedLive ? await askResumingOperator(session, folder, operator) : { operator };
      return runInTerminal(session, folder, options, async (answers) =>
        folder.imported.takeOver(run, {
          ...who,
          reason,
          params: param,
          use_bundle_runbook: options.useBundleRunbook,
          accept_unknown_laptop: options.acceptUnknownLaptop,
          incident,
          despite_dependencies: options.despiteDependencies,
          pace: isAskedLive ? 'step' : 'auto',
          answers,
        }),
      );
    });
}
