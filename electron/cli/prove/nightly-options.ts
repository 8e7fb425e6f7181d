/** Options shared by `prove --all` and `timer set`. */
import { InvalidArgumentError } from 'commander';
import { WebhookService } from '../../contract/nightly.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import type { CliCommand } from '../cli-command.ts';
import { typedDuration, wholeNumber } from '../option-values.ts';

export function withNightlyOptions(command: CliCommand): CliCommand {
  return command
    .option(
      '--older-every <days>',
      'days between tests of a random older restore point; 0 disables them (default: 7)',
      wholeNumber(),
    )
    .repeatableOption('--skip <runbook>', 'skip a runbook, or a single check as RUNBOOK/CHECK')
    .option('--prometheus <file>', 'write metrics for the Prometheus textfile collector')
    .repeatableOption('--mail <address>', 'email the result using the local sendmail')
    .option('--webhook-file <file>', 'post the result to the webhook URL in this file')
    .choiceOption('--webhook-service <name>', 'webhook service type, if self-hosted', WebhookService.options)
    .option('--only-problems', 'do not notify if everything passes, except for Healthchecks')
    .option(
      '--time-limit <duration>',
      'stop after this duration and report a timeout (default for scheduled runs: 22h)',
      parseTimeLimit,
    );
}

function parseTimeLimit(text: string): number {
  const seconds = durationSeconds(typedDuration(text));
  if (seconds === 0) throw new InvalidArgumentError('Expected a duration above zero.');
  return seconds;
}
