/** Options shared by `prove --all` and `timer set`. */
import { InvalidArgumentError } from 'commander';
import { WebhookService } from '../../contract/nightly.ts';
import { Duration, durationSeconds } from '../../contract/scalars.ts';
import type { CliCommand } from '../cli-command.ts';
import { wholeNumber } from '../option-values.ts';

export function withNightlyOptions(command: CliCommand): CliCommand {
  return command
    .option('--older-every <days>', 'also prove a random older copy this often; 0: never (default: 7)', wholeNumber())
    .repeatableOption('--skip <runbook>', 'leave out this runbook, or one check as RUNBOOK/CHECK')
    .option('--prometheus <file>', 'write the result for the textfile collector of Prometheus')
    .repeatableOption('--mail <address>', 'mail the result through the local sendmail')
    .option('--webhook-file <file>', 'post the result to the address in this file')
    .choiceOption(
      '--webhook-service <name>',
      'the service behind the webhook, if you host it yourself',
      WebhookService.options,
    )
    .option('--only-problems', 'send nothing when everything passes, except to Healthchecks')
    .option(
      '--time-limit <duration>',
      'stop after this time, and report that (default for a timer: 22h)',
      parseTimeLimit,
    );
}

function parseTimeLimit(text: string): number {
  if (Duration.safeParse(text).success && durationSeconds(text) > 0) return durationSeconds(text);
  throw new InvalidArgumentError('Write a time limit as 30m or 4h.');
}
