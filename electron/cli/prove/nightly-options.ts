/** The options that `prove --all` and `timer set` share. */
import type { CliCommand } from '../cli-command.ts';
import { wholeNumber } from '../option-values.ts';

export function withNightlyOptions(command: CliCommand): CliCommand {
  return command
    .option('--older-every <days>', 'also prove a random older copy this often; 0: never (default: 7)', wholeNumber())
    .repeatableOption('--skip <runbook>', 'leave out this runbook, or one check as RUNBOOK/CHECK')
    .option('--prometheus <file>', 'write the result for the textfile collector of Prometheus')
    .repeatableOption('--mail <address>', 'mail the result through the local sendmail')
    .option('--webhook-file <file>', 'post the result to the address in this file')
    .option('--only-problems', 'send no mail and no webhook when everything passes');
}
