import { existsSync } from 'node:fs';
import { runInTerminal } from '../run-in-terminal.ts';
import { askResumingOperator } from '../recover/ask-operator.ts';
import { CliCommand } from '../cli-command.ts';
import { appendParam } from '../option-values.ts';
import { isInteractiveSession } from '../terminal.ts';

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
    .description('take over a run from a failed laptop, using its evidence bundle')
    .argument('<run>', 'ID of an imported run, or an evidence bundle file')
    .requiredOption('--operator <name>', 'new operator; must be registered on this laptop for a live run')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .option('--param <name=value>', 'override a parameter on this laptop (repeatable)', appendParam)
    .option(
      '--use-bundle-runbook <reason>',
      'use the runbook from the bundle if this laptop does not have the same version; the reason is recorded',
    )
    .option(
      '--accept-unknown-laptop <reason>',
      'accept a bundle signed with an unknown device key; the reason is recorded',
    )
    .option('--incident <id>', 'attach the run to this local incident; both must have the same incident start time')
    .option(
      '--despite-dependencies <reason>',
      'continue even if systems this one depends on are not recovered yet; the reason is recorded',
    )
    .option('--answers <file>', 'read answers from a YAML file instead of prompting')
    .option('--json-lines', 'stream events as JSON lines, followed by a run summary')
    .example(
      'blackstart takeover /media/usb/run.zip --operator priya-raman --reason "The first laptop no longer boots"',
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
